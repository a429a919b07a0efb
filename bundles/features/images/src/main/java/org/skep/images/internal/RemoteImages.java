package org.skep.images.internal;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Future;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.protocol.image.BlobChunk;
import org.skep.protocol.image.BlobRequest;
import org.skep.protocol.image.ManifestRequest;
import org.skep.protocol.image.ManifestSummary;

/**
 * Reads images from managers. If a manager fails or lacks a blob, the next manager continues at the same offset. The
 * receiver of a blob verifies its digest.
 *
 * @param managers in order of preference
 */
record RemoteImages(List<ManagerPeer> managers) implements ImageSource {

    /** A chunk fits in a pooled network buffer, and in the survivor space of a small heap. */
    static final int CHUNK_BYTES = 240 << 10;

    /** Limits the memory that a manager needs for one download. */
    private static final int MAX_PENDING_CHUNKS = 3;

    @Override
    public Optional<ManifestSummary> findManifest(String repository, String reference) throws InterruptedException {
        ManifestRequest request = ManifestRequest.newBuilder()
                .setRepository(repository)
                .setReference(reference)
                .build();
        String reason = "no manager is known";
        for (ManagerPeer manager : managers) {
            try {
                return Optional.of(ManagerPeer.await(manager.findManifest(request)));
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
                return OptionalLong.of(ManagerPeer.await(manager.readBlob(request(digest, 0, 0)))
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
        long position = offset;
        long end = offset + length;
        List<SkepException> failures = new ArrayList<>();
        for (ManagerPeer manager : managers) {
            Deque<Future<BlobChunk>> pending = new ArrayDeque<>();
            long requested = position;
            while (position < end) {
                while (requested < end && pending.size() < MAX_PENDING_CHUNKS) {
                    pending.add(manager.readBlob(request(digest, requested, chunkLength(requested, end))));
                    requested += chunkLength(requested, end);
                }
                ByteString data;
                try {
                    data = awaitChunk(pending.remove(), chunkLength(position, end));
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

    private static int chunkLength(long offset, long end) {
        return (int) Math.min(CHUNK_BYTES, end - offset);
    }

    private static BlobRequest request(String digest, long offset, int length) {
        return BlobRequest.newBuilder()
                .setDigest(digest)
                .setOffset(offset)
                .setLength(length)
                .build();
    }

    private static ByteString awaitChunk(Future<BlobChunk> response, int length) throws InterruptedException {
        ByteString data = ManagerPeer.await(response).getData();
        if (data.size() != length) {
            throw SkepException.external("BLOB_DAMAGED", "a manager's copy is too short", "", null);
        }
        return data;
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
