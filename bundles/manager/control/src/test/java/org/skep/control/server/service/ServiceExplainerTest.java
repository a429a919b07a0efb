package org.skep.control.server.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.control.server.ManagerFixture.spec;
import static org.skep.control.server.ManagerFixture.task;
import static org.skep.control.testing.Users.ANN;

import com.google.protobuf.Timestamp;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.control.server.ManagerDriverRegistry;
import org.skep.control.server.ManagerFixture;
import org.skep.protocol.Annotations;
import org.skep.protocol.CrashLoop;
import org.skep.protocol.GlobalService;
import org.skep.protocol.Mount;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.PlacementPreference;
import org.skep.protocol.PortConfig;
import org.skep.protocol.ReplicatedJob;
import org.skep.protocol.RestartPolicy;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.SpreadOver;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.UpdateStatus;
import org.skep.protocol.Volume;
import org.skep.protocol.control.Explanation;
import org.skep.rules.volume.RecoveryAdvice;

class ServiceExplainerTest {

    private static final Instant NOW = Instant.parse("2026-11-20T12:00:03Z");

    private final ManagerFixture manager = ManagerFixture.leading();
    private final ServiceOperations services = new ServiceOperations(
            manager.access,
            new PlacementStrategyRegistry(),
            new ManagerDriverRegistry(),
            Clock.fixed(NOW, ZoneOffset.UTC));
    private final String web = services.create(spec("web"), ANN).getId();

    @BeforeEach
    void node() {
        manager.givenNode(ManagerFixture.NODE_ID, "alpha");
    }

    private Task.Builder webTask(String id, TaskState state, String error) {
        return task(id, web, "web", 1, state)
                .setNodeId(ManagerFixture.NODE_ID)
                .setStatus(TaskStatus.newBuilder()
                        .setState(state)
                        .setErr(error)
                        .setTimestamp(Timestamp.newBuilder().setSeconds(NOW.getEpochSecond() - 3)));
    }

    private Explanation only(String service) {
        List<Explanation> all = services.explain(service);
        assertThat(all).hasSize(1);
        return all.get(0);
    }

    @Test
    void advisesRestoreOfLostVolumeOnce() {
        Volume.Builder volume = Volume.newBuilder().setId("data");
        volume.getSpecBuilder().getAnnotationsBuilder().setName("data");
        volume.addLocationsBuilder().setNodeId("removed");
        volume.getBackupBuilder().getLastBackupBuilder().getFinishedAtBuilder().setSeconds(1);
        manager.store.write(tx -> tx.create(volume.build()));
        Task.Builder task = webTask("t1", TaskState.PENDING, new RecoveryAdvice(volume.build()).all())
                .clearNodeId();
        task.getSpecBuilder()
                .getContainerBuilder()
                .addMountsBuilder()
                .setType(Mount.Type.VOLUME)
                .setSource("data")
                .setTarget("/data");
        manager.givenTask(task);

        assertThat(only("web").getReasonsList().toString()).containsOnlyOnce("volume restore data");
    }

    @Test
    void explainsRunningTask() {
        manager.givenTask(webTask("t1", TaskState.RUNNING, ""));

        Explanation explanation = services.explain("web").get(0);

        assertThat(explanation.getTask()).isEqualTo("t1");
        assertThat(explanation.getSubject()).isEqualTo("web.1");
        assertThat(explanation.getReasonsList())
                .first()
                .asString()
                .isEqualTo("running on node alpha since 2026-11-20T12:00:00Z");
        assertThat(explanation.getReasonsList().get(1))
                .isEqualTo("placed by spreading over nodes that are ready, active (1 of 1 now)");
    }

