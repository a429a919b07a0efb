package org.skep.control.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.skep.protocol.Annotations;
import org.skep.protocol.GlobalJob;
import org.skep.protocol.GlobalService;
import org.skep.protocol.JobRun;
import org.skep.protocol.JobStatus;
import org.skep.protocol.Meta;
import org.skep.protocol.Node;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.NodeSpec.Availability;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.ReplicatedJob;
import org.skep.protocol.ReplicatedService;
import org.skep.protocol.RestartPolicy.RestartCondition;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.Times;
import org.skep.protocol.UpdateStatus;
import org.skep.protocol.UpdateStatus.UpdateState;
import org.skep.protocol.Version;
import org.skep.rules.ConstraintRejection;

class ServiceStateTest {

    private static final Instant NOW = Instant.parse("2026-11-20T12:00:00Z");

    private final Service.Builder web = Service.newBuilder().setId("web");
    private final Node.Builder node = Node.newBuilder()
            .setId("n1")
            .setDescription(NodeDescription.newBuilder().setHostname("alpha"))
            .setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.READY));
    private long created;

    ServiceStateTest() {
        web.setMeta(Meta.newBuilder().setUpdatedAt(Times.timestamp(NOW.minusSeconds(600))));
        web.getSpecBuilder()
                .setAnnotations(Annotations.newBuilder().setName("web"))
                .setReplicated(ReplicatedService.newBuilder().setReplicas(1))
                .getTaskBuilder()
                .getContainerBuilder()
                .setImage("web:v1");
    }

    /** Creates a task that entered its state at {@code NOW} and is newer than all earlier tasks. */
    private Task.Builder task(long slot, TaskState state) {
        boolean over = state.getNumber() > TaskState.RUNNING_VALUE;
        return Task.newBuilder()
                .setId("t" + ++created)
                .setMeta(Meta.newBuilder().setCreatedAt(Times.timestamp(NOW.minusSeconds(100 - created))))
                .setSpec(web.getSpec().getTask())
                .setSlot(slot)
                .setNodeId("n1")
                .setDesiredState(over ? TaskState.SHUTDOWN : TaskState.RUNNING)
                .setStatus(TaskStatus.newBuilder().setState(state).setTimestamp(Times.timestamp(NOW)));
    }

    private static Task.Builder failing(Task.Builder task, String error) {
        task.getStatusBuilder().setErr(error);
        return task;
    }

    private ServiceState after(long seconds, Task.Builder... tasks) {
        return ServiceState.of(
                web.build(),
                List.of(tasks).stream().map(Task.Builder::build).toList(),
                id -> Optional.of(node.build()).filter(known -> known.getId().equals(id)),
                NOW.plusSeconds(seconds));
    }

    @Test
    void convergesWhenEverySlotHasRunningTask() {
        web.getSpecBuilder().getReplicatedBuilder().setReplicas(2);
        Task.Builder one = task(1, TaskState.RUNNING);
        ServiceState underWay = after(0, one, task(2, TaskState.STARTING));
        assertThat(underWay.phase()).isEqualTo(Phase.UNDER_WAY);
        assertThat(underWay.reason()).isEqualTo("1 of 2 tasks are running; web.2: starting on node alpha");

        ServiceState converged = after(0, one, task(2, TaskState.RUNNING));
        assertThat(converged.phase()).isEqualTo(Phase.CONVERGED);
        assertThat(converged.reason()).isEmpty();
        assertThat(converged.slots()).extracting(SlotStatus::name).containsExactly("web.1", "web.2");
    }

    @Test
    void slotThatAwaitsAnUpdateShowsItsRunningTaskInsteadOfAnAbortedCanary() {
        Task.Builder old = task(1, TaskState.RUNNING);
        Task.Builder canary = task(1, TaskState.SHUTDOWN);
        web.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage("web:v3");

        SlotStatus slot = after(0, old, canary).slots().get(0);

        assertThat(slot.task()).isEqualTo(old.build());
        assertThat(slot.counts()).isFalse();
    }

    private Task.Builder preStartTask(TaskState state) {
        web.getSpecBuilder().getTaskBuilder().clearPreStart().addPreStartBuilder();
        web.getPreStartBuilder().setStep(1);
        return task(1, state).setPreStartStep(1);
    }

    @Test
    void runningPreStartStepIsNoReplica() {
        ServiceState status = after(600, preStartTask(TaskState.RUNNING));

        assertThat(status.phase()).isEqualTo(Phase.UNDER_WAY);
        assertThat(status.running()).isZero();
        assertThat(status.reason()).startsWith("pre-start step 1 of 1 has not completed; ");
        assertThat(status.reason()).contains("pre-start-1: running on node alpha");
    }

    @Test
    void pendingPreStartStepWaitsForDependencyOrIsStuck() {
        Task.Builder step = preStartTask(TaskState.PENDING).clearNodeId();
        assertThat(after(10, failing(step, "no suitable node")).phase()).isEqualTo(Phase.STUCK);

        step.getStatusBuilder().setErr("waits until db is healthy").setHeldBack(true);
        assertThat(after(10, step).phase()).isEqualTo(Phase.UNDER_WAY);
        assertThat(after(10, step).waitReason()).isEqualTo("waits until db is healthy");
    }

    @Test
    void timedOutPreStartStepExplainsACompletedRollback() {
        Task.Builder step = task(1, TaskState.SHUTDOWN).setPreStartStep(1).setPreStartTimedOut(true);
        web.getUpdateStatusBuilder().setState(UpdateState.ROLLBACK_COMPLETED);

        assertThat(after(0, step).lastFailure()).contains(step.build());
    }

    @Test
    void heldScheduledJobIsNoSuccess() {
        web.getSpecBuilder().getReplicatedJobBuilder().setTotalCompletions(1);
        web.getSpecBuilder().getAnnotationsBuilder().putLabels("skep.schedule", "@daily");
        web.addHeldByBuilder().setService("db");
        DeploymentTracker tracker = new DeploymentTracker(DeploymentTracker.Options.DEFAULT);
        tracker.observe(Goal.RUNNING, after(0), NOW);
        assertThat(tracker.missingDependencies()).containsExactly("db");
        assertThat(tracker.status(NOW).result()).isEqualTo(DeploymentStatus.Result.IN_PROGRESS);

        assertThat(tracker.status(NOW.plusSeconds(10)).causes())
                .extracting(ServiceStatus::reason)
                .containsExactly("held back until the pre-start steps of db have completed");
    }

    @Test
    void failedPreStartStepIsLastFailure() {
        Task.Builder step = preStartTask(TaskState.FAILED);
        web.getUpdateStatusBuilder().setState(UpdateState.PAUSED).setMessage("failed in task " + step.getId());

        assertThat(after(0, step).phase()).isEqualTo(Phase.STUCK);
        assertThat(after(0, step).lastFailure()).contains(step.build());
    }

    @Test
    void aTaskThatWaitsLongForTheSameThingIsStuck() {
        Task.Builder waiting =
                failing(task(1, TaskState.PENDING), "no suitable node").clearNodeId();
        assertThat(after(9, waiting).phase()).isEqualTo(Phase.UNDER_WAY);
        assertThat(after(10, waiting).phase()).isEqualTo(Phase.STUCK);
        assertThat(after(10, waiting).reason())
                .isEqualTo("0 of 1 tasks are running; web.1: cannot be scheduled: no suitable node");

        Task.Builder next = waiting.clone();
        next.getStatusBuilder().setWaitsFor("t0");
        assertThat(after(60, next).phase())
                .as("waiting for the previous task has no timeout")
                .isEqualTo(Phase.UNDER_WAY);

        web.getMetaBuilder().setUpdatedAt(Times.timestamp(NOW.plusSeconds(8)));
        assertThat(after(10, waiting).phase()).as("the service was changed").isEqualTo(Phase.UNDER_WAY);
    }

    @Test
    void reportsAwaitedDependencies() {
        Task.Builder waiting =
                failing(task(1, TaskState.PENDING), "waits until db is healthy").clearNodeId();
        waiting.getStatusBuilder().setHeldBack(true);

        assertThat(after(10, waiting).reason()).isEqualTo("0 of 1 tasks are running; web.1: waits until db is healthy");
        assertThat(after(600, waiting).phase()).isEqualTo(Phase.UNDER_WAY);
    }

    @Test
    void aServiceThatRunsOnceHasConvergedWhenItsTaskHasCompleted() {
        web.getSpecBuilder().getTaskBuilder().getRestartBuilder().setCondition(RestartCondition.NONE);
        Task.Builder done = task(1, TaskState.COMPLETE);
        assertThat(after(60, done).phase()).isEqualTo(Phase.CONVERGED);

        node.getStatusBuilder().setState(NodeStatus.State.DOWN);
        assertThat(after(60, done).phase()).isEqualTo(Phase.CONVERGED);
        Task.Builder lost = task(1, TaskState.RUNNING).setDesiredState(TaskState.SHUTDOWN);
        assertThat(after(60, lost).phase()).as("a lost task is not replaced").isEqualTo(Phase.STUCK);
    }

    @Test
    void aSlowPullIsProgressButALastingObstacleIsNot() {
        Task.Builder task = task(1, TaskState.PREPARING);
        task.getStatusBuilder().setMessage("preparing");
        assertThat(after(3600, task).phase()).isEqualTo(Phase.UNDER_WAY);

        task.getStatusBuilder().setMessage("the engine does not answer").setReason(TaskStatus.Reason.BLOCKED);
        assertThat(after(59, task).phase()).isEqualTo(Phase.UNDER_WAY);
        assertThat(after(60, task).phase()).isEqualTo(Phase.STUCK);
    }

    @Test
    void aJobIsStuckAfterThreeFailuresOrWhenItsAttemptsAreUsedUp() {
        web.getSpecBuilder().setReplicatedJob(ReplicatedJob.newBuilder().setTotalCompletions(1));
        Task.Builder[] tasks = {
            task(0, TaskState.FAILED), task(0, TaskState.FAILED), task(0, TaskState.FAILED), task(0, TaskState.READY)
        };
        for (int i = 0; i < 3; i++) {
            tasks[i].getStatusBuilder().setRunningSince(Times.timestamp(NOW.minusSeconds(600)));
        }
        assertThat(after(0, tasks).phase()).isEqualTo(Phase.STUCK);

        web.getSpecBuilder().getTaskBuilder().getRestartBuilder().setMaxAttempts(3);
        tasks[3].setSpec(web.getSpec().getTask());
        assertThat(after(0, tasks).phase()).isEqualTo(Phase.UNDER_WAY);
    }

    @Test
    void rejectedTasksAreNotCalledACrashLoop() {
        Task.Builder next = task(1, TaskState.READY).setDesiredState(TaskState.READY);
        next.getCrashLoopBuilder().setFailures(5).setRejected(true);

        assertThat(after(0, next).reason())
                .contains("earlier tasks were rejected", "service update --force")
                .doesNotContain("crash loop");
    }

    @Test
    void detectsCrashLoopUnlessTasksWereDisrupted() {
        Task.Builder[] tasks = {
            task(1, TaskState.REJECTED),
            task(1, TaskState.COMPLETE),
            failing(task(1, TaskState.FAILED), "no such file"),
            task(1, TaskState.READY).setDesiredState(TaskState.READY)
        };
        assertThat(after(0, tasks).phase()).isEqualTo(Phase.STUCK);
        assertThat(after(0, tasks).reason())
                .contains("web.1: ready on node alpha", "the previous task failed", "no such");

        tasks[1].getStatusBuilder().setDisrupted(true);
        assertThat(after(0, tasks).phase()).isEqualTo(Phase.UNDER_WAY);

        tasks[3].getCrashLoopBuilder().setFailures(3);
        assertThat(after(0, tasks).phase())
                .as("more failures than the task history retains")
                .isEqualTo(Phase.STUCK);
    }

    @Test
    void evictedTasksAreNotACrashLoop() {
        Task.Builder[] tasks = {
            task(1, TaskState.REJECTED),
            task(1, TaskState.REJECTED),
            task(1, TaskState.REJECTED),
            task(1, TaskState.PREPARING)
        };
        for (int i = 0; i < 3; i++) {
            tasks[i].getStatusBuilder().mergeFrom(ConstraintRejection.status());
        }

        assertThat(after(0, tasks).phase()).isEqualTo(Phase.UNDER_WAY);
    }

    @Test
    void aTaskWithoutASuccessorIsStuck() {
        Task.Builder failed = failing(task(1, TaskState.FAILED), "task: non-zero exit (3)");
        assertThat(after(1, failed).phase())
                .as("a replacement may still be created")
                .isEqualTo(Phase.UNDER_WAY);
        assertThat(after(2, failed).phase()).isEqualTo(Phase.STUCK);
        assertThat(after(60, failed.setDesiredState(TaskState.RUNNING)).phase()).isEqualTo(Phase.UNDER_WAY);

        failed.setDesiredState(TaskState.READY).getCrashLoopBuilder().setFailures(3);
        assertThat(after(0, failed).phase())
                .as("failed during its restart delay")
                .isEqualTo(Phase.STUCK);
    }

    @Test
    void countsOnlyCurrentTasksOnAvailableNodes() {
        Task.Builder old = task(1, TaskState.RUNNING);
        web.setSpecVersion(Version.newBuilder().setIndex(9));
        web.getSpecBuilder()
                .getTaskBuilder()
                .getContainerBuilder()
                .getPullOptionsBuilder()
                .setRegistry("r");
        assertThat(after(0, old).complete())
                .as("the change does not affect the task")
                .isTrue();

        web.getSpecBuilder().getTaskBuilder().setForceUpdate(1);
        assertThat(after(0, old).running()).isZero();

        Task.Builder next = task(1, TaskState.RUNNING).setSpecVersion(web.getSpecVersion());
        assertThat(after(0, old, next).complete()).isTrue();
        node.setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.DOWN));
        assertThat(after(0, old, next).running()).isZero();
    }

    @Test
    void includesUpdateStatus() {
        Task.Builder running = task(1, TaskState.RUNNING);
        web.setUpdateStatus(UpdateStatus.newBuilder().setState(UpdateState.UPDATING));
        assertThat(after(0, running).complete()).isTrue();
        assertThat(after(0, running).phase()).isEqualTo(Phase.UNDER_WAY);

        web.getUpdateStatusBuilder()
                .setState(UpdateState.PAUSED)
                .setMessage("update paused: t1 failed")
                .setFailedTaskId("t1");
        assertThat(after(0, running).phase()).isEqualTo(Phase.STUCK);
        assertThat(after(0, failing(running, "exit 7")).reason()).isEqualTo("update paused: t1 failed: exit 7");
    }

    @Test
    void anUpdateThatWaitsForADependencyIsNotStuck() {
        web.getSpecBuilder().getTaskBuilder().setForceUpdate(1);
        Task.Builder old = task(1, TaskState.RUNNING);
        web.setSpecVersion(Version.newBuilder().setIndex(9))
                .getSpecBuilder()
                .getTaskBuilder()
                .setForceUpdate(2);
        web.setUpdateStatus(UpdateStatus.newBuilder()
                .setState(UpdateState.UPDATING)
                .setStartedAt(Times.timestamp(NOW))
                .setHeldBack(true)
                .setMessage("update waits until db is healthy"));

        assertThat(after(600, old).phase()).isEqualTo(Phase.UNDER_WAY);
        assertThat(after(600, old).waitReason()).isEqualTo("waits until db is healthy");
        assertThat(after(10, old).reason()).isEqualTo("update waits until db is healthy");
    }

    @Test
    void globalServiceHasOneSlotPerEligibleNode() {
        web.getSpecBuilder().setGlobal(GlobalService.getDefaultInstance());
        assertThat(after(0).phase()).isEqualTo(Phase.STUCK);
        assertThat(after(0).reason()).isEqualTo("no node may run a task of this service");

        ServiceState converged = after(0, task(0, TaskState.RUNNING));
        assertThat(converged.phase()).isEqualTo(Phase.CONVERGED);
        assertThat(converged.slots()).extracting(SlotStatus::name).containsExactly("web.alpha");

        node.getSpecBuilder().setAvailability(Availability.DRAIN);
        assertThat(after(60, task(0, TaskState.FAILED)).total()).isZero();
    }

    @Test
    void aJobIsDoneOnceAllItsTasksOfThisRunHaveCompleted() {
        web.getSpecBuilder().setReplicatedJob(ReplicatedJob.newBuilder().setTotalCompletions(1));
        web.getJobStatusBuilder().getJobIterationBuilder().setIndex(2);
        Task.Builder earlier = task(0, TaskState.COMPLETE);
        assertThat(after(0, earlier).reason()).isEqualTo("0 of 1 tasks have completed");

        Task.Builder running =
                task(0, TaskState.RUNNING).setJobIteration(Version.newBuilder().setIndex(2));
        assertThat(after(0, earlier, running).phase()).isEqualTo(Phase.UNDER_WAY);
        Task.Builder done =
                task(0, TaskState.COMPLETE).setJobIteration(Version.newBuilder().setIndex(2));
        assertThat(after(0, earlier, done).phase()).isEqualTo(Phase.CONVERGED);
        node.setId("another");
        assertThat(after(0, earlier, done).phase())
                .as("converged even if its node is gone")
                .isEqualTo(Phase.CONVERGED);
    }

    @Test
    void onDemandJobWithoutActiveRunIsConverged() {
        web.getSpecBuilder().setGlobalJob(GlobalJob.getDefaultInstance());
        web.getSpecBuilder().getAnnotationsBuilder().putLabels("skep.schedule", "@daily");
        assertThat(after(60).phase()).isEqualTo(Phase.CONVERGED);
        assertThat(after(60).complete()).isTrue();

        web.setJobStatus(jobStatus(1).addRuns(run(1, JobRun.State.FAILED)));
        ServiceState failed = after(60, task(0, TaskState.FAILED).setJobIteration(iteration(1)));
        assertThat(failed.phase()).isEqualTo(Phase.CONVERGED);
        assertThat(failed.slots()).hasSize(1);
    }

    @Test
    void onDemandJobShowsItsActiveRunButCommandsDoNotWaitForTheRun() {
        web.getSpecBuilder().getReplicatedJobBuilder().setMaxConcurrent(1).setTotalCompletions(1);
        web.getSpecBuilder().getAnnotationsBuilder().putLabels("skep.schedule", "@daily");
        web.setJobStatus(jobStatus(2).addRuns(run(2, JobRun.State.SUCCEEDED)).addRuns(run(1, JobRun.State.RUNNING)));

        Task.Builder older = task(0, TaskState.RUNNING).setJobIteration(iteration(1));
        Task.Builder newer = task(0, TaskState.COMPLETE).setJobIteration(iteration(2));
        ServiceState status = after(0, older, newer);
        assertThat(status.phase()).isEqualTo(Phase.UNDER_WAY);
        assertThat(status.running()).isEqualTo(1);

        DeploymentTracker tracker = new DeploymentTracker(DeploymentTracker.Options.DEFAULT);
        tracker.observe(Goal.CHANGED, status, NOW);
        assertThat(tracker.status(NOW).succeeded()).isTrue();
    }

    @Test
    void changeThatStartsNoTaskCountsTheEarlierRunningTime() {
        web.getMetaBuilder().setUpdatedAt(Times.timestamp(NOW.plusSeconds(3)));
        DeploymentTracker tracker = new DeploymentTracker(DeploymentTracker.Options.DEFAULT);

        tracker.observe(Goal.CHANGED, after(3, task(1, TaskState.RUNNING)), NOW.plusSeconds(3));

        assertThat(tracker.status(NOW.plusSeconds(4)).succeeded()).isFalse();
        assertThat(tracker.status(NOW.plusSeconds(5)).succeeded()).isTrue();
    }

    @Test
    void taskOfAChangeIsMonitoredAlthoughTheLeadersClockIsBehind() {
        DeploymentTracker tracker = new DeploymentTracker(DeploymentTracker.Options.DEFAULT);

        tracker.observe(Goal.CHANGED, after(60, task(1, TaskState.RUNNING)), NOW.plusSeconds(60));

        assertThat(tracker.status(NOW.plusSeconds(64)).succeeded()).isFalse();
        assertThat(tracker.status(NOW.plusSeconds(65)).succeeded()).isTrue();
    }

    private static JobStatus.Builder jobStatus(long newestRun) {
        return JobStatus.newBuilder().setJobIteration(iteration(newestRun));
    }

    private static Version iteration(long number) {
        return Version.newBuilder().setIndex(number).build();
    }

    private static JobRun run(long number, JobRun.State state) {
        return JobRun.newBuilder().setNumber(number).setState(state).build();
    }
}
