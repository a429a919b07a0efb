package org.skep.images.internal;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.runtime.SwarmImageName;
import org.skep.protocol.image.BlobChunk;
import org.skep.protocol.image.BlobRequest;
import org.skep.protocol.image.ManifestRequest;
import org.skep.protocol.image.ManifestSummary;
import org.skep.protocol.image.TakeBlobsRequest;
import org.skep.protocol.image.TakeBlobsResponse;
import org.skep.testkit.TestSwarm;

/** Three managers with their own directories and one shared state. */
abstract class ImageStoreFixture {

    static final byte[] CONFIG = bytes("{\"os\":\"linux\",\"architecture\":\"arm64\"}");

    @TempDir
    Path directory;

    final TestSwarm swarm = new TestSwarm();
    final List<ImageUse> uses = new ArrayList<>();
    final ImageCatalog catalog = new ImageCatalog(swarm.swarm(), () -> uses);
    final List<TestManager> managers = new ArrayList<>();

    /** The clock of the blob directories and uploads. The catalog uses the swarm's clock. */
    Instant now = Instant.parse("2030-01-01T00:00:00Z");

    TestManager first;

    @BeforeEach
    void createManagers() {
        for (String id : List.of("m1", "m2", "m3")) {
            managers.add(new TestManager(id));
        }
        first = managers.get(0);
    }

    @AfterEach
    void closeSwarm() {
        swarm.close();
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    static String descriptor(Blob blob) {
        return "{\"digest\":\"%s\",\"size\":%d}".formatted(blob.digest(), blob.size());
    }

    static byte[] manifest(Blob layer) {
        return bytes("{\"schemaVersion\":2,\"mediaType\":\"%s\",\"config\":%s,\"layers\":[%s]}"
                .formatted(Manifest.OCI_MANIFEST, descriptor(Blob.of(CONFIG)), descriptor(layer)));
    }

    /** Pushes an image with one layer to the first manager, and returns the image's name with its digest. */
    SwarmImageName push(String name, byte[] layer) throws InterruptedException {
        SwarmImageName image = SwarmImageName.parse(name);
        first.upload(CONFIG);
        return image.withDigest(
                first.store.putManifest(image.repository(), image.tag(), "", manifest(first.upload(layer))));
    }

    /** A manager that other managers call directly. */
    final class TestManager implements ManagerPeer {

        final String id;
        final ManagerImageStore store;
        final UploadSessions uploads = new UploadSessions(() -> now);
        long freeBytes = 1L << 40;

        /** How many more calls succeed before the manager is unreachable. */
        int remainingCalls = Integer.MAX_VALUE;

        /** Runs before this manager responds to a request for a blob. */
        volatile Consumer<BlobRequest> beforeRead = request -> {};

        TestManager(String id) {
            this.id = id;
            store = new ManagerImageStore(
                    catalog, new BlobDirectory(directory.resolve(id), () -> now, () -> freeBytes), this::others);
        }

        private List<ManagerPeer> others() {
            List<ManagerPeer> others = new ArrayList<>(managers);
            others.remove(this);
            return others;
        }

        Blob upload(byte[] content) {
            try (BlobDirectory.Upload upload = store.startUpload()) {
                upload.write(content, 0, content.length);
                return upload.commit(Optional.empty());
            }
        }

        boolean has(byte[] content) {
            return store.blobs().size(Blob.of(content).digest()).isPresent();
        }

        List<SkepException> synchronize() throws InterruptedException {
            return new ImageReplicator(store, uploads).synchronize();
        }

        private <T> Future<T> respond(Callable<T> call) {
            if (remainingCalls-- <= 0) {
                return CompletableFuture.failedFuture(
                        SkepException.external(ErrorCodes.UNREACHABLE, "connection refused", "", null));
            }
            try {
                return CompletableFuture.completedFuture(call.call());
            } catch (Exception e) {
                return CompletableFuture.failedFuture(e);
            }
        }

        @Override
        public String nodeId() {
            return id;
        }

        @Override
        public Future<ManifestSummary> findManifest(ManifestRequest request) {
            return respond(() -> store.findManifest(request.getRepository(), request.getReference())
                    .orElseThrow(() -> SkepException.user(RegistryErrors.MANIFEST_UNKNOWN, "unknown", "")));
        }

        @Override
        public Future<BlobChunk> readBlob(BlobRequest request) {
            beforeRead.accept(request);
            return respond(() -> store.blobs().read(request));
        }

        @Override
        public Future<TakeBlobsResponse> take(TakeBlobsRequest request) {
            return respond(() -> {
                store.take(request, "m1");
                return TakeBlobsResponse.getDefaultInstance();
            });
        }
    }
}
