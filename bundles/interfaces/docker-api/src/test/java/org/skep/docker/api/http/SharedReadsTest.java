package org.skep.docker.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.api.testing.Eventually.eventually;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class SharedReadsTest {

    private final AtomicInteger count = new AtomicInteger();
    private final CompletableFuture<byte[]> slowRead = new CompletableFuture<>();

    private byte[] read() {
        return new byte[] {(byte) count.incrementAndGet()};
    }

    /** Sends a request on another thread, and returns when that thread is blocked. */
    private static CompletableFuture<byte[]> blockedRequest(SharedReads reads, Supplier<byte[]> reader) {
        CompletableFuture<byte[]> response = new CompletableFuture<>();
        Thread thread = new Thread(() -> response.complete(reads.get("a", reader)));
        thread.setDaemon(true);
        thread.start();
        eventually(
                "the request waits",
                () -> thread.getState() == Thread.State.WAITING || thread.getState() == Thread.State.TIMED_WAITING);
        return response;
    }

    @Test
    void doesNotCacheResponses() {
        SharedReads reads = new SharedReads(Duration.ofHours(1));

        assertThat(reads.get("a", this::read)).isEqualTo(new byte[] {1});
        assertThat(reads.get("a", this::read)).isEqualTo(new byte[] {2});
    }

    @Test
    void requestsThatArriveDuringAReadShareTheNextRead() throws Exception {
        SharedReads reads = new SharedReads(Duration.ofHours(1));
        CompletableFuture<byte[]> first = blockedRequest(reads, slowRead::join);
        CompletableFuture<byte[]> second = blockedRequest(reads, this::read);
        CompletableFuture<byte[]> third = blockedRequest(reads, this::read);
        assertThat(reads.get("b", () -> new byte[] {9})).isEqualTo(new byte[] {9});

        slowRead.complete(new byte[] {7});

        assertThat(first.get()).isEqualTo(new byte[] {7});
        assertThat(second.get()).isEqualTo(new byte[] {1});
        assertThat(third.get()).isEqualTo(new byte[] {1});
        assertThat(count).hasValue(1);
    }

    @Test
    void hangingReadDoesNotBlockLaterRequests() throws Exception {
        SharedReads reads = new SharedReads(Duration.ofMillis(1));
        CompletableFuture<byte[]> first = blockedRequest(reads, slowRead::join);

        assertThat(reads.get("a", this::read)).isEqualTo(new byte[] {1});

        slowRead.complete(new byte[] {7});
        assertThat(first.get()).isEqualTo(new byte[] {7});
    }

    @Test
    void propagatesFailureWithoutCachingIt() {
        SharedReads reads = new SharedReads(Duration.ofHours(1));

        assertThatThrownBy(() -> reads.get("a", () -> {
                    throw new IllegalStateException("no leader");
                }))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("no leader");
        assertThat(reads.get("a", this::read)).isEqualTo(new byte[] {1});
    }
}
