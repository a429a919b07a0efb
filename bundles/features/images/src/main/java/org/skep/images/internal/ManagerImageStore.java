package org.skep.images.internal;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.runtime.SwarmImageName;
import org.skep.protocol.image.BlobChunk;
import org.skep.protocol.image.ManifestSummary;
import org.skep.protocol.image.TakeBlobsRequest;
import org.skep.rpc.UnaryResponse;

/**
 * A manager's part of the image store. A manifest is committed only when a majority of the managers have its blobs.
 * Thread-safe.
 *
 * @param peers supplies the other managers
 * @param transfers the running pushes and copies. Engines repeat a request for a manifest after 30 seconds without a
 *     response, and a repeated request must not start another copy of the same layers.
 */
record ManagerImageStore(
        ImageCatalog catalog, BlobDirectory blobs, Supplier<List<ManagerPeer>> peers, SharedCalls transfers)
        implements ImageSource {

    private static final int MAX_CONFIG_BYTES = 4 << 20;

    ManagerImageStore(ImageCatalog catalog, BlobDirectory blobs, Supplier<List<ManagerPeer>> peers) {
        this(catalog, blobs, peers, new SharedCalls());
    }

    @Override
    public Optional<ManifestSummary> findManifest(String repository, String reference) throws InterruptedException {
        return catalog.find(repository, reference).map(StoredManifest::summary);
    }

    @Override
    public OptionalLong blobSize(String digest) throws InterruptedException {
        OptionalLong local = blobs.size(digest);
        // Each push requests blobs that are new to the swarm. These requests must not wait for other managers.
        return local.isPresent() || !isInCatalog(digest) ? local : remote().blobSize(digest);
    }

    private boolean isInCatalog(String digest) {
        return ImageCatalog.manifests(catalog.swarm().localView()).stream()
                .flatMap(manifest -> manifest.allBlobs().stream())
                .anyMatch(blob -> blob.digest().equals(digest));
    }

    @Override
    public void copyBlob(String digest, long offset, long length, OutputStream target)
            throws IOException, InterruptedException {
        if (blobs.size(digest).isPresent()) {
            blobs.copy(digest, offset, length, target);
        } else {
            remote().copyBlob(digest, offset, length, target);
        }
    }

    private RemoteImages remote() {
        return new RemoteImages(peers.get());
    }

    private StorageLimits limits() {
        return ImageSettings.limits(catalog.swarm().localView());
    }

    BlobDirectory.Upload startUpload() {
        return blobs.startUpload(limits());
    }

    /**
     * Validates a manifest, replicates its blobs, and commits the manifest.
     *
     * @param reference a tag or the manifest's digest
     * @return the manifest's digest
     */
    String putManifest(String repository, String reference, String contentType, byte[] content)
            throws InterruptedException {
        Manifest parsed = Manifest.parse(content, contentType);
        Blob manifestBlob = Blob.of(content);
        if (SwarmImageName.isDigest(reference) && !reference.equals(manifestBlob.digest())) {
            throw RegistryErrors.digestMismatch(reference, manifestBlob.digest());
        }
        transfers.run(
                repository + ":" + reference + "@" + manifestBlob.digest(),
                () -> push(repository, reference, parsed, content));
        return manifestBlob.digest();
    }

    private void push(String repository, String reference, Manifest parsed, byte[] content)
            throws InterruptedException {
        Blob manifestBlob = Blob.of(content);
        String pushId = UUID.randomUUID().toString();
        List<Blob> allBlobs = Stream.concat(parsed.blobs().stream(), Stream.of(manifestBlob))
                .distinct()
                .toList();
        blobs.hold(pushId, allBlobs);
        for (Blob blob : parsed.blobs()) {
            requireLocalCopy(blob);
        }
        if (!blobs.touch(manifestBlob.digest())) {
            try (BlobDirectory.Upload upload = startUpload()) {
                upload.write(content, 0, content.length);
                upload.commit(Optional.empty());
            }
        }
        replicate(pushId, allBlobs);
        StoredManifest manifest = new StoredManifest(
                repository,
                manifestBlob,
                parsed.mediaType(),
                parsed.blobs(),
                parsed.children(),
                platforms(parsed),
                catalog.swarm().now(),
                pushId);
        catalog.put(manifest, reference);
    }

    private void requireLocalCopy(Blob blob) throws InterruptedException {
        long size = blobSize(blob.digest()).orElseThrow(() -> RegistryErrors.manifestBlobUnknown(blob.digest()));
        if (size != blob.size()) {
            throw RegistryErrors.manifestInvalid(blob.digest() + " has " + size + " bytes, not " + blob.size());
        }
        fetch(blob, peers.get());
    }

    private List<String> platforms(Manifest manifest) {
        if (manifest.blobs().isEmpty()) {
            return manifest.platforms();
        }
        BlobChunk config = blobs.read(manifest.blobs().get(0).digest(), 0, MAX_CONFIG_BYTES);
        return Manifest.platform(Manifest.readJson(config.getData().toByteArray())).stream()
                .toList();
    }

    private void replicate(String pushId, List<Blob> allBlobs) throws InterruptedException {
        TakeBlobsRequest.Builder request = TakeBlobsRequest.newBuilder().setPushId(pushId);
        allBlobs.forEach(
                blob -> request.addBlobsBuilder().setDigest(blob.digest()).setSize(blob.size()));
        List<ManagerPeer> others = peers.get();
        int majority = (others.size() + 1) / 2 + 1;
        int copies = 1;
        String lastError = "";
        for (int i = 0; i < others.size() && copies < majority; i++) {
            try {
                UnaryResponse.await(others.get(i).take(request.build()));
                copies++;
            } catch (SkepException e) {
                lastError = "node " + others.get(i).nodeId() + ": " + e.line();
            }
        }
        if (copies < majority) {
            throw SkepException.state(
                    "TOO_FEW_COPIES",
                    "only " + copies + " of " + (others.size() + 1) + " managers have stored the image; " + lastError,
                    "nothing has changed: a majority of the managers must store the image");
        }
    }

    /** Fetches the blobs of a push that another manager is about to commit. */
    void take(TakeBlobsRequest request, String callerNodeId) throws InterruptedException {
        List<Blob> requested = request.getBlobsList().stream()
                .map(blob -> new Blob(blob.getDigest(), blob.getSize()))
                .toList();
        blobs.hold(request.getPushId(), requested);
        List<ManagerPeer> callerFirst = peers.get().stream()
                .sorted(Comparator.comparing(peer -> !peer.nodeId().equals(callerNodeId)))
                .toList();
        for (Blob blob : requested) {
            if (!blobs.touch(blob.digest())) {
                fetch(blob, callerFirst);
            }
        }
    }

    /** Copies a blob from other managers, unless this manager has the blob. Replaces a copy of the wrong size. */
    void fetch(Blob blob, List<ManagerPeer> sources) throws InterruptedException {
        transfers.run(blob.digest(), () -> fetchIfMissing(blob, sources));
    }

    private void fetchIfMissing(Blob blob, List<ManagerPeer> sources) throws InterruptedException {
        if (blobs.size(blob.digest()).equals(OptionalLong.of(blob.size())) || blobs.verify(blob.digest())) {
            return;
        }
        StorageLimits limits = limits().withoutQuota();
        blobs.requireSpace(blob.size(), limits);
        try (BlobDirectory.Upload upload = blobs.startUpload(limits)) {
            new RemoteImages(sources).copyBlob(blob.digest(), 0, blob.size(), upload);
            upload.commit(Optional.of(blob.digest()));
        } catch (IOException e) {
            throw new IllegalStateException("an upload throws only SkepException", e);
        }
    }
}
