package org.skep.orchestrator.update;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.orchestrator.OrchestratorFixture.replicated;
import static org.skep.orchestrator.OrchestratorFixture.seconds;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.orchestrator.OrchestratorFixture;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.EndpointSpec;
import org.skep.protocol.NetworkAttachmentConfig;
import org.skep.protocol.Placement;
import org.skep.protocol.PortConfig;
import org.skep.protocol.RestartPolicy;
import org.skep.protocol.RestartPolicy.RestartCondition;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceDependency;
import org.skep.protocol.ServiceDependency.Condition;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.UpdateConfig;
import org.skep.protocol.UpdateConfig.FailureAction;
import org.skep.protocol.UpdateConfig.UpdateOrder;
import org.skep.protocol.UpdateStatus;
import org.skep.protocol.UpdateStatus.UpdateState;

class RollingUpdateTest {

    private final OrchestratorFixture swarm = new OrchestratorFixture().start();

    @Test
    void updatesOneSlotAtATimeByDefault() {
        swarm.node("n1");
        swarm.create(replicated("web", 4));
        swarm.image("web", "v2");

        assertThat(swarm.images("web")).containsExactly("v2", "v2", "v2", "v2");
        assertThat(state()).isEqualTo(UpdateState.UPDATING);
        assertThat(swarm.slots(swarm.running("web"))).containsExactly(1L, 2L, 3L, 4L);
        swarm.advance(Duration.ofMillis(4900));
        assertThat(state()).isEqualTo(UpdateState.UPDATING);
        swarm.advance(Duration.ofMillis(200));
        assertThat(state()).isEqualTo(UpdateState.COMPLETED);
        assertThat(swarm.service("web").getUpdateStatus().getMessage()).isEqualTo("update completed");
    }

    @Test
    void honorsParallelismAndDelay() {
        swarm.node("n1");
        swarm.create(replicated("web", 5)
                .setUpdate(UpdateConfig.newBuilder().setParallelism(2).setDelay(seconds(3))));
        swarm.image("web", "v2");
        assertThat(Collections.frequency(swarm.images("web"), "v2")).isEqualTo(2);
        swarm.advance(Duration.ofMillis(2900));
        assertThat(Collections.frequency(swarm.images("web"), "v2")).isEqualTo(2);
        swarm.advance(Duration.ofMillis(200));
        assertThat(Collections.frequency(swarm.images("web"), "v2")).isEqualTo(4);
        swarm.advance(Duration.ofSeconds(3));
        assertThat(Collections.frequency(swarm.images("web"), "v2")).isEqualTo(5);
    }

    @Test
    void keepsOldTasksUntilDependenciesAreMet() {
        swarm.node("n1");
        swarm.create(replicated("db", 1));
        swarm.create(replicated("web", 2)
                .addDependsOn(ServiceDependency.newBuilder().setService("db").setCondition(Condition.HEALTHY)));
        swarm.setOutcome("slow", TaskState.STARTING);
        swarm.image("db", "slow");
        swarm.image("web", "v2");

        assertThat(swarm.images("web")).containsExactly("v1", "v1");
        assertThat(swarm.service("web").getUpdateStatus())
                .returns("update waits until db is healthy", UpdateStatus::getMessage)
                .returns(true, UpdateStatus::getHeldBack);

        swarm.setOutcome("slow", TaskState.RUNNING);
        swarm.advance(Duration.ofSeconds(1));
        assertThat(swarm.images("web")).containsExactly("v2", "v2");
        assertThat(swarm.service("web").getUpdateStatus().getHeldBack()).isFalse();
    }

    @Test
    void stopFirstWaitsForTheOldTaskToStop() {
        swarm.node("n1");
        swarm.create(replicated("web", 1));
        swarm.nodesIgnoreStops();
        swarm.image("web", "v2");
        assertThat(swarm.images("web")).containsExactly("v1");
        assertThat(swarm.active("web")).singleElement().matches(t -> t.getDesiredState() == TaskState.READY);

        swarm.nodesHonourStops();
        assertThat(swarm.images("web")).containsExactly("v2");
    }

