package org.skep.orchestrator.replicated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.orchestrator.OrchestratorFixture;
import org.skep.orchestrator.update.PendingChecks;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.ReplicatedService;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceDependency;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.UpdateChecks;
import org.skep.protocol.UpdateConfig;
import org.skep.protocol.UpdateConfig.UpdateOrder;
import org.skep.protocol.UpdateStatus;
import org.skep.rules.CheckedUpdates;
import org.skep.rules.volume.DrainRules;
import org.skep.store.loop.Loop;
import org.skep.store.loop.Timers;

class DrainTest {

    private final OrchestratorFixture swarm = new OrchestratorFixture().start();

    private void createAndDrain(int replicas, UpdateOrder order, int parallelism, TaskState outcome) {
        create(replicas, order, parallelism);
        swarm.setOutcome("v1", outcome);
        swarm.drain("n1");
    }

    private void create(int replicas, UpdateOrder order, int parallelism) {
        swarm.node("n1");
        swarm.create(OrchestratorFixture.replicated("web", replicas)
                .setUpdate(UpdateConfig.newBuilder().setOrder(order).setParallelism(parallelism)));
        swarm.node("n2");
        swarm.advance(Duration.ofSeconds(10));
    }

    private List<String> runningOn() {
        return swarm.running("web").stream().map(Task::getNodeId).sorted().toList();
    }

    private Stream<String> errors() {
        return new DrainRules(swarm.store.view())
                .blockedTasks("n1").stream().map(task -> task.getDrainFailure().getError());
    }

    private void letTasksRun() {
        swarm.setOutcome("v1", TaskState.RUNNING);
        swarm.advance(Duration.ofSeconds(90));
    }

    @Test
    void startFirstKeepsEachTaskUntilItsReplacementHasRun() {
        createAndDrain(3, UpdateOrder.START_FIRST, 2, TaskState.STARTING);
        swarm.advance(Duration.ofSeconds(40));
        swarm.failOver();
        assertThat(runningOn()).containsExactly("n1", "n1", "n1");
        assertThat(swarm.active("web")).hasSize(5);

        swarm.setOutcome("v1", TaskState.RUNNING);
        swarm.advance(Duration.ofSeconds(4));
        assertThat(runningOn()).containsExactly("n1", "n1", "n1", "n2", "n2");

        swarm.advance(Duration.ofSeconds(8));
        assertThat(runningOn()).containsExactly("n2", "n2", "n2");
        assertThat(swarm.slots(swarm.active("web"))).containsExactly(1L, 2L, 3L);
    }

    @Test
    void stopFirstStopsNoMoreTasksThanTheParallelism() {
        createAndDrain(3, UpdateOrder.STOP_FIRST, 1, TaskState.STARTING);
        swarm.advance(Duration.ofSeconds(40));
        swarm.failOver();
        assertThat(runningOn()).containsExactly("n1", "n1");

        letTasksRun();
        assertThat(runningOn()).containsExactly("n2", "n2", "n2");
    }

    @ParameterizedTest
    @CsvSource({"START_FIRST, 3", "STOP_FIRST, 2"})
    void failedReplacementBlocksTheDrainUntilItWorks(UpdateOrder order, int kept) {
        swarm.limitHistory(0);
        createAndDrain(3, order, 1, TaskState.FAILED);
        swarm.advance(Duration.ofSeconds(20));
        assertThat(runningOn()).hasSize(kept).containsOnly("n1");
        assertThat(errors()).isNotEmpty().allMatch(error -> error.contains("failed"));

        letTasksRun();
        assertThat(runningOn()).containsExactly("n2", "n2", "n2");
        assertThat(errors()).isEmpty();
    }

    @Test
    void replacementThatExitsSoonAfterItsStartReplacesNothing() {
        createAndDrain(1, UpdateOrder.START_FIRST, 1, TaskState.RUNNING);
        swarm.advance(Duration.ofSeconds(2));
        swarm.end(swarm.running("web").get(1), TaskState.FAILED);
        swarm.advance(Duration.ofSeconds(30));

        assertThat(runningOn()).containsExactly("n1");
        assertThat(errors()).containsExactly("the replacement failed: task: non-zero exit (1)");
    }

    @ParameterizedTest
    @CsvSource({"START_FIRST", "STOP_FIRST"})
    void forcedDrainStopsAllTasksAtOnce(UpdateOrder order) {
        createAndDrain(3, order, 1, TaskState.STARTING);
        swarm.changeNode("n1", node -> node.setSpec(node.getSpec().toBuilder().setForceDrain(true)));

        assertThat(runningOn()).isEmpty();
        assertThat(swarm.slots(swarm.active("web"))).containsExactly(1L, 2L, 3L);
    }

    @ParameterizedTest
    @CsvSource({"START_FIRST", "STOP_FIRST"})
    void tasksThatFitNowhereStopOnceAllNodesHaveConnected(UpdateOrder order) {
        create(3, order, 1);
        setState("n2", NodeStatus.State.UNKNOWN);
        swarm.drain("n1");
        holdPendingTask(false);
        swarm.advance(Duration.ofSeconds(10));
        assertThat(runningOn()).hasSizeGreaterThanOrEqualTo(2);

        swarm.down("n2");
        swarm.advance(Duration.ofSeconds(2));
        assertThat(runningOn()).isEmpty();
        assertThat(swarm.slots(swarm.active("web"))).containsExactly(1L, 2L, 3L);
    }