    @Test
    void explainsEndpointsOfRunningService() {
        manager.givenTask(webTask("t1", TaskState.RUNNING, ""));
        assertThat(taskAccess())
                .containsExactly(
                        "publishes no port, so clients outside the swarm need a route",
                        "is not attached to a network that other services can use");

        PortConfig port = PortConfig.newBuilder().setPublishedPort(80).build();
        manager.store.write(tx -> {
            tx.create(Network.newBuilder()
                    .setId("f")
                    .setSpansSwarm(true)
                    .setSpec(NetworkSpec.newBuilder()
                            .setAnnotations(Annotations.newBuilder().setName("front")))
                    .build());
            var service = tx.services().get(web).orElseThrow().toBuilder();
            service.getSpecBuilder().getTaskBuilder().addNetworksBuilder().setTarget("f");
            service.getEndpointBuilder().addPorts(port);
            tx.update(service.build());
            var node = tx.nodes().get(ManagerFixture.NODE_ID).orElseThrow().toBuilder();
            node.getDescriptionBuilder().getNetworkingBuilder().addPortsTaken(port);
            tx.update(node.build());
        });
        assertThat(taskAccess())
                .containsExactly(
                        "publishes port 80/tcp on every node",
                        "port 80/tcp is in use by another program on node alpha",
                        "no other service is on network front");

        ServiceSpec.Builder client = spec("client").toBuilder();
        client.getTaskBuilder().addNetworksBuilder().setTarget("f");
        services.create(client.build(), ANN);
        assertThat(taskAccess()).contains("services on network front reach it as web");
    }

    private List<String> taskAccess() {
        return services.explain("web").get(1).getReasonsList();
    }

    @Test
    void showsSchedulerErrorOfPendingTask() {
        manager.givenTask(
                webTask("t1", TaskState.PENDING, "no suitable node (scheduling constraints not satisfied on 1 node)")
                        .clearNodeId());

        assertThat(only("web").getReasonsList())
                .containsExactly(
                        "cannot be scheduled: no suitable node (scheduling constraints not satisfied on 1 node)");
    }

    @Test
    void aPendingTaskNamesTheNodesThatAreNotAvailable() {
        var drained = manager.givenNode("n2", "beta").toBuilder();
        drained.getSpecBuilder().setAvailability(NodeSpec.Availability.DRAIN);
        manager.store.write(tx -> tx.update(drained.build()));
        String error = "no suitable node (1 node not available for new tasks)";
        Task.Builder pending = webTask("t1", TaskState.PENDING, error).clearNodeId();
        pending.getStatusBuilder().setReason(TaskStatus.Reason.NODES_UNAVAILABLE);
        manager.givenTask(pending);

        List<String> reasons = only("web").getReasonsList();

        assertThat(reasons).containsExactly("cannot be scheduled: " + error, "not available: beta is drained");
    }

    @Test
    void showsErrorAndNextStartOfFailingTask() {
        manager.givenTask(
                webTask("t1", TaskState.FAILED, "task: non-zero exit (1)").setDesiredState(TaskState.SHUTDOWN));
        manager.givenTask(webTask("t2", TaskState.READY, "")
                .setDesiredState(TaskState.READY)
                .setCrashLoop(CrashLoop.newBuilder()
                        .setFailures(1)
                        .setNextTry(Timestamp.newBuilder().setSeconds(NOW.getEpochSecond() + 2))));

        assertThat(only("web").getReasonsList())
                .anyMatch(line -> line.equals("ready on node alpha: next start at 2026-11-20T12:00:05Z"))
                .anyMatch(line -> line.contains("the previous task failed") && line.contains("non-zero exit (1)"));
    }

    @Test
    void explainsWhyTaskIsNotRestarted() {
        Task.Builder ended = webTask("t1", TaskState.COMPLETE, "").setDesiredState(TaskState.SHUTDOWN);
        ended.getSpecBuilder().setRestart(RestartPolicy.newBuilder().setCondition(RestartPolicy.RestartCondition.NONE));
        manager.givenTask(ended);

        assertThat(only("web").getReasonsList())
                .containsExactly(
                        "complete on node alpha at 2026-11-20T12:00:00Z",
                        "not restarted: the restart condition is none");
    }