    @Test
    void startFirstStopsTheOldTaskOnceTheNewOneRuns() {
        swarm.node("n1");
        swarm.create(replicated("web", 1)
                .setUpdate(UpdateConfig.newBuilder().setParallelism(1).setOrder(UpdateOrder.START_FIRST)));
        swarm.nodesIgnoreStops();
        swarm.image("web", "v2");

        assertThat(swarm.images("web")).containsExactly("v1", "v2");
        assertThat(swarm.active("web"))
                .extracting(t -> t.getSpec().getContainer().getImage())
                .containsExactly("v2");
        swarm.nodesHonourStops();
        assertThat(swarm.images("web")).containsExactly("v2");
    }

    @Test
    void stopsOldTaskFirstWithStaticAddress() {
        swarm.node("n1");
        ServiceSpec.Builder web = replicated("web", 1)
                .setUpdate(UpdateConfig.newBuilder().setParallelism(1).setOrder(UpdateOrder.START_FIRST));
        web.getTaskBuilder()
                .addNetworks(
                        NetworkAttachmentConfig.newBuilder().setTarget("net").addAddresses("10.1.0.7"));
        swarm.create(web);
        swarm.nodesIgnoreStops();
        swarm.image("web", "v2");

        assertThat(swarm.images("web")).containsExactly("v1");
    }

    @Test
    void stopsOldTaskFirstWhenItBlocksScheduling() {
        swarm.node("n1");
        swarm.node("n2");
        swarm.node("n3");
        swarm.onePerNode();
        swarm.create(replicated("web", 2)
                .setUpdate(UpdateConfig.newBuilder().setParallelism(1).setOrder(UpdateOrder.START_FIRST)));
        swarm.image("web", "v2");
        swarm.advance(Duration.ofSeconds(6));
        assertThat(swarm.images("web")).containsExactly("v2", "v2");
        assertThat(swarm.service("web").getUpdateStatus().getMessage()).isEqualTo("update completed");

        swarm.drain("n3");
        swarm.image("web", "v3");
        assertThat(swarm.service("web").getUpdateStatus().getMessage())
                .isEqualTo("update in progress; old tasks stop first where new ones fit on no other node");
        swarm.advance(Duration.ofSeconds(6));
        assertThat(swarm.images("web")).containsExactly("v3", "v3");
    }

    @ParameterizedTest
    @CsvSource({"4, 0, 1", "4, 0.25, 2", "4, 0.5, 3", "4, 1, 4", "10, 0.7, 8"})
    void failuresBeyondTheRatioPauseTheUpdate(int replicas, float ratio, int updated) {
        swarm.node("n1");
        swarm.setOutcome("bad", TaskState.FAILED);
        swarm.create(replicated("web", replicas)
                .setUpdate(UpdateConfig.newBuilder().setParallelism(1).setMaxFailureRatio(ratio)));
        noRestarts();
        swarm.image("web", "bad");
        swarm.advance(Duration.ofSeconds(20));

        long replaced = swarm.tasks("web").stream()
                .filter(task -> task.getSpec().getContainer().getImage().equals("bad"))
                .map(Task::getSlot)
                .distinct()
                .count();
        assertThat(replaced).isEqualTo(updated);
        assertThat(state()).isEqualTo(ratio == 1 ? UpdateState.COMPLETED : UpdateState.PAUSED);
    }

    private void noRestarts() {
        swarm.change(
                "web",
                spec -> spec.setTask(spec.getTask().toBuilder()
                        .setRestart(RestartPolicy.newBuilder().setCondition(RestartCondition.NONE))));
        swarm.advance(Duration.ofSeconds(30));
    }

