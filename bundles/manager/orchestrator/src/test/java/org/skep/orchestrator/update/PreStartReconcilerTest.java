package org.skep.orchestrator.update;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.orchestrator.OrchestratorFixture;
import org.skep.orchestrator.plan.TaskStates;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Times;
import org.skep.protocol.UpdateConfig.FailureAction;
import org.skep.protocol.UpdateStatus.UpdateState;
import org.skep.rules.UpdateHolds;

/** The fixture's nodes keep a step running until the test ends the step. */
class PreStartReconcilerTest {

    private final OrchestratorFixture swarm = new OrchestratorFixture().start();

    @BeforeEach
    void addNodes() {
        swarm.node("n1");
        swarm.node("n2");
    }

    private static ServiceSpec.Builder withSteps(ServiceSpec.Builder spec, String... commands) {
        for (String command : commands) {
            spec.getTaskBuilder().addPreStartBuilder().addCommand(command);
        }
        return spec;
    }

    /** Creates the service as the Control API does. */
    private void create(ServiceSpec.Builder spec) {
        Service.Builder service = Service.newBuilder().setId("web").setSpec(spec);
        service.getSpecVersionBuilder().setIndex(1);
        PreStartSteps.begin(service);
        swarm.store.write(tx -> tx.create(service.build()));
        swarm.settle();
    }

    /** Creates two replicas of {@code v1}, whose only step has completed. */
    private void createRunning(FailureAction action) {
        ServiceSpec.Builder spec = withSteps(OrchestratorFixture.replicated("web", 2), "migrate");
        spec.getUpdateBuilder().setFailureAction(action);
        create(spec);
        swarm.end(runningStep(), TaskState.COMPLETE);
    }

    /** Changes the image as the Control API does. */
    private void deploy(String image) {
        Service before = swarm.service("web");
        Service.Builder service = before.toBuilder().setPreviousSpec(before.getSpec());
        service.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage(image);
        service.getSpecVersionBuilder().setIndex(before.getSpecVersion().getIndex() + 1000);
        service.clearUpdateStatus().getUpdateStatusBuilder().setState(UpdateState.UPDATING);
        service.getUpdateStatusBuilder().setStartedAt(Times.timestamp(swarm.loops.now()));
        PreStartSteps.begin(service);
        update(service);
    }

    private void scale(int replicas) {
        Service.Builder service = swarm.service("web").toBuilder();
        service.getSpecBuilder().getReplicatedBuilder().setReplicas(replicas);
        update(service);
    }

    private void update(Service.Builder service) {
        swarm.store.write(tx -> tx.update(service.build()));
        swarm.settle();
    }

    private List<Task> steps() {
        return List.copyOf(swarm.store.view().tasks().preStartOf("web"));
    }

    private List<Task> runningSteps() {
        return steps().stream().filter(TaskStates::isRunning).toList();
    }

    private Task runningStep() {
        assertThat(runningSteps()).hasSize(1);
        return runningSteps().get(0);
    }

    private UpdateState updateState() {
        return swarm.service("web").getUpdateStatus().getState();
    }

    @Test
    void runsStepsInOrderBeforeFirstTask() {
        create(withSteps(OrchestratorFixture.replicated("web", 2), "migrate", "seed"));

        for (String command : List.of("migrate", "seed")) {
            assertThat(swarm.tasks("web")).isEmpty();
            assertThat(runningStep().getSpec().getContainer().getArgsList()).containsExactly(command);
            swarm.end(runningStep(), TaskState.COMPLETE);
        }

        assertThat(swarm.images("web")).containsExactly("v1", "v1");
        assertThat(steps()).hasSize(2).noneMatch(TaskStates::isActive);
    }

    @Test
    void runsOnceForGlobalService() {
        create(withSteps(OrchestratorFixture.global("web"), "migrate"));
        assertThat(swarm.tasks("web")).isEmpty();

        swarm.end(runningStep(), TaskState.COMPLETE);

        assertThat(swarm.images("web")).containsExactly("v1", "v1");
        assertThat(steps()).hasSize(1);
    }

    @Test
    void updateReplacesNoTaskUntilStepHasCompleted() {
        createRunning(FailureAction.PAUSE);
        List<Task> old = swarm.tasks("web");

        deploy("v2");
        swarm.advance(Duration.ofSeconds(10));
        assertThat(swarm.tasks("web")).isEqualTo(old);
        assertThat(runningStep().getSpec().getContainer().getImage()).isEqualTo("v2");

        swarm.end(runningStep(), TaskState.COMPLETE);
        swarm.advance(Duration.ofSeconds(10));
        assertThat(swarm.images("web")).containsExactly("v2", "v2");
        assertThat(updateState()).isEqualTo(UpdateState.COMPLETED);
        assertThat(steps()).hasSize(1);
    }