    @Test
    void missingReplicasAndNoReplicasAreExplained() {
        assertThat(only("web").getReasonsList()).containsExactly("1 of 1 replicas have no task yet");
        ServiceSpec.Builder none = spec("none").toBuilder();
        none.getReplicatedBuilder().setReplicas(0);
        services.create(none.build(), ANN);
        assertThat(only("none").getReasonsList()).containsExactly("the service has 0 replicas");
    }

    @Test
    void explainsPausedUpdate() {
        manager.givenTask(webTask("t1", TaskState.RUNNING, ""));
        manager.store.write(tx -> tx.update(tx.services().get(web).orElseThrow().toBuilder()
                .setUpdateStatus(UpdateStatus.newBuilder()
                        .setState(UpdateStatus.UpdateState.PAUSED)
                        .setMessage("task t1 failed"))
                .build()));

        assertThat(services.explain("web").get(1).getReasonsList()).containsExactly("task t1 failed");
    }

    @Test
    void aGlobalServiceExplainsNodesWithoutATask() {
        ServiceSpec.Builder global = spec("agent").toBuilder().setGlobal(GlobalService.getDefaultInstance());
        global.getTaskBuilder().getPlacementBuilder().addConstraints("node.labels.zone==east");
        services.create(global.build(), ANN);

        assertThat(only("agent").getReasonsList())
                .containsExactly("no task on node alpha: does not meet node.labels.zone==east");

        manager.store.write(tx -> {
            var node = tx.nodes().get(ManagerFixture.NODE_ID).orElseThrow().toBuilder();
            node.getSpecBuilder().setAvailability(NodeSpec.Availability.DRAIN);
            node.getSpecBuilder().getAnnotationsBuilder().putLabels("zone", "East");
            tx.update(node.build());
        });
        assertThat(only("agent").getReasonsList()).containsExactly("no task on node alpha: its availability is drain");
    }

    @Test
    void showsNextStartOfCrashLoop() {
        manager.givenTask(webTask("t1", TaskState.READY, "")
                .setDesiredState(TaskState.READY)
                .setCrashLoop(CrashLoop.newBuilder()
                        .setFailures(4)
                        .setNextTry(Timestamp.newBuilder().setSeconds(NOW.getEpochSecond() + 40))));

        assertThat(only("web").getReasonsList())
                .contains("ready on node alpha: crash loop, 4 consecutive tasks failed;"
                        + " next start at 2026-11-20T12:00:43Z, or at once with \"service update --force\"");
    }

    @Test
    void namesPlacementStrategy() {
        ServiceSpec.Builder packed = spec("packed").toBuilder();
        packed.getTaskBuilder()
                .getPlacementBuilder()
                .addPreferences(PlacementPreference.newBuilder()
                        .setSpread(SpreadOver.newBuilder().setSpreadDescriptor("node.labels.zone")));
        String id = services.create(packed.build(), ANN).getId();
        manager.givenTask(task("p1", id, "packed", 1, TaskState.RUNNING).setNodeId(ManagerFixture.NODE_ID));

        assertThat(services.explain("packed").get(0).getReasonsList())
                .anyMatch(reason ->
                        reason.startsWith("placed by spreading over node.labels.zone, then over nodes that are ready"));
    }

    @Test
    void showsJobProgress() {
        ServiceSpec.Builder spec = spec("job").toBuilder()
                .setReplicatedJob(ReplicatedJob.newBuilder().setMaxConcurrent(1).setTotalCompletions(3));
        String id = services.create(spec.build(), ANN).getId();
        manager.givenTask(task("j1", id, "job", 1, TaskState.COMPLETE)
                .setNodeId(ManagerFixture.NODE_ID)
                .setDesiredState(TaskState.COMPLETE));

        List<Explanation> all = services.explain("job");

        assertThat(all.get(0).getReasonsList()).hasSize(1);
        assertThat(all.get(0).getReasonsList().get(0)).startsWith("complete on node alpha");
        assertThat(all.get(1).getReasonsList())
                .containsExactly("1 of 3 tasks have completed; 2 are waiting, because at most 1 run at a time");
    }
}