    @Test
    void staysPausedUntilNextUpdate() {
        swarm.node("n1");
        swarm.setOutcome("bad", TaskState.FAILED);
        swarm.create(replicated("web", 3));
        swarm.image("web", "bad");
        swarm.advance(Duration.ofSeconds(30));
        assertThat(state()).isEqualTo(UpdateState.PAUSED);
        assertThat(swarm.service("web").getUpdateStatus().getMessage())
                .startsWith("update paused due to failure or early termination of task ");
        assertThat(swarm.images("web")).containsExactly("v1", "v1");

        swarm.failOver();
        swarm.advance(Duration.ofSeconds(30));
        assertThat(swarm.images("web")).containsExactly("v1", "v1");

        swarm.image("web", "v3");
        swarm.advance(Duration.ofSeconds(30));
        assertThat(swarm.images("web")).containsExactly("v3", "v3", "v3");
        assertThat(state()).isEqualTo(UpdateState.COMPLETED);
    }

    @Test
    void failureActionContinueUpdatesAllSlots() {
        swarm.node("n1");
        swarm.setOutcome("bad", TaskState.COMPLETE);
        swarm.create(replicated("web", 3)
                .setUpdate(UpdateConfig.newBuilder().setParallelism(1).setFailureAction(FailureAction.CONTINUE)));
        noRestarts();
        swarm.image("web", "bad");
        swarm.advance(Duration.ofSeconds(20));

        assertThat(swarm.images("web")).isEmpty();
        assertThat(state()).isEqualTo(UpdateState.COMPLETED);
    }

    @Test
    void ignoresFailureAfterMonitorPeriod() {
        swarm.node("n1");
        swarm.create(replicated("web", 1)
                .setUpdate(UpdateConfig.newBuilder()
                        .setParallelism(1)
                        .setMonitor(seconds(2))
                        .setDelay(seconds(10))));
        swarm.image("web", "v2");
        swarm.advance(Duration.ofSeconds(3));
        swarm.end(swarm.running("web").get(0), TaskState.FAILED);
        swarm.advance(Duration.ofSeconds(30));

        assertThat(state()).isEqualTo(UpdateState.COMPLETED);
    }

    @Test
    void countsFailureDuringFinalMonitorPeriod() {
        swarm.node("n1");
        swarm.create(replicated("web", 1));
        swarm.image("web", "v2");
        swarm.advance(Duration.ofSeconds(4));
        swarm.end(swarm.running("web").get(0), TaskState.FAILED);

        assertThat(state()).isEqualTo(UpdateState.PAUSED);
    }

    @Test
    void rollsBackFailedUpdateAutomatically() {
        swarm.node("n1");
        swarm.setOutcome("bad", TaskState.FAILED);
        swarm.create(replicated("web", 3)
                .setUpdate(rollback())
                .setRollback(UpdateConfig.newBuilder().setParallelism(1)));
        swarm.image("web", "bad");
        assertThat(state()).isEqualTo(UpdateState.ROLLBACK_STARTED);
        assertThat(swarm.service("web").hasPreviousSpec()).isFalse();
        swarm.advance(Duration.ofSeconds(20));

        assertThat(swarm.images("web")).containsExactly("v1", "v1", "v1");
        assertThat(state()).isEqualTo(UpdateState.ROLLBACK_COMPLETED);
        assertThat(swarm.service("web").getUpdateStatus().getMessage()).isEqualTo("rollback completed");
    }

    @Test
    void rollsBackAutomaticallyAfterScaling() {
        swarm.node("n1");
        swarm.setOutcome("bad", TaskState.STARTING);
        swarm.create(replicated("web", 3).setUpdate(rollback()));
        swarm.image("web", "bad");
        // Scale as the Control API does during an update.
        swarm.store.write(tx -> {
            Service.Builder service = tx.services().get("web").orElseThrow().toBuilder();
            service.getSpecBuilder().getReplicatedBuilder().setReplicas(5);
            service.getPreviousSpecBuilder().getReplicatedBuilder().setReplicas(5);
            tx.update(service.build());
        });
        swarm.settle();
        assertThat(swarm.active("web")).hasSize(5);
        swarm.setOutcome("bad", TaskState.FAILED);
        swarm.advance(Duration.ofSeconds(60));

        assertThat(swarm.images("web")).hasSize(5).containsOnly("v1");
        assertThat(state()).isEqualTo(UpdateState.ROLLBACK_COMPLETED);
    }