    private void setState(String id, NodeStatus.State state) {
        swarm.changeNode(id, node -> node.setStatus(NodeStatus.newBuilder().setState(state)));
    }

    @Test
    void replacementThatWaitsForADependencyStopsNothing() {
        create(3, UpdateOrder.START_FIRST, 1);
        swarm.limitSchedulableSlots(0);
        swarm.drain("n1");
        holdPendingTask(true);
        swarm.advance(Duration.ofMinutes(2));
        assertThat(runningOn()).containsExactly("n1", "n1", "n1");
    }

    @Test
    void stopFirstWaitsForTheDependenciesOfTheReplacement() {
        create(1, UpdateOrder.STOP_FIRST, 1);
        swarm.setOutcome("db", TaskState.FAILED);
        swarm.create(OrchestratorFixture.spec("db", "db")
                .setReplicated(ReplicatedService.newBuilder().setReplicas(1)));
        swarm.store.write(tx -> {
            Service.Builder web = swarm.service("web").toBuilder();
            web.getSpecBuilder()
                    .addDependsOnBuilder()
                    .setService("db")
                    .setCondition(ServiceDependency.Condition.HEALTHY);
            tx.update(web.build());
        });
        swarm.drain("n1");
        swarm.advance(Duration.ofSeconds(10));
        assertThat(runningOn()).containsExactly("n1");
        assertThat(errors()).containsExactly("the replacement waits until db is healthy");

        swarm.setOutcome("db", TaskState.RUNNING);
        letTasksRun();
        assertThat(runningOn()).containsExactly("n2");
    }

    @Test
    void taskKeepsRunningWhileItsReplacementStartsEvenIfOtherTasksFitNowhere() {
        create(2, UpdateOrder.START_FIRST, 2);
        swarm.setOutcome("v1", TaskState.STARTING);
        swarm.limitSchedulableSlots(1);
        swarm.drain("n1");
        holdPendingTask(false);
        swarm.advance(Duration.ofSeconds(3));

        assertThat(swarm.slots(swarm.running("web"))).containsExactly(1L);
    }

    @Test
    void updateThatFitsNowhereBlocksTheDrain() {
        create(2, UpdateOrder.START_FIRST, 1);
        swarm.limitSchedulableSlots(0);
        swarm.image("web", "v2");
        holdPendingTask(false);
        swarm.drain("n1");
        swarm.advance(Duration.ofSeconds(10));

        assertThat(runningOn()).containsExactly("n1", "n1");
        assertThat(errors()).hasSize(2).containsOnly("task web.1 is pending: pending");
    }

