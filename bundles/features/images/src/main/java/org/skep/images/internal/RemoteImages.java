package org.skep.images.internal;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Future;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.util.Sha256;
import org.skep.protocol.image.BlobChunk;
import org.skep.protocol.image.BlobRequest;
import org.skep.protocol.image.ManifestRequest;
import org.skep.protocol.image.ManifestSummary;
import org.skep.rpc.ChunkReader;
import org.skep.rpc.ChunkReader.PendingChunk;
import org.skep.rpc.UnaryResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads images from managers. If a manager fails or lacks a blob, the next manager continues at the same offset. The
 * receiver of a blob verifies its digest.
 *
 * @param managers in order of preference
 */
record RemoteImages(List<ManagerPeer> managers) implements ImageSource {

    private static final Logger LOG = LoggerFactory.getLogger(RemoteImages.class);

    @Override
    public Optional<ManifestSummary> findManifest(String repository, String reference) throws InterruptedException {
        ManifestRequest request = ManifestRequest.newBuilder()
                .setRepository(repository)
                .setReference(reference)
                .build();
        String reason = "no manager is known";
        for (ManagerPeer manager : managers) {
            try {
                return Optional.of(UnaryResponse.await(manager.findManifest(request)));
            } catch (SkepException e) {
                if (e.code().equals(RegistryErrors.MANIFEST_UNKNOWN)) {
                    return Optional.empty();
                }
                reason = e.getMessage();
            }
        }
        throw unavailable("the manifest of " + repository, reason);
    }

    @Override
    public OptionalLong blobSize(String digest) throws InterruptedException {
        List<SkepException> failures = new ArrayList<>();
        for (ManagerPeer manager : managers) {
            try {
                return OptionalLong.of(UnaryResponse.await(manager.readBlob(request(digest, 0, 0)))
                        .getBlobSize());
            } catch (SkepException e) {
                failures.add(e);
            }
        }
        requireAllResponded(digest, failures);
        return OptionalLong.empty();
    }

    @Override
    public void copyBlob(String digest, long offset, long length, OutputStream target)
            throws IOException, InterruptedException {
        MessageDigest hash = Sha256.newDigest();
        copyRange(digest, offset, length, new DigestOutputStream(target, hash));
        if (offset == 0
                && !Blob.of(hash, length).digest().equals(digest)
                && blobSize(digest).equals(OptionalLong.of(length))) {
            requestVerification(digest);
        }
    }

    /** A manager sends single chunks, so only the receiver notices a damaged copy. */
    private void requestVerification(String digest) throws InterruptedException {
        for (ManagerPeer manager : managers) {
            try {
                UnaryResponse.await(manager.readBlob(
                        request(digest, 0, 0).toBuilder().setVerify(true).build()));
            } catch (SkepException e) {
                LOG.info("Manager {} has no verified copy of {}: {}", manager.nodeId(), digest, e.getMessage());
            }
        }
    }

    private void copyRange(String digest, long offset, long length, OutputStream target)
            throws IOException, InterruptedException {
        long position = offset;
        long end = offset + length;
        List<SkepException> failures = new ArrayList<>();
        for (ManagerPeer manager : managers) {
            ChunkReader chunks = new ChunkReader(at -> requestChunk(manager, digest, at, end), position, end);
            while (chunks.hasNext()) {
                ByteString data;
                try {
                    data = chunks.next();
                } catch (SkepException e) {
                    failures.add(e);
                    break;
                }
                // ByteString.writeTo would first copy the chunk.
                data.newInput().transferTo(target);
                position += data.size();
            }
            if (position == end) {
                return;
            }
        }
        requireAllResponded(digest, failures);
        throw RegistryErrors.blobUnknown(digest);
    }

    private static PendingChunk requestChunk(ManagerPeer manager, String digest, long offset, long end) {
        Future<BlobChunk> response =
                manager.readBlob(request(digest, offset, (int) Math.min(ChunkReader.CHUNK_BYTES, end - offset)));
        return () -> UnaryResponse.await(response).getData();
    }

    private static BlobRequest request(String digest, long offset, int length) {
        return BlobRequest.newBuilder()
                .setDigest(digest)
                .setOffset(offset)
                .setLength(length)
                .build();
    }

    /** A blob counts as missing only if every manager has reported that. */
    private static void requireAllResponded(String digest, List<SkepException> failures) {
        for (SkepException failure : failures) {
            if (!failure.code().equals(RegistryErrors.BLOB_UNKNOWN)) {
                throw unavailable("the blob " + digest, failure.getMessage());
            }
        }
    }

    private static SkepException unavailable(String object, String reason) {
        return SkepException.external(
                ErrorCodes.UNREACHABLE, "cannot read " + object + " from a manager: " + reason, "", null);
    }
}