    @ParameterizedTest
    @CsvSource({
        "PAUSE, ROLLBACK_PAUSED, rollback paused due to failure or early termination of task ",
        "ROLLBACK, ROLLBACK_PAUSED, rollback paused due to failure or early termination of task ",
        "CONTINUE, ROLLBACK_COMPLETED, rollback completed"
    })
    void doesNotRollBackFailedRollback(FailureAction action, UpdateState end, String message) {
        swarm.node("n1");
        swarm.create(replicated("web", 2)
                .setUpdate(rollback())
                .setRollback(UpdateConfig.newBuilder().setParallelism(1).setFailureAction(action)));
        swarm.setOutcome("bad", TaskState.FAILED);
        swarm.setOutcome("v1", TaskState.FAILED);
        swarm.image("web", "bad");
        swarm.advance(Duration.ofSeconds(60));

        assertThat(state()).isEqualTo(end);
        assertThat(swarm.service("web").getUpdateStatus().getMessage()).startsWith(message);
    }

    @Test
    void manualRollbackConverges() {
        swarm.node("n1");
        swarm.create(replicated("web", 2));
        swarm.image("web", "v2");
        swarm.advance(Duration.ofSeconds(10));
        swarm.store.write(tx -> {
            Service service = tx.services().get("web").orElseThrow();
            tx.update(service.toBuilder()
                    .setSpec(service.getPreviousSpec())
                    .setSpecVersion(service.getMeta().getVersion())
                    .setPreviousSpec(service.getSpec())
                    .setPreviousSpecVersion(service.getSpecVersion())
                    .setUpdateStatus(UpdateStatus.newBuilder().setState(UpdateState.ROLLBACK_STARTED))
                    .build());
        });
        swarm.advance(Duration.ofSeconds(10));

        assertThat(swarm.images("web")).containsExactly("v1", "v1");
        assertThat(state()).isEqualTo(UpdateState.ROLLBACK_COMPLETED);
    }

    private static UpdateConfig rollback() {
        return UpdateConfig.newBuilder()
                .setParallelism(1)
                .setFailureAction(FailureAction.ROLLBACK)
                .build();
    }

    @Test
    void newUpdateSupersedesRunningUpdate() {
        swarm.node("n1");
        swarm.create(replicated("web", 4)
                .setUpdate(UpdateConfig.newBuilder().setParallelism(1).setDelay(seconds(5))));
        swarm.image("web", "v2");
        swarm.image("web", "v3");
        swarm.advance(Duration.ofSeconds(40));

        assertThat(swarm.images("web")).containsExactly("v3", "v3", "v3", "v3");
        assertThat(swarm.tasks("web"))
                .extracting(t -> t.getSpec().getContainer().getImage())
                .filteredOn("v2"::equals)
                .hasSize(1);
    }

    @Test
    void newLeaderFinishesUpdate() {
        swarm.node("n1");
        swarm.create(replicated("web", 4)
                .setUpdate(UpdateConfig.newBuilder().setParallelism(1).setDelay(seconds(5))));
        swarm.image("web", "v2");
        swarm.advance(Duration.ofSeconds(6));
        swarm.failOver();
        swarm.advance(Duration.ofSeconds(40));

        assertThat(swarm.images("web")).containsExactly("v2", "v2", "v2", "v2");
        assertThat(swarm.tasks("web")).hasSize(8);
        assertThat(state()).isEqualTo(UpdateState.COMPLETED);
    }

    @Test
    void scalingDoesNotStartUpdate() {
        swarm.node("n1");
        swarm.create(replicated("web", 2));
        List<Task> before = swarm.tasks("web");
        swarm.scale("web", 4);

        assertThat(swarm.running("web")).hasSize(4).containsAll(before);
        assertThat(swarm.service("web").hasUpdateStatus()).isFalse();
    }