    @Test
    void tasksThatWaitBehindAFailedMoveNameIt() {
        createAndDrain(2, UpdateOrder.START_FIRST, 1, TaskState.FAILED);
        swarm.advance(Duration.ofSeconds(3));

        assertThat(errors()).hasSize(2).contains("the move of task web.1 has failed");
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void taskStopsIfItsGlobalDependencyRunsNowhereElse(boolean singleNode) {
        create(1, UpdateOrder.STOP_FIRST, 1);
        ServiceSpec.Builder agent = OrchestratorFixture.global("agent");
        agent.getTaskBuilder().getPlacementBuilder().addConstraints("node.id==n1");
        swarm.create(agent);
        swarm.store.write(tx -> {
            Service.Builder web = swarm.service("web").toBuilder();
            web.getSpecBuilder().addDependsOnBuilder().setService("agent");
            tx.update(web.build());
        });
        if (singleNode) {
            swarm.down("n2");
        }
        swarm.limitSchedulableSlots(0);
        swarm.stopLeader();
        swarm.drain("n1");
        swarm.store.write(tx -> tx.update(swarm.running("agent").get(0).toBuilder()
                .setDesiredState(TaskState.SHUTDOWN)
                .build()));
        swarm.start();
        swarm.advance(Duration.ofSeconds(5));

        assertThat(runningOn()).isEmpty();
    }

    @Test
    void replacementThatNeverStartsBlocksTheDrain() {
        swarm.node("n1");
        swarm.create(OrchestratorFixture.replicated("web", 2)
                .setUpdate(UpdateConfig.newBuilder().setParallelism(1).setMaxWait(OrchestratorFixture.seconds(20))));
        swarm.node("n2");
        swarm.setOutcome("v1", TaskState.PREPARING);
        swarm.drain("n1");
        swarm.advance(Duration.ofSeconds(22));

        assertThat(errors()).singleElement().asString().startsWith("task web.1 did not start in time");
    }

    @Test
    void pullThatNeverEndsBlocksTheDrain() {
        create(1, UpdateOrder.STOP_FIRST, 1);
        swarm.pulls.manual = true;
        swarm.drain("n1");
        swarm.advance(Duration.ofMinutes(11));

        assertThat(runningOn()).containsExactly("n1");
        assertThat(errors()).singleElement().asString().contains("has not ended after 10m");
    }

    @Test
    void blockedDrainSetsNoTimer() throws Exception {
        createAndDrain(2, UpdateOrder.STOP_FIRST, 1, TaskState.PREPARING);
        swarm.advance(Duration.ofHours(1));
        assertThat(runningOn()).containsExactly("n1");
        List<Duration> delays = new ArrayList<>();
        Loop loop = swarm.loops.open("drain");
        DrainReconciler reconciler = new DrainReconciler(swarm.store, new PendingChecks(swarm.pulls));
        reconciler.attach(new Timers() {
            @Override
            public Instant now() {
                return loop.now();
            }

            @Override
            public Loop.Timer after(Duration delay, Step step) {
                delays.add(delay);
                return loop.after(delay, () -> assertThatCode(step::run).doesNotThrowAnyException());
            }
        });
        reconciler.resync(swarm.store.view());
        swarm.advance(Duration.ofSeconds(10));
        delays.clear();

        swarm.advance(Duration.ofMinutes(5));

        assertThat(delays).isEmpty();
    }

    @Test
    void canaryDoesNotStandInForTheOldTaskOfItsSlot() {
        create(3, UpdateOrder.STOP_FIRST, 1);
        swarm.changeNode(
                "n1", node -> node.setSpec(node.getSpec().toBuilder().setAvailability(NodeSpec.Availability.PAUSE)));
        swarm.store.write(tx -> {
            Service before = swarm.service("web");
            Service.Builder next = before.toBuilder()
                    .setPreviousSpec(before.getSpec())
                    .setPreviousSpecVersion(before.getSpecVersion());
            next.getSpecVersionBuilder().setIndex(1000);
            next.getSpecBuilder().getAnnotationsBuilder().putLabels(CheckedUpdates.CANARY_LABEL, "3");
            next.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage("v2");
            next.getUpdateStatusBuilder()
                    .setState(UpdateStatus.UpdateState.UPDATING)
                    .getChecksBuilder()
                    .setStage(UpdateChecks.Stage.CANARIES_STARTING);
            tx.update(next.build());
        });
        swarm.advance(Duration.ofSeconds(10));
        swarm.setOutcome("v1", TaskState.STARTING);
        swarm.drain("n1");
        swarm.advance(Duration.ofSeconds(30));
        assertThat(swarm.images("web")).containsExactlyInAnyOrder("v1", "v1", "v2", "v2", "v2");

        letTasksRun();
        assertThat(swarm.images("web")).containsExactlyInAnyOrder("v1", "v1", "v1", "v2", "v2", "v2");
        assertThat(runningOn()).containsOnly("n2");
    }

    private void holdPendingTask(boolean forDependency) {
        Task.Builder pending = swarm.active("web").stream()
                .filter(task -> task.getNodeId().isEmpty())
                .findFirst()
                .orElseThrow()
                .toBuilder();
        pending.getStatusBuilder().setState(TaskState.PENDING).setErr("pending").setHeldBack(forDependency);
        swarm.store.write(tx -> tx.update(pending.build()));
    }

    @Test
    void activatingTheNodeEndsTheMove() {
        createAndDrain(2, UpdateOrder.START_FIRST, 1, TaskState.STARTING);
        List<String> ids = swarm.running("web").stream().map(Task::getId).toList();
        swarm.changeNode(
                "n1", node -> node.setSpec(node.getSpec().toBuilder().setAvailability(NodeSpec.Availability.ACTIVE)));
        letTasksRun();

        assertThat(swarm.active("web")).extracting(Task::getId).isEqualTo(ids);
        assertThat(swarm.tasks("web")).noneMatch(Task::hasRelocation);
    }

    @ParameterizedTest
    @CsvSource({"START_FIRST", "STOP_FIRST"})
    void updateDuringADrainLeavesOneNewTaskInEachSlot(UpdateOrder order) {
        createAndDrain(3, order, 1, TaskState.STARTING);
        swarm.image("web", "v2");
        letTasksRun();

        assertThat(runningOn()).containsExactly("n2", "n2", "n2");
        assertThat(swarm.images("web")).containsOnly("v2");
        assertThat(swarm.service("web").getUpdateStatus().getState()).isEqualTo(UpdateStatus.UpdateState.COMPLETED);
    }

    @Test
    void drainDuringAPausedUpdateKeepsTheOldRevision() {
        create(2, UpdateOrder.START_FIRST, 1);
        swarm.setOutcome("v2", TaskState.FAILED);
        swarm.image("web", "v2");
        swarm.advance(Duration.ofSeconds(10));
        assertThat(swarm.service("web").getUpdateStatus().getState()).isEqualTo(UpdateStatus.UpdateState.PAUSED);

        swarm.drain("n1");
        swarm.advance(Duration.ofSeconds(30));
        assertThat(runningOn()).containsExactly("n2", "n2");
        assertThat(swarm.images("web")).containsOnly("v1");
    }
}
