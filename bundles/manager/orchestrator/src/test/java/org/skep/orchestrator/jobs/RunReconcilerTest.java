package org.skep.orchestrator.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.orchestrator.OrchestratorFixture;
import org.skep.protocol.GlobalJob;
import org.skep.protocol.JobRun;
import org.skep.protocol.JobRun.State;
import org.skep.protocol.JobStatus;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.RestartPolicy.RestartCondition;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;

class RunReconcilerTest {

    private final OrchestratorFixture swarm = new OrchestratorFixture().start();

    @BeforeEach
    void addNode() {
        swarm.node("n1");
    }

    /** Returns an on-demand job that is not restarted. */
    private static ServiceSpec.Builder job(int concurrent, int total) {
        ServiceSpec.Builder job = OrchestratorFixture.spec("job", "v1");
        job.getReplicatedJobBuilder().setMaxConcurrent(concurrent).setTotalCompletions(total);
        job.getAnnotationsBuilder().putLabels("skep.on-demand", "true");
        job.getTaskBuilder().getRestartBuilder().setCondition(RestartCondition.NONE);
        return job;
    }

    private static ServiceSpec.Builder globalJob() {
        return job(1, 1).setGlobalJob(GlobalJob.getDefaultInstance());
    }

    private void changeStatus(Consumer<JobStatus.Builder> change) {
        Service.Builder job = swarm.service("job").toBuilder();
        change.accept(job.getJobStatusBuilder());
        swarm.store.write(tx -> tx.update(job.build()));
        swarm.settle();
    }

    private static void addRun(JobStatus.Builder status) {
        long number = status.getJobIteration().getIndex() + 1;
        status.addRuns(0, JobRun.newBuilder().setNumber(number));
        status.getJobIterationBuilder().setIndex(number);
    }

    private void startRun() {
        changeStatus(RunReconcilerTest::addRun);
    }

    private List<JobRun> runs() {
        return swarm.service("job").getJobStatus().getRunsList();
    }

    private static long runOf(Task task) {
        return task.getJobIteration().getIndex();
    }

    private List<Task> running(long run) {
        return swarm.running("job").stream().filter(task -> runOf(task) == run).toList();
    }

    @Test
    void createsNoTasksWithoutARun() {
        swarm.create(job(1, 1));
        swarm.image("job", "v2");
        swarm.failOver();

        assertThat(swarm.tasks("job")).isEmpty();
    }

    @Test
    void runSucceedsWhenAllSlotsAreComplete() {
        swarm.create(job(1, 2));
        startRun();
        swarm.end(running(1).get(0), TaskState.COMPLETE);
        assertThat(runs()).extracting(JobRun::getState).containsExactly(State.RUNNING);

        swarm.failOver();
        swarm.end(running(1).get(0), TaskState.COMPLETE);
        assertThat(runs()).extracting(JobRun::getState).containsExactly(State.SUCCEEDED);
        assertThat(runs().get(0).hasFinishedAt()).isTrue();
        assertThat(swarm.tasks("job")).hasSize(2);
    }

    @Test
    void runFailsOnceNoSlotCanComplete() {
        swarm.create(job(2, 2));
        startRun();
        swarm.end(running(1).get(0), TaskState.FAILED);
        assertThat(runs()).extracting(JobRun::getState).containsExactly(State.RUNNING);

        swarm.end(running(1).get(0), TaskState.COMPLETE);
        assertThat(runs()).extracting(JobRun::getState).containsExactly(State.FAILED);
        assertThat(runs().get(0).getReason()).isEqualTo("1 of 2 tasks failed: task: non-zero exit (1)");
    }

    @Test
    void overlappingRunsAreIndependent() {
        swarm.create(job(1, 1));
        startRun();
        startRun();
        assertThat(swarm.running("job")).hasSize(2);

        swarm.end(running(2).get(0), TaskState.COMPLETE);
        assertThat(runs()).extracting(JobRun::getState).containsExactly(State.SUCCEEDED, State.RUNNING);
        assertThat(running(1)).hasSize(1);
    }

