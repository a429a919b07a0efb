package org.skep.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.SkepException;
import org.skep.api.node.NodeConfig;
import org.skep.control.Control;
import org.skep.control.LocalTasks;
import org.skep.control.testing.FakeLeader;
import org.skep.control.testing.StubControl;
import org.skep.http.Exchange;
import org.skep.protocol.Annotations;
import org.skep.protocol.ManagerStatus;
import org.skep.protocol.Meta;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.ReplicatedService;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.Times;
import org.skep.protocol.control.CapacityUsage;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.Manager;
import org.skep.protocol.control.Managers;

class MetricsHandlerTest {

    private static final Instant NOW = Instant.parse("2026-11-20T12:00:00Z");

    @TempDir
    private Path state;

    private final ApiLatencyMetrics latencies = new ApiLatencyMetrics();

    /** Returns a stub that implements only the given methods. */
    private static <T> T stub(Class<T> type, Map<String, Object> results) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (self, method, arguments) -> results.get(method.getName())));
    }

    private static Meta createdSecondsAgo(long seconds) {
        return Meta.newBuilder()
                .setCreatedAt(Times.timestamp(NOW.minusSeconds(seconds)))
                .build();
    }

    private static Task task(int slot, String node, TaskState state) {
        return Task.newBuilder()
                .setId("t" + slot)
                .setMeta(createdSecondsAgo(90))
                .setServiceId("s1")
                .setSlot(slot)
                .setNodeId(node)
                .setDesiredState(TaskState.RUNNING)
                .setStatus(TaskStatus.newBuilder().setState(state).setTimestamp(Times.timestamp(NOW)))
                .build();
    }

    private static Control manager(String leader) {
        Managers managers = Managers.newBuilder()
                .setAnsweredBy(leader.isEmpty() ? "n1" : leader)
                .setLeader(leader)
                .setTerm(7)
                .setCommitIndex(1234)
                .setAppliedIndex(1233)
                .addAllManagers(List.of(
                        Manager.newBuilder()
                                .setNodeId("n1")
                                .setHostname("alpha")
                                .setAddress("10.0.0.1:2377")
                                .setVoter(true)
                                .setLeader(true)
                                .setReachable(true)
                                .build(),
                        Manager.newBuilder()
                                .setNodeId("n2")
                                .setHostname("beta")
                                .setAddress("10.0.0.2:2377")
                                .setVoter(true)
                                .setLag(-1)
                                .build()))
                .setCapacity(CapacityUsage.newBuilder()
                        .setUsedBytes(1000)
                        .setLimitBytes(4000)
                        .putManagerBytes("beta", 4000)
                        .putManagerBytes("alpha", 9000)
                        .build())
                .build();
        Node alpha = Node.newBuilder()
                .setId("n1")
                .setManagerStatus(ManagerStatus.getDefaultInstance())
                .setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.READY))
                .build();
        Service web = Service.newBuilder()
                .setId("s1")
                .setMeta(createdSecondsAgo(90))
                .setSpec(ServiceSpec.newBuilder()
                        .setAnnotations(Annotations.newBuilder()
                                .setName("we\"b\\")
                                .putLabels("com.docker.stack.namespace", "shop\nx"))
                        .setReplicated(ReplicatedService.newBuilder().setReplicas(2)))
                .build();
        List<Task> tasks = List.of(task(1, "n1", TaskState.RUNNING), task(2, "", TaskState.PENDING));
        return new StubControl(new FakeLeader()
                .on(ControlGrpc.getGetManagersMethod(), request -> managers)
                .nodes(() -> List.of(alpha))
                .services(() -> List.of(web))) {
            @Override
            public LocalTasks localTasks() {
                return stub(LocalTasks.class, Map.of("all", tasks, "ofService", tasks));
            }
        };
    }

    private String render(Control control) {
        NodeConfig config = new NodeConfig(
                "0.1.0", state, "alpha", null, null, Optional.empty(), Map.of(), NodeConfig.LogLevel.INFO);
        return new MetricsHandler(
                        config, control, () -> "n1", latencies, new PluginMetrics(), Clock.fixed(NOW, ZoneOffset.UTC))
                .render();
    }

    private void recordRequest(String method, String path, int millis) {
        latencies.answered(
                stub(Exchange.class, Map.of("method", method, "path", path)), 200, Duration.ofMillis(millis));
    }

    @Test
    void reportsAllMetrics() throws IOException {
        Files.createDirectory(state.resolve("raft"));
        Files.writeString(state.resolve("raft").resolve("log"), "12345");
        recordRequest("GET", "/v1.41/services", 3);
        recordRequest("GET", "/services/web", 20_000);
        recordRequest("BREW", "/coffee/with%0Amilk", 1);

        try (InputStream expected = getClass().getResourceAsStream("metrics.txt")) {
            assertThat(render(manager("n1"))).isEqualTo(new String(expected.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    @Test
    void followerDoesNotReportItselfAsLeader() {
        assertThat(render(manager("n2"))).contains("\nskep_raft_leader 0\n");
    }

    @Test
    void omitsClusterMetricsWithoutLeader() {
        assertThat(render(manager("")))
                .contains("skep_raft_leader 0\n", "skep_raft_term 7\n")
                .doesNotContain("skep_tasks");
    }

    @Test
    void workerReportsOnlyLocalMetrics() {
        Control worker = new StubControl(new FakeLeader().on(ControlGrpc.getGetManagersMethod(), request -> {
            throw SkepException.state("NOT_A_MANAGER", "no manager", "");
        }));

        assertThat(render(worker)).contains("skep_info{").endsWith("# EOF\n").doesNotContain("skep_raft");
    }
}