    @Test
    void failedStepPausesUpdateAndOldVersionIsStillRestarted() {
        createRunning(FailureAction.CONTINUE);
        deploy("v2");
        Task step = runningStep();

        swarm.end(step, TaskState.FAILED);
        assertThat(updateState()).isEqualTo(UpdateState.PAUSED);
        assertThat(swarm.service("web").getUpdateStatus().getMessage())
                .contains("pre-start step 1 failed", step.getId(), "non-zero exit");

        Task crashed = swarm.running("web").get(0);
        swarm.end(crashed, TaskState.FAILED);
        swarm.advance(Duration.ofSeconds(5));
        assertThat(swarm.images("web")).containsExactly("v1", "v1");
        assertThat(swarm.running("web")).extracting(Task::getId).doesNotContain(crashed.getId());
        assertThat(runningSteps()).isEmpty();
    }

    @Test
    void failedStepRollsBackWithoutRunningOldSteps() {
        createRunning(FailureAction.ROLLBACK);
        List<Task> old = swarm.tasks("web");
        deploy("v2");

        swarm.end(runningStep(), TaskState.FAILED);
        swarm.advance(Duration.ofSeconds(10));

        assertThat(updateState()).isEqualTo(UpdateState.ROLLBACK_COMPLETED);
        assertThat(swarm.tasks("web")).isEqualTo(old);
        assertThat(runningSteps()).isEmpty();
    }

    @Test
    void retryContinuesWithFailedStep() {
        create(withSteps(OrchestratorFixture.replicated("web", 1), "migrate", "seed"));
        swarm.end(runningStep(), TaskState.COMPLETE);
        swarm.end(runningStep(), TaskState.FAILED);
        assertThat(updateState()).isEqualTo(UpdateState.PAUSED);
        assertThat(swarm.tasks("web")).isEmpty();

        Service.Builder resumed = swarm.service("web").toBuilder().clearUpdateStatus();
        PreStartSteps.retry(resumed);
        update(resumed);

        assertThat(runningStep().getPreStartStep()).isEqualTo(2);
        swarm.end(runningStep(), TaskState.COMPLETE);
        assertThat(swarm.images("web")).containsExactly("v1");
    }

    @Test
    void leaderChangeAndScalingRepeatNoStep() {
        create(withSteps(OrchestratorFixture.replicated("web", 1), "migrate"));
        Task step = runningStep();

        swarm.failOver();
        assertThat(runningStep()).isEqualTo(step);
        swarm.stopLeader();
        swarm.end(step, TaskState.COMPLETE);
        swarm.start();
        scale(3);

        assertThat(swarm.running("web")).hasSize(3);
        assertThat(steps()).extracting(Task::getId).containsExactly(step.getId());
    }

    @Test
    void stepRunsAgainIfItsNodeIsLost() {
        create(withSteps(OrchestratorFixture.replicated("web", 1), "migrate"));
        Task lost = runningStep();

        swarm.down(lost.getNodeId());

        List<Task> active = steps().stream().filter(TaskStates::isActive).toList();
        assertThat(active).hasSize(1);
        assertThat(active.get(0).getNodeId()).isNotEmpty().isNotEqualTo(lost.getNodeId());
        assertThat(swarm.service("web").getPreStart().getFailed()).isFalse();
    }

    @Test
    void newRevisionWaitsUntilEarlierStepHasStopped() {
        createRunning(FailureAction.PAUSE);
        deploy("v2");
        swarm.nodesIgnoreStops();

        deploy("v3");
        assertThat(runningStep().getSpec().getContainer().getImage()).isEqualTo("v2");
        assertThat(steps()).noneMatch(TaskStates::isActive);

        swarm.nodesHonourStops();
        assertThat(runningStep().getSpec().getContainer().getImage()).isEqualTo("v3");
        assertThat(swarm.images("web")).containsExactly("v1", "v1");
    }

    @Test
    void serviceWithoutReplicasRunsStepsWhenScaledUp() {
        create(withSteps(OrchestratorFixture.replicated("web", 0), "migrate"));
        assertThat(steps()).isEmpty();

        scale(1);

        assertThat(runningSteps()).hasSize(1);
        assertThat(swarm.tasks("web")).isEmpty();
    }

    @Test
    void removingServiceRemovesItsSteps() {
        create(withSteps(OrchestratorFixture.replicated("web", 1), "migrate"));
        assertThat(runningSteps()).hasSize(1);

        swarm.remove("web");
        swarm.advance(Duration.ofSeconds(1));

        assertThat(swarm.store.view().tasks().all()).isEmpty();
    }

    /** Moves the clock in one step, because the fixture's small steps are too slow for an hour. */
    private void skip(Duration duration) {
        swarm.loops.advance(duration);
        swarm.settle();
    }

