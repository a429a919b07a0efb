package org.skep.shell.commands.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.control.status.ServiceState;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeSession;
import org.skep.control.testing.Fakes;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.UpdateStatus;
import org.skep.protocol.UpdateStatus.UpdateState;

class ServiceWaitTest {

    private final FakeControl control = new FakeControl();
    private final FakeSession session = new FakeSession();
    private final Service web = Fakes.service("web", 2);
    private Instant now = Fakes.NOW;

    private static ServiceState with(Service service, Task... tasks) {
        return Fakes.serviceStatus(Fakes.NOW, service, tasks);
    }

    private Task task(long slot, TaskState state) {
        return Fakes.task(web, slot, 1, state);
    }

    private Service updating(UpdateState state, String message) {
        return web.toBuilder()
                .setUpdateStatus(UpdateStatus.newBuilder().setState(state).setMessage(message))
                .build();
    }

    /** The clock advances on each poll, also after the last status. */
    private void await(List<ServiceState> statuses, String... words) {
        control.services.add(web);
        control.following(() -> now = now.plusSeconds(10), statuses);
        String[] line = Arrays.copyOf(words, words.length + 1);
        line[words.length] = "web";
        CommandRunner.run(new ServiceWait(control, () -> now), session, line);
    }

    @Test
    void waitsUntilAllTasksRun() {
        await(List.of(
                with(web, task(1, TaskState.RUNNING)),
                with(web, task(1, TaskState.RUNNING), task(2, TaskState.STARTING)),
                with(web, task(1, TaskState.RUNNING), task(2, TaskState.RUNNING))));
        assertThat(now).isEqualTo(Fakes.NOW.plusSeconds(20));
    }

    @Test
    void waitsUntilUpdateCompletes() {
        Task[] tasks = {task(1, TaskState.RUNNING), task(2, TaskState.RUNNING)};
        await(List.of(
                with(updating(UpdateState.UPDATING, ""), tasks), with(updating(UpdateState.COMPLETED, ""), tasks)));
        assertThat(now).isEqualTo(Fakes.NOW.plusSeconds(10));
    }

    @Test
    void reportsReasonOnTimeout() {
        Task waiting = Fakes.failed(task(2, TaskState.PENDING), "no suitable node");
        assertThatThrownBy(() -> await(
                        List.of(with(web, task(1, TaskState.RUNNING), waiting)),
                        "--for",
                        "converged",
                        "--timeout",
                        "30s"))
                .hasMessage(
                        "service web has not converged after 30s: 1 of 2 tasks are running; web.2: cannot be scheduled: no suitable node");
        assertThat(now).isEqualTo(Fakes.NOW.plusSeconds(30));
    }

    @Test
    void failsImmediatelyIfOperatorActionIsNeeded() {
        assertThatThrownBy(() -> await(
                        List.of(with(
                                updating(UpdateState.PAUSED, "update paused due to failure of task x"),
                                task(1, TaskState.RUNNING))),
                        "--for",
                        "updated"))
                .hasMessage("service web: update paused due to failure of task x");
        assertThat(now).isEqualTo(Fakes.NOW);
    }

    @Test
    void failsWhenTheUpdateIsRolledBack() {
        String message = "update rolled back due to failure or early termination of task x: task: non-zero exit (1)";
        Task[] tasks = {task(1, TaskState.RUNNING), task(2, TaskState.RUNNING)};
        ServiceState rolledBack = with(updating(UpdateState.ROLLBACK_COMPLETED, "rollback completed"), tasks);

        assertThatThrownBy(() ->
                        await(List.of(with(updating(UpdateState.ROLLBACK_STARTED, message), tasks), rolledBack)))
                .hasMessage("service web did not converge: " + message);
        assertThatThrownBy(() -> await(List.of(rolledBack), "--for", "updated"))
                .hasMessage("service web did not converge: update rolled back");
        assertThatCode(() -> await(List.of(rolledBack)))
                .as("a rollback in the past does not keep a service from converging")
                .doesNotThrowAnyException();
    }

    @Test
    void updatedConditionIgnoresTaskStates() {
        await(List.of(with(web, task(1, TaskState.FAILED))), "--for", "updated");
    }

    @Test
    void returnsImmediatelyIfAlreadyRemoved() {
        CommandRunner.run(new ServiceWait(control, () -> now), session, "web", "--for", "removed");
        assertThatThrownBy(() -> CommandRunner.run(new ServiceWait(control, () -> now), session, "web"))
                .hasMessageContaining("no such service: web");
    }

    @Test
    void waitsForTasksOfRemovedService() {
        control.nodes.add(Fakes.node());
        control.tasks.add(task(1, TaskState.RUNNING));
        assertThatThrownBy(() -> CommandRunner.run(
                        new ServiceWait(control, () -> now), session, "web", "--for", "removed", "--timeout", "0"))
                .hasMessage("service web has not been removed after 0s: 1 task is still present")
                .extracting(e -> ((SkepException) e).hint())
                .isEqualTo("");
    }

    @Test
    void doesNotWaitForTasksOfNodesThatAreDown() {
        control.tasks.add(task(1, TaskState.RUNNING));
        Node node = Fakes.node();
        control.nodes.add(node.toBuilder()
                .setStatus(node.getStatus().toBuilder().setState(NodeStatus.State.DOWN))
                .build());
        CommandRunner.run(new ServiceWait(control, () -> now), session, "web", "--for", "removed");
        assertThat(session.stderr())
                .isEqualTo("WARNING! Tasks of service web may still run on nodes that are down: host1\n");
    }

    @Test
    void reportsWhatRemainsOnTimeout() {
        control.tasks.add(task(1, TaskState.RUNNING));
        assertThatThrownBy(() -> await(List.of(), "--for", "removed", "--timeout", "0"))
                .hasMessage("service web has not been removed after 0s: the service still exists");
    }
}
