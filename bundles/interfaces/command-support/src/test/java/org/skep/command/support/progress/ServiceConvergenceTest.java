package org.skep.command.support.progress;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.api.command.StillRunning;
import org.skep.control.ServiceChanges.Follower;
import org.skep.control.status.Goal;
import org.skep.control.status.ServiceState;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeSession;
import org.skep.control.testing.Fakes;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.UpdateStatus;

class ServiceConvergenceTest {

    private final FakeSession session = new FakeSession();
    private final Service web = Fakes.service("web", 2);
    private final List<Function<Instant, ServiceState>> scriptedStatuses = new ArrayList<>();
    private Instant now = Fakes.NOW;
    private Duration limit = Duration.ofMinutes(5);

    /** Returns the next scripted status. If there is none, advances the clock by the timeout. */
    private Follower follower(String id) {
        return new Follower() {
            private Function<Instant, ServiceState> last;

            @Override
            public ServiceState next(Duration timeout) throws InterruptedException {
                if (!scriptedStatuses.isEmpty()) {
                    now = now.plusMillis(100);
                    last = scriptedStatuses.remove(0);
                } else {
                    now = now.plus(timeout);
                    if (Duration.between(Fakes.NOW, now).compareTo(limit) > 0) {
                        throw new InterruptedException();
                    }
                }
                return last.apply(now);
            }

            @Override
            public void close() {}
        };
    }

    private ServiceConvergenceTest then(Service service, Task... tasks) {
        scriptedStatuses.add(moment -> Fakes.serviceStatus(moment, service, tasks));
        return this;
    }

    private void await(Goal goal, boolean quiet) throws InterruptedException {
        InstantSource clock = () -> now;
        FakeControl control = new FakeControl();
        control.changes = this::follower;
        new ServiceConvergence(control, clock, session).await(web, goal, quiet);
    }

    private void await() throws InterruptedException {
        await(Goal.CHANGED, false);
    }

    private Task task(long slot, TaskState state) {
        return Fakes.task(web, slot, 1, state);
    }

    @Test
    void printsEachChangeOnceWithoutTerminal() throws InterruptedException {
        then(web)
                .then(web, task(1, TaskState.NEW), task(2, TaskState.NEW))
                .then(web, task(1, TaskState.PREPARING), task(2, TaskState.RUNNING))
                .then(web, task(1, TaskState.RUNNING), task(2, TaskState.RUNNING))
                .await();
        assertThat(session.stderr()).isEqualTo("""
                        overall progress: 0 out of 2 tasks
                        1/2: new
                        2/2: new
                        overall progress: 1 out of 2 tasks
                        1/2: preparing
                        2/2: running
                        overall progress: 2 out of 2 tasks
                        1/2: running
                        verify: Waiting 5 seconds to verify that tasks are stable...
                        verify: Service webservice000000000000000 converged
                        """);
        assertThat(session.stdout()).isEmpty();
        assertThat(Duration.between(Fakes.NOW, now)).isGreaterThanOrEqualTo(Duration.ofSeconds(5));
    }

    @Test
    void redrawsBarsOnATerminal() throws InterruptedException {
        session.screen(80, 24);
        then(web, task(1, TaskState.STARTING))
                .then(web, task(1, TaskState.RUNNING), task(2, TaskState.RUNNING))
                .await();
        String[] frames = session.stdout()
                .replace("\r\u001b[2K", "")
                .replace("\u001b[J", "")
                .split("\u001b\\[\\dA");
        assertThat(frames[0]).isEqualTo("""
                        overall progress: 0 out of 2 tasks
                        1/2: starting  [===========================================>       ]
                        2/2: \n\
                        """);
        assertThat(frames[1]).isEqualTo("""
                        overall progress: 2 out of 2 tasks
                        1/2: running   [==================================================>]
                        2/2: running   [==================================================>]
                        verify: Waiting 5 seconds to verify that tasks are stable...
                        """);
        assertThat(frames[2]).contains("verify: Waiting 4 seconds");
        assertThat(frames[frames.length - 1]).contains("verify: Service webservice000000000000000 converged");
        assertThat(session.stdout()).contains("\u001b[4A");
    }

