package org.skep.logs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.control.testing.Users.ANN;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.control.Logs;
import org.skep.control.Stacks;
import org.skep.control.client.InMemoryManagers;
import org.skep.protocol.Annotations;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.ReplicatedService;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.stack.StackSpec;
import org.skep.stacks.StacksFixture;

/** Tests readers on a follower. */
class FollowerLogsTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final LogBundles bundles = new LogBundles();
    private final InMemoryManagers managers = new InMemoryManagers("a", "b", "c");
    private final InMemoryManagers.ManagerNode a = managers.get("a");
    private final InMemoryManagers.ManagerNode b = managers.get("b");
    private final InMemoryManagers.ManagerNode c = managers.get("c");

    @BeforeEach
    void installStacks() {
        StacksFixture.install(managers.get("a").local);
        StacksFixture.install(managers.get("b").local);
    }

    @BeforeEach
    void elect() {
        managers.electLeader("a");
    }

    @AfterEach
    void close() throws InterruptedException {
        bundles.close();
        managers.close();
    }

    private static ServiceSpec spec(String name) {
        ServiceSpec.Builder spec = ServiceSpec.newBuilder()
                .setAnnotations(Annotations.newBuilder().setName(name))
                .setReplicated(ReplicatedService.newBuilder().setReplicas(1));
        spec.getTaskBuilder().setContainer(ContainerSpec.newBuilder().setImage("nginx"));
        return spec.build();
    }

    private static <T> CompletableFuture<T> async(Callable<T> call) {
        CompletableFuture<T> result = new CompletableFuture<>();
        new Thread(() -> {
                    try {
                        result.complete(call.call());
                    } catch (Exception e) {
                        result.completeExceptionally(e);
                    }
                })
                .start();
        return result;
    }

    private static <T> T get(CompletableFuture<T> result) throws Exception {
        return result.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void logReaderCanBeInterruptedWithoutLeader() throws Exception {
        managers.setKnownLeader("b", Optional.empty());
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        Thread reader = new Thread(() -> {
            try {
                b.control.logs().read("web", new Logs.Query(true, -1, Instant.MIN), line -> {}, warning -> {});
            } catch (InterruptedException | RuntimeException e) {
                failure.complete(e);
            }
        });
        reader.start();

        reader.interrupt();

        assertThat(failure.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isInstanceOf(InterruptedException.class);
    }

    private List<String> warnings(Logs.Query query, Queue<String> read) throws InterruptedException {
        List<String> warnings = new ArrayList<>();
        b.control
                .logs()
                .read(
                        "web",
                        query,
                        batch -> batch.forEach(line -> read.add(line.getData().toStringUtf8())),
                        warnings::add);
        return warnings;
    }

    @Test
    void logsResumeAfterLeaderChange() throws Exception {
        Service web = b.control.services().create(spec("web"), ANN);
        managers.store()
                .write(tx -> tx.update(tx.nodes().get("b").orElseThrow().toBuilder()
                        .setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.DOWN))
                        .build()));
        managers.store()
                .write(tx -> tx.create(Task.newBuilder()
                        .setId("t")
                        .setServiceId(web.getId())
                        .setNodeId("b")
                        .setStatus(TaskStatus.newBuilder().setState(TaskState.RUNNING))
                        .build()));
        FakeLogBroker first = new FakeLogBroker();
        FakeLogBroker second = new FakeLogBroker();
        bundles.start(a, first);
        bundles.start(c, second);
        LinkedBlockingQueue<String> read = new LinkedBlockingQueue<>();
        CompletableFuture<List<String>> reading = async(() -> warnings(new Logs.Query(true, -1, Instant.MIN), read));
        first.publish(1, "one");
        first.publish(2, "two");
        assertThat(read.poll(60, TimeUnit.SECONDS)).isEqualTo("one");
        assertThat(read.poll(60, TimeUnit.SECONDS)).isEqualTo("two");

        a.die();
        managers.electLeader("c");
        second.publish(1, "one");
        second.publish(2, "two");
        second.publish(3, "three");

        assertThat(read.poll(60, TimeUnit.SECONDS)).isEqualTo("three");
        second.end(List.of("node a is not connected"));
        assertThat(get(reading))
                .as("both leaders send the warning, and the reader receives it once")
                .containsExactly("node host-b (b) is down: its logs are missing", "node a is not connected");
        assertThat(read).isEmpty();
    }

    @Test
    void logsResumeWhenBrokerStopsWithLeadership() throws Exception {
        b.control.services().create(spec("web"), ANN);
        FakeLogBroker first = new FakeLogBroker();
        FakeLogBroker second = new FakeLogBroker();
        bundles.start(a, first);
        bundles.start(c, second);
        LinkedBlockingQueue<String> read = new LinkedBlockingQueue<>();
        CompletableFuture<List<String>> reading = async(() -> warnings(new Logs.Query(false, 5, Instant.MIN), read));
        first.publish(1, "one");

        managers.setKnownLeader("a", Optional.of("c"));
        first.end(List.of("this manager no longer leads"));
        managers.electLeader("c");
        second.publish(1, "one");
        second.publish(2, "two");
        second.end(List.of());

        assertThat(get(reading)).isEmpty();
        assertThat(read).containsExactly("one", "two");
    }

    private static StackSpec shop(int replicas) {
        ServiceSpec.Builder web = ServiceSpec.newBuilder();
        web.getAnnotationsBuilder().setName("shop_web").putLabels(Stacks.LABEL, "shop");
        web.getReplicatedBuilder().setReplicas(replicas);
        web.getTaskBuilder().getContainerBuilder().setImage("nginx:1");
        return StackSpec.newBuilder().addServices(web).build();
    }

    @Test
    void readsTheLogsOfAllServicesOfAStack() throws InterruptedException {
        FakeLogBroker broker = new FakeLogBroker();
        bundles.start(managers.get("a"), broker);
        managers.get("a").control.stacks().deploy("shop", shop(1), false, ANN);
        List<String> lines = new ArrayList<>();
        Thread speaker = new Thread(() -> {
            try {
                broker.publish(1, "hello");
                broker.end(List.of());
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        });
        speaker.start();

        managers.get("b")
                .control
                .logs()
                .read(
                        Logs.STACK + "shop",
                        new Logs.Query(false, -1, Instant.MIN),
                        batch -> batch.forEach(line -> lines.add(line.getData().toStringUtf8())),
                        warning -> {});

        speaker.join();
        assertThat(lines).containsExactly("hello");
        assertThatThrownBy(() -> managers.get("b")
                        .control
                        .logs()
                        .read(Logs.STACK + "shelf", new Logs.Query(false, -1, Instant.MIN), line -> {}, warning -> {}))
                .hasMessage("no such stack: shelf");
    }
}
