package org.skep.logs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.control.server.ManagerFixture.assertRefused;
import static org.skep.control.server.ManagerFixture.spec;
import static org.skep.control.testing.Users.ANN;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.skep.api.SkepException;
import org.skep.control.Logs;
import org.skep.control.server.ManagerDriverRegistry;
import org.skep.control.server.ManagerFixture;
import org.skep.control.server.service.PlacementStrategyRegistry;
import org.skep.control.server.service.ServiceOperations;
import org.skep.protocol.LogMessage;
import org.skep.protocol.LogSelector;
import org.skep.protocol.LogSubscriptionOptions;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.RemovedLogs;
import org.skep.protocol.Service;
import org.skep.protocol.TaskState;
import org.skep.protocol.Times;
import org.skep.protocol.session.LogBroker;

class LogOperationsTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final ManagerFixture manager = ManagerFixture.leading();
    private final ServiceOperations services =
            new ServiceOperations(manager.access, new PlacementStrategyRegistry(), new ManagerDriverRegistry());
    private final Service web = services.create(spec("web"), ANN);
    private final LogOperations logs = new LogOperations(manager.access);
    private final Broker broker = new Broker();
    private final List<String> read = new ArrayList<>();
    private final BlockingQueue<String> warningQueue = new LinkedBlockingQueue<>();

    /** A log broker that publishes the test's lines. */
    private static final class Broker implements LogBroker {
        private final CountDownLatch subscribed = new CountDownLatch(1);
        private final CountDownLatch closed = new CountDownLatch(1);
        private LogSelector selector;
        private LogSubscriptionOptions options;
        private Consumer<LogMessage> lines;
        private Consumer<List<String>> end;

        @Override
        public Subscription subscribe(
                LogSelector selected,
                LogSubscriptionOptions wanted,
                Consumer<LogMessage> toLines,
                Consumer<String> toWarnings,
                Consumer<List<String>> toEnd) {
            selector = selected;
            options = wanted;
            lines = toLines;
            end = toEnd;
            subscribed.countDown();
            return closed::countDown;
        }

        void publish(String text) {
            publish(0, text);
        }

        void publish(long second, String text) {
            lines.accept(LogMessage.newBuilder()
                    .setTimestamp(Times.timestamp(Instant.ofEpochSecond(second)))
                    .setData(ByteString.copyFromUtf8(text))
                    .build());
        }
    }

    private CompletableFuture<List<String>> reading(String reference, Logs.Query query) throws Exception {
        logs.bindBroker(broker);
        CompletableFuture<List<String>> result = new CompletableFuture<>();
        new Thread(() -> {
                    try {
                        logs.read(
                                reference,
                                query,
                                lines -> lines.forEach(
                                        line -> read.add(line.getData().toStringUtf8())),
                                warningQueue::add);
                        result.complete(List.copyOf(warningQueue));
                    } catch (InterruptedException | RuntimeException e) {
                        result.completeExceptionally(e);
                    }
                })
                .start();
        assertThat(broker.subscribed.await(60, TimeUnit.SECONDS)).isTrue();
        return result;
    }

    @Test
    void readsToTheEndAndReturnsWarnings() throws Exception {
        CompletableFuture<List<String>> result = reading("web", new Logs.Query(false, 10, Instant.ofEpochSecond(7)));

        broker.publish("one");
        broker.publish("two");
        broker.end.accept(List.of("node beta does not answer"));

        assertThat(result.get(60, TimeUnit.SECONDS)).containsExactly("node beta does not answer");
        assertThat(read).containsExactly("one", "two");
        assertThat(broker.selector.getServiceIdsList()).containsExactly(web.getId());
        assertThat(broker.options.getTail()).isEqualTo(-11);
        assertThat(broker.options.getSince().getSeconds()).isEqualTo(7);
        assertThat(broker.closed.await(60, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void readsTaskLogsAndFailsWhenBrokerIsRemoved() throws Exception {
        manager.givenTask(ManagerFixture.task("t1", web.getId(), "web", 1, TaskState.RUNNING));
        CompletableFuture<List<String>> result = reading("web.1", new Logs.Query(true, -1, Instant.MIN));
        broker.publish("one");

        logs.unbindBroker(broker);

        assertThat(result.handle((warnings, failure) -> failure).get(60, TimeUnit.SECONDS))
                .isInstanceOfSatisfying(
                        SkepException.class, e -> assertThat(e.code()).isEqualTo("NO_LEADER"));
        assertThat(read).containsExactly("one");
        assertThat(broker.selector.getTaskIdsList()).containsExactly("t1");
        assertThat(broker.options.getTail()).isZero();
        assertThat(broker.options.hasSince()).isFalse();
        assertThat(broker.options.getFollow()).isTrue();
    }

    @Test
    @Timeout(60)
    void rejectsReadersAboveLimitUntilOthersEnd() throws Exception {
        Logs.Query query = new Logs.Query(false, -1, Instant.MIN);
        CountDownLatch open = new CountDownLatch(256);
        logs.bindBroker((selector, options, lines, warnings, end) -> {
            open.countDown();
            return () -> {};
        });
        ExecutorService clients = Executors.newCachedThreadPool();
        try {
            for (int i = 0; i < 256; i++) {
                clients.submit(() -> {
                    logs.read("web", query, line -> {}, warning -> {});
                    return null;
                });
            }
            open.await();

            assertRefused(
                    "TOO_MANY_LOG_READERS",
                    "256 open log streams",
                    () -> logs.read("web", query, line -> {}, warning -> {}));
        } finally {
            clients.shutdownNow();
        }
        assertThat(clients.awaitTermination(60, TimeUnit.SECONDS)).isTrue();

        CompletableFuture<List<String>> result = reading("web", query);
        broker.end.accept(List.of());
        assertThat(result.get(60, TimeUnit.SECONDS)).isEmpty();
    }

    @Test
    void filtersByPatternAndEndTime() throws Exception {
        Instant until = Instant.ofEpochSecond(100);
        CompletableFuture<List<String>> result =
                reading("web", new Logs.Query(true, -1, Instant.MIN, until, "^GET .*5\\d\\d$"));
        assertThat(broker.options.getFollow())
                .as("an end time in the past disables following")
                .isFalse();
        broker.publish(1, "GET / 200\n");
        broker.publish(2, "GET / 503\r\n");
        broker.publish(3, "POST / 500");
        broker.publish(100, "GET /x 500");
        broker.publish(101, "GET /y 500");
        broker.end.accept(List.of());
        result.get(60, TimeUnit.SECONDS);
        assertThat(read).containsExactly("GET / 503\r\n", "GET /x 500");
    }

    @Test
    @Tag("slow")
    void followEndsAtUntilTime() throws Exception {
        CompletableFuture<List<String>> result = reading(
                "web", new Logs.Query(true, -1, Instant.MIN, Instant.now().plusSeconds(5), ""));
        assertThat(broker.options.getFollow()).isTrue();
        broker.publish("one");
        assertThat(result.get(60, TimeUnit.SECONDS)).isEmpty();
        assertThat(read).containsExactly("one");
        assertThat(broker.closed.await(60, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void rejectsInvalidOrCostlyPattern() throws Exception {
        manager.givenTask(ManagerFixture.task("t1", web.getId(), "web", 1, TaskState.RUNNING));
        logs.bindBroker(broker);
        assertRefused(
                "PATTERN_INVALID",
                "'(' is not a regular expression",
                () -> logs.read(
                        "web", new Logs.Query(true, -1, Instant.MIN, Instant.MAX, "("), line -> {}, warningQueue::add));
        CompletableFuture<List<String>> result =
                reading("web", new Logs.Query(true, -1, Instant.MIN, Instant.MAX, "(a*)*(a*)*b"));
        broker.publish("a".repeat(5_000));
        assertThat(result.handle((warnings, failure) -> failure).get(60, TimeUnit.SECONDS))
                .isInstanceOfSatisfying(
                        SkepException.class, e -> assertThat(e.code()).isEqualTo("PATTERN_TOO_COSTLY"));
    }

    private void state(Node node, NodeStatus.State state) {
        manager.store.write(tx -> tx.update(tx.nodes().get(node.getId()).orElseThrow().toBuilder()
                .setStatus(NodeStatus.newBuilder().setState(state))
                .build()));
    }

    @Test
    void warnsAboutDownNodesWhileFollowing() throws Exception {
        Node beta = manager.givenNode("b".repeat(25), "beta");
        Node other = manager.givenNode("c".repeat(25), "other");
        Node gone = manager.givenNode("d".repeat(25), "gone");
        manager.givenTask(ManagerFixture.task("t1", web.getId(), "web", 1, TaskState.RUNNING)
                .setNodeId(beta.getId()));
        manager.givenTask(ManagerFixture.task("t2", web.getId(), "web", 2, TaskState.RUNNING)
                .setNodeId(gone.getId()));
        manager.givenTask(ManagerFixture.task("t3", web.getId(), "web", 3, TaskState.FAILED)
                .setNodeId(other.getId()));
        state(gone, NodeStatus.State.DOWN);
        CompletableFuture<List<String>> result = reading("web", new Logs.Query(true, -1, Instant.MIN));

        assertThat(warningQueue.poll(60, TimeUnit.SECONDS))
                .startsWith("node gone (ddd")
                .endsWith("is down: its logs are missing");
        state(other, NodeStatus.State.DOWN);
        state(beta, NodeStatus.State.DOWN);
        assertThat(warningQueue.poll(60, TimeUnit.SECONDS)).startsWith("node beta (bbb");
        state(beta, NodeStatus.State.READY);
        state(beta, NodeStatus.State.DOWN);
        assertThat(warningQueue.poll(60, TimeUnit.SECONDS)).startsWith("node beta (bbb");

        broker.end.accept(List.of("the end"));
        assertThat(result.get(60, TimeUnit.SECONDS)).containsExactly("the end");
    }

    @Test
    void readsRemovedServiceWithoutFollowing() throws Exception {
        services.remove("web");
        CompletableFuture<List<String>> result = reading("web", new Logs.Query(true, -1, Instant.MIN).withArchive());

        broker.lines.accept(RemovedLogs.matchMarker("n1"));
        broker.publish("archived");
        broker.end.accept(List.of());

        assertThat(result.get(60, TimeUnit.SECONDS)).isEmpty();
        assertThat(read).containsExactly("archived");
        assertThat(broker.selector.getRemovedReference()).isEqualTo("web");
        assertThat(broker.options.getIncludeArchive()).isTrue();
        assertThat(broker.options.getFollow()).isFalse();
    }

    @Test
    void selectsOnlyTheCurrentServiceOfAName() throws Exception {
        services.remove("web");
        Service recreated = services.create(spec("web"), ANN);
        CompletableFuture<List<String>> result = reading("web", new Logs.Query(false, -1, Instant.MIN).withArchive());
        broker.end.accept(List.of());

        assertThat(result.get(60, TimeUnit.SECONDS)).isEmpty();
        assertThat(broker.selector.getServiceIdsList()).containsExactly(recreated.getId());
        assertThat(broker.selector.getRemovedReference()).isEmpty();
    }

    @Test
    void reportsStackThatNoNodeHasArchived() throws Exception {
        CompletableFuture<List<String>> result =
                reading(Logs.STACK + "shop", new Logs.Query(false, -1, Instant.MIN).withArchive());
        broker.end.accept(List.of("node beta is not connected"));

        assertThat(result.handle((warnings, failure) -> failure).get(60, TimeUnit.SECONDS))
                .hasMessage("no such stack: shop");
        assertThat(warningQueue).containsExactly("node beta is not connected");
        assertThat(broker.selector.getRemovedStack()).isEqualTo("shop");
    }

    @Test
    void reportsUnknownReference() {
        Logs.Query query = new Logs.Query(false, -1, Instant.MIN);

        assertRefused(
                "NOT_FOUND",
                "no such service or task: nope",
                () -> logs.read("nope", query, line -> {}, warningQueue::add));
        assertRefused("NO_LEADER", "no leader", () -> logs.read("web", query, line -> {}, warningQueue::add));
    }
}