    @Test
    void staysWithinASmallScreen() throws InterruptedException {
        session.screen(20, 3);
        then(web, task(1, TaskState.RUNNING), task(2, TaskState.RUNNING)).await();
        assertThat(session.stdout().lines().map(line -> line.replaceAll("\u001b\\[\\d*[A-Z]|\r", "")))
                .allMatch(line -> line.length() < 20);
        assertThat(session.stdout()).doesNotContain("\u001b[3A");
    }

    @Test
    void showsOnlyTheCountOfManyTasks() throws InterruptedException {
        Service big = Fakes.service("web", 21);
        Task[] tasks = new Task[21];
        Arrays.setAll(tasks, i -> Fakes.task(big, i + 1, 1, TaskState.RUNNING));
        then(big, tasks).await();
        assertThat(session.stderr())
                .contains("overall progress: 21 out of 21 tasks")
                .doesNotContain("1/21");
    }

    @Test
    void printsNothingWhenQuiet() throws InterruptedException {
        then(web, task(1, TaskState.RUNNING), task(2, TaskState.RUNNING)).await(Goal.CHANGED, true);
        assertThat(session.stdout() + session.stderr()).isEmpty();
    }

    @Test
    void countsNodesOfAGlobalService() throws InterruptedException {
        Service global = web.toBuilder()
                .setMeta(Fakes.meta(10, 0))
                .setSpec(web.getSpec().toBuilder().setGlobal(org.skep.protocol.GlobalService.getDefaultInstance()))
                .build();
        then(global).then(global, Fakes.task(global, 0, 1, TaskState.RUNNING)).await();
        assertThat(session.stderr()).startsWith("""
                        overall progress: waiting for new tasks
                        overall progress: 1 out of 1 tasks
                        node1aaaaaaa: running
                        """);
    }

    @Test
    void startsOverWhenATaskFailsDuringVerification() throws InterruptedException {
        Service one = Fakes.service("web", 1);
        Task replacement = Fakes.task(one, 1, 2, TaskState.RUNNING);
        then(one, Fakes.task(one, 1, 1, TaskState.RUNNING))
                .then(one, Fakes.task(one, 1, 1, TaskState.FAILED), Fakes.task(one, 1, 2, TaskState.STARTING))
                .then(one, Fakes.task(one, 1, 1, TaskState.FAILED), replacement)
                .await();
        assertThat(session.stderr()).contains("verify: Detected task failure").endsWith("converged\n");
    }

    @Test
    void failsWhenTasksKeepEndingWithinALongMonitoringPeriod() {
        Service.Builder watched = Fakes.service("web", 1).toBuilder();
        watched.getSpecBuilder().getUpdateBuilder().getMonitorBuilder().setSeconds(120);
        Service one = watched.build();
        for (int attempt = 1; attempt <= 3; attempt++) {
            Task failed = Fakes.failed(Fakes.task(one, 1, attempt, TaskState.FAILED), "task: non-zero exit (1)");
            then(one, Fakes.task(one, 1, attempt, TaskState.RUNNING))
                    .then(one, failed, Fakes.task(one, 1, attempt + 1, TaskState.READY));
        }
        assertThatThrownBy(this::await).hasMessageContaining("task: non-zero exit (1)");
    }

    private void failsWith(String reason) {
        assertThatThrownBy(this::await)
                .isInstanceOfSatisfying(
                        SkepException.class, e -> assertThat(e.code()).isEqualTo("NOT_CONVERGED"))
                .hasMessage("service web did not converge: " + reason);
    }

    private static Task waiting(Service service) {
        Task.Builder task = Fakes.task(service, 1, 1, TaskState.PENDING).toBuilder();
        task.getStatusBuilder().setErr("no suitable node").setTimestamp(Fakes.ago(0));
        return task.build();
    }

