package org.skep.orchestrator.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.orchestrator.OrchestratorFixture.seconds;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.orchestrator.OrchestratorFixture;
import org.skep.orchestrator.plan.SlotKey;
import org.skep.orchestrator.plan.TaskFactory;
import org.skep.orchestrator.plan.TaskStates;
import org.skep.protocol.ReplicatedJob;
import org.skep.protocol.RestartPolicy;
import org.skep.protocol.RestartPolicy.RestartCondition;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.store.Kind;

class ReplicatedJobOrchestratorTest {

    private final OrchestratorFixture swarm = new OrchestratorFixture().start();

    @BeforeEach
    void addNode() {
        swarm.node("n1");
    }

    private static ServiceSpec.Builder job(int concurrent, int total) {
        return OrchestratorFixture.spec("job", "v1")
                .setReplicatedJob(
                        ReplicatedJob.newBuilder().setMaxConcurrent(concurrent).setTotalCompletions(total));
    }

    @Test
    void runsUpToMaxConcurrentTasksInSeparateSlots() {
        swarm.create(job(2, 5));
        assertThat(swarm.slots(swarm.running("job"))).containsExactly(0L, 1L);
        assertThat(swarm.tasks("job"))
                .allMatch(task -> task.getDesiredState() == TaskState.COMPLETE && task.hasJobIteration());

        complete(0);
        assertThat(swarm.slots(swarm.running("job"))).containsExactly(1L, 2L);
        complete(1);
        complete(2);
        assertThat(swarm.slots(swarm.running("job"))).containsExactly(3L, 4L);
    }

    @ParameterizedTest
    @CsvSource({"4, 0, 0, 10, 4", "4, 1, 3, 10, 4", "4, 0, 8, 10, 2", "4, 2, 8, 10, 2", "2, 0, 5, 5, 0", "3, 1, 6, 5, 1"
    })
    void createsOnlyMissingTasks(int concurrent, int running, int complete, int total, int runningAfterwards) {
        OrchestratorFixture fresh = new OrchestratorFixture();
        fresh.node("n1");
        fresh.create(job(concurrent, total));
        for (int slot = 0; slot < running + complete; slot++) {
            store(fresh, slot, slot < complete ? TaskState.COMPLETE : TaskState.RUNNING);
        }
        fresh.start();

        assertThat(fresh.running("job")).hasSize(runningAfterwards);
        assertThat(fresh.slots(fresh.tasks("job"))).doesNotHaveDuplicates();
    }

    private static void store(OrchestratorFixture swarm, int slot, TaskState state) {
        swarm.store.write(tx -> tx.create(TaskFactory.newTask(
                        tx.services().get("job").orElseThrow(),
                        new SlotKey(slot, ""),
                        TaskState.COMPLETE,
                        tx,
                        swarm.loops.now())
                .toBuilder()
                .setNodeId("n1")
                .setStatus(TaskStatus.newBuilder().setState(state))
                .build()));
    }

    @Test
    void completedJobStaysComplete() {
        swarm.create(job(3, 3));
        complete(0);
        complete(1);
        complete(2);
        swarm.advance(Duration.ofMinutes(1));
        swarm.failOver();
        swarm.advance(Duration.ofMinutes(1));

        assertThat(swarm.tasks("job")).hasSize(3).allMatch(ReplicatedJobOrchestratorTest::isComplete);
    }

    @Test
    void jobWithUnknownResultDoesNotRunAgain() {
        swarm.create(job(1, 1));
        Task.Builder ended = task(0).toBuilder();
        ended.getStatusBuilder().setState(TaskState.FAILED).setReason(TaskStatus.Reason.RESULT_UNKNOWN);

        swarm.store.write(tx -> tx.update(ended.build()));
        swarm.advance(Duration.ofMinutes(1));
        swarm.failOver();
        swarm.advance(Duration.ofMinutes(1));

        assertThat(swarm.tasks("job")).extracting(Task::getId).containsExactly(ended.getId());
    }

    @Test
    void reusesSlotOfDeletedTask() {
        swarm.create(job(2, 4));
        Task second = swarm.running("job").get(1);
        swarm.store.write(tx -> tx.delete(Kind.TASK, second.getId()));
        swarm.settle();

        assertThat(swarm.slots(swarm.running("job"))).containsExactly(0L, 1L);
    }

    @Test
    void restartsFailedTaskInItsSlotWithinConcurrencyLimit() {
        swarm.create(job(2, 4));
        swarm.end(task(0), TaskState.FAILED);
        assertThat(swarm.active("job"))
                .filteredOn(task -> task.getSlot() == 0)
                .singleElement()
                .matches(task -> task.getDesiredState() == TaskState.READY);
        assertThat(swarm.slots(swarm.running("job"))).containsExactly(1L);

        swarm.advance(Duration.ofSeconds(2));
        assertThat(task(0)).matches(task -> task.getDesiredState() == TaskState.COMPLETE);
        assertThat(swarm.slots(swarm.running("job"))).containsExactly(0L, 1L);
    }

