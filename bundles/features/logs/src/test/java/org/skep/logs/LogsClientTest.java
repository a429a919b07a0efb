package org.skep.logs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.api.testing.Eventually.eventually;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.control.Logs;
import org.skep.control.client.InMemoryManagers;
import org.skep.protocol.Annotations;
import org.skep.protocol.LogMessage;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;

/** Tests log streaming from the leader's broker to a reader on the leader or on a follower. */
class LogsClientTest {

    private static final Logs.Query ALL = new Logs.Query(false, -1, Instant.MIN);
    private static final Logs.Query FOLLOW = new Logs.Query(true, -1, Instant.MIN);

    private final InMemoryManagers managers = new InMemoryManagers("a", "b");
    private final LogBundles bundles = new LogBundles();
    private final FakeLogBroker broker = new FakeLogBroker();
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private volatile Thread reader;

    @BeforeEach
    void start() {
        managers.electLeader("a");
        bundles.start(managers.get("a"), broker);
        managers.store().write(tx -> tx.create(web()));
    }

    private static Service web() {
        return Service.newBuilder()
                .setId("s")
                .setSpec(ServiceSpec.newBuilder()
                        .setAnnotations(Annotations.newBuilder().setName("web")))
                .build();
    }

    @AfterEach
    void stop() throws InterruptedException {
        bundles.close();
        managers.close();
    }

    private CompletableFuture<Void> read(String manager, Logs.Query query, Consumer<LogMessage> lines) {
        return read(managers.get(manager), query, lines);
    }

    private CompletableFuture<Void> read(
            InMemoryManagers.ManagerNode manager, Logs.Query query, Consumer<LogMessage> lines) {
        CompletableFuture<Void> end = new CompletableFuture<>();
        reader = new Thread(() -> {
            try {
                manager.control.logs().read("web", query, batch -> batch.forEach(lines), warnings::add);
                end.complete(null);
            } catch (Exception e) {
                end.completeExceptionally(e);
            }
        });
        reader.start();
        return end;
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void deliversLinesInOrderThenWarnings(String manager) throws Exception {
        List<LogMessage> read = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> end = read(manager, ALL, read::add);
        for (int i = 0; i < 3000; i++) {
            broker.publish(i, "line " + i);
        }
        broker.end(List.of("node beta is not connected"));

        end.get(60, TimeUnit.SECONDS);
        assertThat(read).hasSize(3000);
        assertThat(read.get(2999).getData().toStringUtf8()).isEqualTo("line 2999");
        assertThat(warnings).containsExactly("node beta is not connected");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void slowReaderAppliesBackpressure(String manager) throws Exception {
        int all = 40_000;
        CountDownLatch goOn = new CountDownLatch(1);
        int[] read = new int[1];
        CompletableFuture<Void> end = read(manager, ALL, line -> {
            read[0]++;
            await(goOn);
        });
        CompletableFuture<Void> said = CompletableFuture.runAsync(() -> {
            try {
                for (int i = 0; i < all; i++) {
                    broker.publish(i, "x".repeat(1000));
                }
                broker.end(List.of());
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        });

        assertThatThrownBy(() -> said.get(1, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
        goOn.countDown();
        end.get(60, TimeUnit.SECONDS);
        assertThat(read[0]).isEqualTo(all);
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void stoppedReaderClosesSubscription(String manager) throws Exception {
        CountDownLatch got = new CountDownLatch(1);
        CompletableFuture<Void> end = read(manager, FOLLOW, line -> got.countDown());
        broker.publish(1, "one");
        got.await();

        reader.interrupt();

        assertThatThrownBy(() -> end.get(60, TimeUnit.SECONDS)).hasCauseInstanceOf(InterruptedException.class);
        assertThat(broker.closed.await(60, TimeUnit.SECONDS)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void failedReaderClosesSubscription(String manager) throws Exception {
        CompletableFuture<Void> end = read(manager, FOLLOW, line -> {
            throw new IllegalStateException("broken pipe");
        });
        broker.publish(1, "one");

        assertThatThrownBy(() -> end.get(60, TimeUnit.SECONDS)).hasCauseInstanceOf(IllegalStateException.class);
        assertThat(broker.closed.await(60, TimeUnit.SECONDS)).isTrue();
    }

    /** The timeout counts only the time without a leader. */
    @Test
    void idleReaderResumesOnNewLeader() throws Exception {
        try (InMemoryManagers impatient = new InMemoryManagers(Duration.ofMillis(500), "a", "b")) {
            impatient.electLeader("a");
            impatient.store().write(tx -> tx.create(web()));
            FakeLogBroker first = new FakeLogBroker();
            FakeLogBroker next = new FakeLogBroker();
            bundles.start(impatient.get("a"), first);
            bundles.start(impatient.get("b"), next);
            CountDownLatch heard = new CountDownLatch(1);
            CompletableFuture<Void> end = read(impatient.get("b"), FOLLOW, line -> heard.countDown());
            first.awaitReader();
            assertThatThrownBy(() -> end.get(600, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);

            impatient.electLeader("b");
            bundles.stop(impatient.get("a"));

            next.publish(1, "one");
            assertThat(heard.await(60, TimeUnit.SECONDS)).isTrue();
            reader.interrupt();
        }
    }

    @Test
    void readersEndWithTheBundleAndMoveToNewLeader() throws Exception {
        CountDownLatch first = new CountDownLatch(1);
        CountDownLatch second = new CountDownLatch(2);
        CompletableFuture<Void> end = read("b", FOLLOW, line -> {
            first.countDown();
            second.countDown();
        });
        broker.publish(1, "one");
        first.await();

        FakeLogBroker next = new FakeLogBroker();
        bundles.start(managers.get("b"), next);
        bundles.stop(managers.get("a"));

        // A reader that started at the last moment ends immediately.
        eventually(
                "no reader is left",
                () -> Thread.getAllStackTraces().keySet().stream()
                        .noneMatch(thread -> thread.getName().startsWith("skep-logs")));
        managers.electLeader("b");
        next.publish(2, "two");
        assertThat(second.await(60, TimeUnit.SECONDS)).isTrue();
        assertThat(end).isNotDone();
        reader.interrupt();
    }
}
