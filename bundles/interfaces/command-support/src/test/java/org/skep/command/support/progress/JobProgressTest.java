package org.skep.command.support.progress;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.skep.control.status.DeploymentStatus;
import org.skep.control.status.DeploymentTracker;
import org.skep.control.status.Goal;
import org.skep.control.testing.Fakes;
import org.skep.protocol.GlobalJob;
import org.skep.protocol.JobStatus;
import org.skep.protocol.ReplicatedJob;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Version;

class JobProgressTest {

    private final Service job = job(ReplicatedJob.newBuilder()
            .setTotalCompletions(3)
            .setMaxConcurrent(2)
            .build());
    private final ServiceProgress progress = new ServiceProgress();

    private static Service job(ReplicatedJob mode) {
        Service.Builder service = Fakes.service("job", 1).toBuilder();
        service.getSpecBuilder().setReplicatedJob(mode);
        return service.setJobStatus(JobStatus.newBuilder().setJobIteration(iteration(2)))
                .build();
    }

    private static Version iteration(long index) {
        return Version.newBuilder().setIndex(index).build();
    }

    private Task task(long slot, int generation, long iteration, TaskState state) {
        return Fakes.task(job, slot, generation, state).toBuilder()
                .setJobIteration(iteration(iteration))
                .setDesiredState(TaskState.COMPLETE)
                .build();
    }

    private record View(List<ProgressLine> lines, boolean finished) {}

    private View show(Service service, Task... tasks) {
        DeploymentTracker tracker = new DeploymentTracker(DeploymentTracker.Options.DEFAULT);
        tracker.observe(Goal.CHANGED, Fakes.serviceStatus(Fakes.NOW, service, tasks), Fakes.NOW);
        DeploymentStatus status = tracker.status(Fakes.NOW);
        return new View(progress.lines(status.services().get(0)), status.succeeded());
    }

    @Test
    void countsCompletionsOfCurrentIteration() {
        View view = show(
                job,
                task(1, 1, 1, TaskState.COMPLETE),
                task(1, 2, 2, TaskState.COMPLETE),
                task(2, 2, 2, TaskState.RUNNING));
        assertThat(view.finished()).isFalse();
        assertThat(view.lines())
                .extracting(ProgressLine::plainText)
                .containsExactly(
                        "job progress: 1 out of 3 complete",
                        "active tasks: 1 out of 2 tasks",
                        "1/3: complete",
                        "2/3: running",
                        "");
    }

    @Test
    void isDoneOnceAllHaveCompleted() {
        View view = show(
                job,
                task(1, 2, 2, TaskState.COMPLETE),
                task(2, 2, 2, TaskState.COMPLETE),
                task(3, 2, 2, TaskState.COMPLETE));
        assertThat(view.finished()).isTrue();
        assertThat(view.lines()).extracting(ProgressLine::plainText).contains("job complete");
    }

    @Test
    void countsNodesOfAGlobalJob() {
        Service.Builder global = job.toBuilder();
        global.getSpecBuilder().setGlobalJob(GlobalJob.getDefaultInstance());
        assertThat(show(global.build()).lines())
                .extracting(ProgressLine::plainText)
                .containsExactly("overall progress: waiting for new tasks");
        assertThat(show(global.build(), task(0, 1, 2, TaskState.COMPLETE)).finished())
                .isTrue();
    }

    @Test
    void countsSlotZeroOnceAcrossNodes() {
        Task elsewhere =
                task(0, 1, 2, TaskState.FAILED).toBuilder().setNodeId("gone").build();
        View view = show(job, elsewhere, task(0, 2, 2, TaskState.COMPLETE));
        assertThat(view.lines())
                .extracting(ProgressLine::plainText)
                .contains("1/3: complete")
                .doesNotContain("2/3: failed");
    }
}