    @Test
    void scalingDoesNotStopAnUpdate() {
        swarm.node("n1");
        swarm.create(replicated("web", 3)
                .setUpdate(UpdateConfig.newBuilder().setParallelism(1).setDelay(seconds(2))));
        swarm.image("web", "v2");
        swarm.scale("web", 5);
        assertThat(swarm.images("web")).hasSize(5).contains("v1");
        swarm.advance(Duration.ofSeconds(20));

        assertThat(swarm.images("web")).hasSize(5).containsOnly("v2");
        assertThat(state()).isEqualTo(UpdateState.COMPLETED);
    }

    @Test
    void serviceOnlyChangeKeepsTasks() {
        swarm.node("n1");
        swarm.create(replicated("web", 1));
        List<Task> before = swarm.tasks("web");
        swarm.change(
                "web",
                spec -> spec.setAnnotations(spec.getAnnotations().toBuilder().putLabels("a", "b")));
        swarm.change(
                "web",
                spec -> spec.setTask(spec.getTask().toBuilder()
                        .setPlacement(Placement.newBuilder().addConstraints("node.hostname==n1"))));
        swarm.change(
                "web",
                spec -> spec.setTask(spec.getTask().toBuilder()
                        .setContainer(spec.getTask().getContainer().toBuilder()
                                .setPullOptions(
                                        ContainerSpec.PullOptions.newBuilder().setRegistryAuth("x")))));
        swarm.advance(Duration.ofSeconds(10));

        assertThat(swarm.tasks("web")).isEqualTo(before);
    }

    @Test
    void taskSpecChangeReplacesTasks() {
        swarm.node("n1");
        swarm.node("n2");
        swarm.create(replicated("web", 1));
        swarm.change("web", spec -> spec.setTask(spec.getTask().toBuilder().setForceUpdate(1)));
        swarm.advance(Duration.ofSeconds(10));
        assertThat(swarm.tasks("web")).hasSize(2);

        swarm.change(
                "web",
                spec -> spec.setEndpoint(EndpointSpec.newBuilder()
                        .addPorts(PortConfig.newBuilder()
                                .setPublishedPort(80)
                                .setPublishMode(PortConfig.PublishMode.HOST))));
        swarm.advance(Duration.ofSeconds(10));
        assertThat(swarm.tasks("web")).hasSize(3);

        String node = swarm.running("web").get(0).getNodeId();
        swarm.change(
                "web",
                spec -> spec.setTask(spec.getTask().toBuilder()
                        .setPlacement(Placement.newBuilder().addConstraints("node.hostname!=" + node))));
        swarm.advance(Duration.ofSeconds(10));
        assertThat(swarm.tasks("web")).hasSize(4);
    }

    @Test
    void removesServiceDuringUpdate() {
        swarm.node("n1");
        swarm.create(replicated("web", 3)
                .setUpdate(UpdateConfig.newBuilder().setParallelism(1).setDelay(seconds(5))));
        swarm.image("web", "v2");
        swarm.remove("web");
        swarm.advance(Duration.ofSeconds(20));

        assertThat(swarm.tasks("web")).isEmpty();
    }

    @Test
    void updatesGlobalServiceNodeByNode() {
        swarm.node("n1");
        swarm.node("n2");
        ServiceSpec.Builder agent = OrchestratorFixture.global("web")
                .setUpdate(UpdateConfig.newBuilder().setParallelism(1).setDelay(seconds(5)));
        swarm.create(agent);
        swarm.image("web", "v2");
        assertThat(swarm.images("web")).containsExactlyInAnyOrder("v1", "v2");
        swarm.advance(Duration.ofSeconds(17));

        assertThat(swarm.images("web")).containsExactly("v2", "v2");
        assertThat(state()).isEqualTo(UpdateState.COMPLETED);
    }

    private UpdateState state() {
        return swarm.service("web").getUpdateStatus().getState();
    }
}
