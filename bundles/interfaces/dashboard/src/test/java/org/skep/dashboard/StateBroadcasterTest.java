package org.skep.dashboard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.SynchronousQueue;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.skep.api.command.StackScope;
import org.skep.control.Control;
import org.skep.control.Events.Event;
import org.skep.control.Nodes;
import org.skep.control.SwarmLifecycle;
import org.skep.control.testing.FakeLeader;
import org.skep.control.testing.StubControl;
import org.skep.overview.snapshot.ClusterSnapshot;
import org.skep.overview.snapshot.SnapshotBuilder;
import org.skep.protocol.Node;
import org.skep.protocol.Task;
import org.skep.protocol.control.CapacityUsage;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.Managers;

@Timeout(60)
class StateBroadcasterTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final List<Node> nodes = new CopyOnWriteArrayList<>();
    private final SynchronousQueue<Event> events = new SynchronousQueue<>();
    private final StateBroadcaster broadcaster = new StateBroadcaster(stub(Control.class), stub(SwarmLifecycle.class));
    private volatile int taskCount = 1;

    private FakeLeader leader() {
        return new FakeLeader()
                .nodes(() -> nodes)
                .services(List::of)
                .networks(List::of)
                .volumes(List::of)
                .on(
                        ControlGrpc.getGetManagersMethod(),
                        request -> Managers.newBuilder()
                                .setAnsweredBy("n1")
                                .setLeader("n1")
                                .setTerm(1)
                                .setCommitIndex(1)
                                .setAppliedIndex(1)
                                .setCapacity(CapacityUsage.newBuilder()
                                        .setUsedBytes(1)
                                        .setLimitBytes(4)
                                        .build())
                                .build());
    }

    /** Returns a stub of a swarm that contains only nodes and tasks. */
    private <T> T stub(Class<T> type) {
        InvocationHandler answers = (proxy, method, arguments) -> {
            if (method.getName().equals("follow")) {
                @SuppressWarnings("unchecked")
                Consumer<Event> sink = (Consumer<Event>) arguments[2];
                while (true) {
                    sink.accept(events.take());
                }
            }
            if (method.getName().equals("leader")) {
                return new StubControl(leader()).leader();
            }
            if (method.getReturnType() == Nodes.class) {
                return new StubControl(leader()).nodes();
            }
            if (method.isDefault() && type == Control.class) {
                return InvocationHandler.invokeDefault(proxy, method, arguments);
            }
            if (method.getReturnType() == SwarmLifecycle.Status.class) {
                return new SwarmLifecycle.Status(
                        SwarmLifecycle.State.ACTIVE,
                        "n1",
                        "c",
                        true,
                        true,
                        "",
                        "",
                        "",
                        Optional.empty(),
                        List.of(),
                        "",
                        "",
                        "");
            }
            if (method.getName().equals("size")) {
                return taskCount;
            }
            if (method.getName().equals("all")) {
                return List.of(Task.newBuilder().setId("t1").build());
            }
            if (method.getReturnType() == List.class) {
                return List.of();
            }
            return stub(method.getReturnType());
        };
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, answers));
    }

    private static long countPollerThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("skep-dashboard-poller"))
                .count();
    }

    @Test
    void omitsTasksOfLargeSwarm() {
        SnapshotBuilder builder = new SnapshotBuilder(stub(Control.class), stub(SwarmLifecycle.class));
        taskCount = 20_000;
        ClusterSnapshot small = builder.build(ClusterSnapshot.EMPTY, partial -> {});
        taskCount = 20_001;
        ClusterSnapshot large = builder.build(small, partial -> {});

        assertThat(small.section("tasks")).containsOnlyKeys("t1");
        assertThat(small.section("swarm")).containsEntry("omittedTasks", 0);
        assertThat(large.section("tasks")).isEmpty();
        assertThat(large.section("swarm")).containsEntry("omittedTasks", 20_001);
    }

    @Test
    void sharesOnePollerAndStopsItWithoutSubscribers() throws InterruptedException {
        StateBroadcaster.Subscription one = broadcaster.subscribe("ann", StackScope.ALL);
        StateBroadcaster.Subscription other = broadcaster.subscribe("ann", StackScope.ALL);
        ClusterSnapshot first = one.awaitNext(ClusterSnapshot.EMPTY, TIMEOUT);
        assertThat(first.section("nodes")).isEmpty();
        assertThat(first.section("swarm"))
                .containsEntry("leader", "n1")
                .containsEntry("capacity", Map.of("used", 1L, "limit", 4L));

        nodes.add(Node.newBuilder().setId("n2").build());
        events.put(new Event(Instant.now(), "node", "create", "n2", Map.of()));

        ClusterSnapshot next = other.awaitNext(first, TIMEOUT);
        while (next.section("events").isEmpty()) {
            next = other.awaitNext(next, TIMEOUT);
        }
        assertThat(next.section("nodes")).containsOnlyKeys("n2");
        // The thread of an earlier test may not have ended yet.
        await().atMost(TIMEOUT).until(() -> countPollerThreads() == 1);

        one.close();
        other.close();

        await().atMost(TIMEOUT).until(() -> countPollerThreads() == 0);
    }
}
