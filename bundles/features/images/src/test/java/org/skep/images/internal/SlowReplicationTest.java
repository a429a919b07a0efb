package org.skep.images.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests requests that arrive while a layer is being copied between managers. */
@Timeout(60)
class SlowReplicationTest extends ImageStoreFixture {

    private static final byte[] LAYER = bytes("layer");

    /** Starts the second call while the first call waits for the layer. Returns how often the layer was sent. */
    private int countTransfers(Callable<Object> firstCall, Callable<Object> secondCall) throws Exception {
        AtomicInteger transfers = new AtomicInteger();
        CompletableFuture<Void> started = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        first.beforeRead = request -> {
            if (request.getDigest().equals(Blob.of(LAYER).digest()) && request.getLength() > 0) {
                transfers.incrementAndGet();
                started.complete(null);
                released.join();
            }
        };
        FutureTask<Object> firstTask = new FutureTask<>(firstCall);
        FutureTask<Object> secondTask = new FutureTask<>(secondCall);
        try {
            new Thread(firstTask).start();
            started.get();
            Thread second = new Thread(secondTask);
            second.start();
            while (second.isAlive() && second.getState() != Thread.State.WAITING) {
                Thread.onSpinWait();
            }
        } finally {
            released.complete(null);
        }
        assertThat(secondTask.get()).isEqualTo(firstTask.get());
        return transfers.get();
    }

    @Test
    void repeatedManifestJoinsTheRunningPush() throws Exception {
        first.upload(CONFIG);
        byte[] manifest = manifest(first.upload(LAYER));

        int transfers = countTransfers(() -> first.store.putManifest("app", "1", "", manifest), () -> {
            // Each push asks the other managers in a random order.
            managers.add(managers.remove(1));
            return first.store.putManifest("app", "1", "", manifest);
        });

        assertThat(transfers).isEqualTo(1);
        assertThat(catalog.list()).hasSize(1);
    }

    @Test
    void managerFetchesALayerOnceForTwoRequests() throws Exception {
        Blob layer = first.upload(LAYER);
        TestManager second = managers.get(1);
        Callable<Object> fetch = () -> {
            second.store.fetch(layer, List.of(first));
            return second.has(LAYER);
        };

        assertThat(countTransfers(fetch, fetch)).isEqualTo(1);
        assertThat(second.has(LAYER)).isTrue();
    }
}