    @Test
    void stepTimesOutAfterAnHourEvenIfTheLeaderChanges() {
        createRunning(FailureAction.PAUSE);
        deploy("v2");
        skip(Duration.ofMinutes(59));
        swarm.failOver();
        assertThat(runningSteps()).hasSize(1);

        skip(Duration.ofMinutes(2));

        assertThat(runningSteps()).isEmpty();
        assertThat(updateState()).isEqualTo(UpdateState.PAUSED);
        assertThat(swarm.service("web").getUpdateStatus().getMessage())
                .contains("pre-start step 1 failed", "timed out after 1h");
        assertThat(swarm.images("web")).containsExactly("v1", "v1");
    }

    @Test
    void stepWithoutANodeTimesOut() {
        createRunning(FailureAction.ROLLBACK);
        swarm.limitSchedulableSlots(0);
        deploy("v2");

        skip(Duration.ofMinutes(61));

        assertThat(steps()).noneMatch(TaskStates::isActive);
        assertThat(swarm.service("web").getSpec().getTask().getContainer().getImage())
                .isEqualTo("v1");
    }

    @Test
    void eachStepHasItsOwnTimeout() {
        ServiceSpec.Builder spec = withSteps(OrchestratorFixture.replicated("web", 1), "migrate", "seed");
        spec.getTaskBuilder().getPreStartBuilder(0).setTimeout(OrchestratorFixture.seconds(0));
        spec.getTaskBuilder().getPreStartBuilder(1).setTimeout(OrchestratorFixture.seconds(30));
        create(spec);

        skip(Duration.ofDays(2));
        swarm.end(runningStep(), TaskState.COMPLETE);
        skip(Duration.ofSeconds(29));
        assertThat(runningStep().getPreStartStep()).isEqualTo(2);
        skip(Duration.ofSeconds(2));

        assertThat(runningSteps()).isEmpty();
        assertThat(swarm.service("web").getUpdateStatus().getMessage()).contains("timed out after 30s");
    }

    /** Changes a dependent's image to {@code v2}, and holds it for the steps of web, as the Control API does. */
    private void deployHeld(String name) {
        Service before = swarm.service(name);
        Service.Builder service = before.toBuilder();
        service.setRetainedSpec(before.getSpec()).setRetainedSpecVersion(before.getSpecVersion());
        service.addHeldBy(UpdateHolds.stepsOf(swarm.service("web")));
        service.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage("v2");
        service.getSpecVersionBuilder().setIndex(2);
        update(service);
    }

    private static ServiceSpec.Builder job(String name) {
        ServiceSpec.Builder job = OrchestratorFixture.spec(name, "v1");
        job.getReplicatedJobBuilder().setMaxConcurrent(1).setTotalCompletions(1);
        return job;
    }

    @Test
    void dependentsKeepTheirRevisionUntilTheAwaitedStepsHaveCompleted() {
        createRunning(FailureAction.ROLLBACK);
        swarm.create(OrchestratorFixture.replicated("worker", 1));
        swarm.create(job("report"));
        swarm.end(swarm.running("report").get(0), TaskState.COMPLETE);
        deploy("v2");
        deployHeld("worker");
        deployHeld("report");
        swarm.runAgain("report");

        swarm.end(runningStep(), TaskState.FAILED);
        swarm.failOver();
        swarm.end(swarm.running("worker").get(0), TaskState.FAILED);
        swarm.advance(Duration.ofSeconds(10));
        assertThat(updateState()).isEqualTo(UpdateState.ROLLBACK_COMPLETED);
        assertThat(swarm.images("worker")).containsExactly("v1");
        assertThat(swarm.images("report")).isEmpty();

        deploy("v1");
        swarm.end(runningStep(), TaskState.COMPLETE);
        swarm.advance(Duration.ofSeconds(10));
        assertThat(swarm.images("worker")).as("other steps completed").containsExactly("v1");

        deploy("v2");
        swarm.end(runningStep(), TaskState.COMPLETE);
        swarm.advance(Duration.ofSeconds(10));
        assertThat(swarm.images("worker")).containsExactly("v2");
        assertThat(swarm.images("report")).containsExactly("v2");
        assertThat(swarm.service("worker").hasRetainedSpec()).isFalse();
    }

    @Test
    void heldScheduledJobRunsItsPreviousRevision() {
        createRunning(FailureAction.PAUSE);
        ServiceSpec.Builder spec = job("report");
        spec.getAnnotationsBuilder().putLabels("skep.schedule", "@daily");
        swarm.create(spec);
        deploy("v2");
        deployHeld("report");
        swarm.end(runningStep(), TaskState.FAILED);

        Service.Builder job = swarm.service("report").toBuilder();
        job.getJobStatusBuilder().addRunsBuilder().setNumber(1);
        job.getJobStatusBuilder().getJobIterationBuilder().setIndex(1);
        update(job);

        assertThat(swarm.images("report")).containsExactly("v1");
    }
}