    @Test
    void eachRunHasItsOwnRestartAttempts() {
        swarm.limitHistory(0);
        ServiceSpec.Builder job = job(1, 1);
        job.getTaskBuilder().getRestartBuilder().setCondition(RestartCondition.ON_FAILURE);
        job.getTaskBuilder().getRestartBuilder().setMaxAttempts(2);
        swarm.create(job);
        startRun();
        startRun();

        for (int attempt = 1; attempt <= 3; attempt++) {
            assertThat(runs()).extracting(JobRun::getState).containsOnly(State.RUNNING);
            assertThat(swarm.running("job")).hasSize(2);
            swarm.running("job").forEach(task -> swarm.end(task, TaskState.FAILED));
            swarm.advance(Duration.ofSeconds(5));
        }
        assertThat(runs()).extracting(JobRun::getState).containsExactly(State.FAILED, State.FAILED);
        assertThat(swarm.tasks("job")).hasSize(6);
    }

    @Test
    void replacingRunWaitsUntilTheStoppedRunsTasksHaveEnded() {
        swarm.create(job(1, 1));
        startRun();
        swarm.nodesIgnoreStops();
        changeStatus(status -> {
            status.getRunsBuilder(0).setState(State.STOPPED);
            addRun(status);
        });
        assertThat(running(1)).extracting(Task::getDesiredState).containsExactly(TaskState.SHUTDOWN);
        assertThat(running(2)).isEmpty();

        swarm.nodesHonourStops();
        assertThat(running(1)).isEmpty();
        assertThat(running(2)).hasSize(1);
        assertThat(runs()).extracting(JobRun::getState).containsExactly(State.RUNNING, State.STOPPED);
    }

    @Test
    void keepsFiveEndedRunsAndTheLastFailureWithTheirTasks() {
        swarm.create(job(1, 1));
        for (int run = 1; run <= 9; run++) {
            startRun();
            swarm.end(running(run).get(0), run <= 2 ? TaskState.FAILED : TaskState.COMPLETE);
        }
        swarm.advance(Duration.ofSeconds(1));

        assertThat(runs()).extracting(JobRun::getNumber).containsExactly(9L, 8L, 7L, 6L, 5L, 2L);
        assertThat(swarm.tasks("job"))
                .extracting(RunReconcilerTest::runOf)
                .containsExactlyInAnyOrder(9L, 8L, 7L, 6L, 5L, 2L);
    }

    @Test
    void jobThatBecomesOnDemandFinishesItsRunningTask() {
        ServiceSpec.Builder ordinary = job(1, 2);
        ordinary.getAnnotationsBuilder().clearLabels();
        swarm.create(ordinary);
        swarm.change("job", spec -> job(1, 2));
        assertThat(swarm.running("job")).extracting(Task::getDesiredState).containsExactly(TaskState.COMPLETE);

        swarm.end(swarm.running("job").get(0), TaskState.COMPLETE);
        swarm.advance(Duration.ofSeconds(1));
        assertThat(swarm.tasks("job")).isEmpty();
    }

    @Test
    void globalRunWaitsForUnknownNodeButEndedRunIgnoresNewNodes() {
        swarm.node("n2", node -> node.setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.UNKNOWN)));
        swarm.create(globalJob());
        startRun();
        swarm.end(running(1).get(0), TaskState.COMPLETE);
        assertThat(runs()).extracting(JobRun::getState).containsExactly(State.RUNNING);

        swarm.changeNode("n2", node -> node.setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.READY)));
        swarm.end(running(1).get(0), TaskState.COMPLETE);
        assertThat(runs()).extracting(JobRun::getState).containsExactly(State.SUCCEEDED);

        swarm.node("n3");
        assertThat(swarm.tasks("job")).hasSize(2);
    }

    @Test
    void globalRunFailsIfANodeIsLostOrNoNodeIsAvailable() {
        swarm.create(globalJob());
        startRun();
        swarm.down("n1");
        startRun();

        assertThat(runs()).extracting(JobRun::getState).containsOnly(State.FAILED);
        assertThat(runs())
                .extracting(JobRun::getReason)
                .containsExactly("no node can run the job", "node n1: the node is down");
    }
}