    @Test
    void permanentlyFailedSlotStaysIncompleteAndFreesConcurrency() {
        swarm.create(
                restart(job(1, 2), RestartPolicy.newBuilder().setMaxAttempts(1).setDelay(seconds(1))));
        swarm.end(task(0), TaskState.FAILED);
        swarm.advance(Duration.ofSeconds(2));
        swarm.end(task(0), TaskState.FAILED);
        assertThat(swarm.slots(swarm.running("job"))).containsExactly(1L);

        complete(1);
        swarm.advance(Duration.ofMinutes(1));
        assertThat(swarm.running("job")).isEmpty();
        assertThat(swarm.tasks("job"))
                .hasSize(3)
                .filteredOn(ReplicatedJobOrchestratorTest::isComplete)
                .hasSize(1);
    }

    private static ServiceSpec.Builder restart(ServiceSpec.Builder spec, RestartPolicy.Builder policy) {
        return spec.setTask(spec.getTask().toBuilder().setRestart(policy.setCondition(RestartCondition.ON_FAILURE)));
    }

    @Test
    void newIterationStartsFromScratch() {
        swarm.create(job(2, 3));
        complete(0);
        swarm.nodesIgnoreStops();
        swarm.runAgain("job");
        assertThat(swarm.active("job"))
                .hasSize(2)
                .allMatch(task -> task.getJobIteration().getIndex() == 1);
        assertThat(swarm.tasks("job"))
                .filteredOn(task -> task.getJobIteration().getIndex() == 0)
                .allMatch(TaskStates::isMarkedForRemoval);
        assertThat(swarm.slots(swarm.running("job"))).doesNotHaveDuplicates();

        swarm.nodesHonourStops();
        swarm.advance(Duration.ofSeconds(1));
        assertThat(swarm.tasks("job")).hasSize(2);
    }

    @Test
    void keepsFiveFailedAttemptsAndAllCompletedTasks() {
        swarm.create(job(2, 2));
        complete(1);
        for (int i = 0; i < 8; i++) {
            swarm.advance(Duration.ofSeconds(11));
            swarm.end(task(0), TaskState.FAILED);
            swarm.advance(Duration.ofSeconds(2));
        }
        assertThat(swarm.slots(swarm.tasks("job"))).containsExactly(0L, 0L, 0L, 0L, 0L, 0L, 1L);
        assertThat(swarm.active("job")).hasSize(2);
    }

    /** The task completes although it was requested to stop. */
    @Test
    void keepsCompletionWhenNodeIsDrained() {
        swarm.limitHistory(0);
        swarm.create(job(1, 1));
        swarm.nodesIgnoreStops();
        swarm.drain("n1");
        swarm.end(task(0), TaskState.COMPLETE);
        swarm.advance(Duration.ofSeconds(1));

        assertThat(swarm.tasks("job")).anyMatch(ReplicatedJobOrchestratorTest::isComplete);
    }

    @ParameterizedTest
    @CsvSource({"ON_FAILURE", "NONE"})
    void reschedulesTasksOfDownAndDrainedNodesImmediately(RestartCondition condition) {
        ServiceSpec.Builder job = job(2, 2);
        job.getTaskBuilder().getRestartBuilder().setCondition(condition);
        swarm.create(job);
        complete(0);
        swarm.node("n2");
        swarm.down("n1");

        assertThat(swarm.running("job")).extracting(Task::getNodeId).contains("n2");
        assertThat(swarm.tasks("job"))
                .filteredOn(ReplicatedJobOrchestratorTest::isComplete)
                .hasSize(1);
        swarm.node("n3");
        swarm.drain("n2");
        assertThat(swarm.active("job"))
                .filteredOn(task -> !isComplete(task))
                .extracting(Task::getNodeId)
                .containsExactly("n3");
    }

    @Test
    void removingJobDeletesItsTasks() {
        swarm.create(job(2, 3));
        complete(0);
        swarm.remove("job");
        swarm.advance(Duration.ofSeconds(1));

        assertThat(swarm.tasks("job")).isEmpty();
    }

    private void complete(long slot) {
        swarm.end(task(slot), TaskState.COMPLETE);
    }

    private static boolean isComplete(Task task) {
        return task.getStatus().getState() == TaskState.COMPLETE;
    }

    /** The newest task of a slot. */
    private Task task(long slot) {
        List<Task> tasks = swarm.tasks("job").stream()
                .filter(task -> task.getSlot() == slot)
                .sorted(Comparator.comparing(
                        task -> task.getMeta().getCreatedAt().getSeconds()))
                .toList();
        return tasks.getLast();
    }
}