    @Test
    void failsWhenTaskCannotBeScheduled() {
        Service one = Fakes.service("web", 1);
        then(one)
                .then(one, waiting(one))
                .failsWith("0 of 1 tasks are running; web.1: cannot be scheduled: no suitable node");
        assertThat(Duration.between(Fakes.NOW, now)).isBetween(Duration.ofSeconds(10), Duration.ofSeconds(12));
    }

    @Test
    void keepsWaitingWhenSchedulingErrorClears() throws InterruptedException {
        Service one = Fakes.service("web", 1);
        then(one, waiting(one))
                .then(one, Fakes.task(one, 1, 1, TaskState.RUNNING))
                .await();
        assertThat(session.stderr()).contains("1/1: no suitable node\n").endsWith("converged\n");
    }

    @Test
    void failsWhenUpdateIsPaused() {
        Task failed = Fakes.failed(task(2, TaskState.FAILED), "task: non-zero exit (7)");
        String message = "update paused due to failure or early termination of task " + failed.getId();
        Service paused = web.toBuilder()
                .setUpdateStatus(UpdateStatus.newBuilder()
                        .setState(UpdateStatus.UpdateState.PAUSED)
                        .setFailedTaskId(failed.getId())
                        .setMessage(message))
                .build();
        then(paused, task(1, TaskState.RUNNING), failed).failsWith(message + ": task: non-zero exit (7)");
        then(paused, task(1, TaskState.RUNNING)).failsWith(message);
    }

    @Test
    void distinguishesAutomaticFromRequestedRollback() throws InterruptedException {
        Service rolledBack = web.toBuilder()
                .setUpdateStatus(UpdateStatus.newBuilder()
                        .setState(UpdateStatus.UpdateState.ROLLBACK_COMPLETED)
                        .setMessage("rollback completed"))
                .build();
        Task[] tasks = {task(1, TaskState.RUNNING), task(2, TaskState.RUNNING)};
        then(rolledBack, tasks).await(Goal.ROLLED_BACK, false);
        assertThat(session.stderr()).endsWith("converged\n");
        then(rolledBack, tasks).failsWith("update rolled back");
    }

    @Test
    void ignoresOldTasksDuringRollback() {
        String message = "update rolled back due to failure or early termination of task x";
        UpdateStatus.Builder status = UpdateStatus.newBuilder()
                .setState(UpdateStatus.UpdateState.ROLLBACK_STARTED)
                .setMessage(message);
        Service back = web.toBuilder().setUpdateStatus(status).build();
        Task[] tasks = {task(1, TaskState.RUNNING), task(2, TaskState.RUNNING)};
        limit = Duration.ofMinutes(1);
        then(back, tasks);
        assertThatThrownBy(this::await).isInstanceOf(StillRunning.class);

        status.setState(UpdateStatus.UpdateState.ROLLBACK_COMPLETED).setMessage("rollback completed");
        now = Fakes.NOW;
        then(back, tasks)
                .then(web.toBuilder().setUpdateStatus(status).build(), tasks)
                .failsWith(message);
        assertThat(session.stderr()).doesNotContain("converged");
    }

    @Test
    void reportsBackgroundOperationWhenInterrupted() {
        limit = Duration.ofSeconds(3);
        then(web, task(1, TaskState.PREPARING));
        assertThatThrownBy(this::await)
                .isInstanceOf(StillRunning.class)
                .hasMessage("Operation continuing in background.\nUse `service ps web` to check progress.");
    }

    @Test
    void convergesImmediatelyWithZeroReplicas() throws InterruptedException {
        Service none = Fakes.service("web", 0);
        then(none, task(1, TaskState.SHUTDOWN)).await();
        assertThat(session.stderr())
                .startsWith("overall progress: 0 out of 0 tasks\n")
                .endsWith("converged\n");
    }
}
