package org.skep.agent.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.skep.agent.task.TaskStateMachine.Action;
import org.skep.agent.task.TaskStateMachine.Outcome;
import org.skep.api.runtime.TaskExit;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;

class TaskStateMachineTest {

    @ParameterizedTest
    @CsvSource({
        // observed, desired, act
        "ASSIGNED,  RUNNING,  ACCEPT",
        "ACCEPTED,  RUNNING,  PREPARE",
        "PREPARING, RUNNING,  PREPARE",
        "READY,     READY,    NONE",
        "READY,     RUNNING,  START",
        "READY,     COMPLETE, START",
        "STARTING,  RUNNING,  START",
        "RUNNING,   RUNNING,  WATCH",
        "RUNNING,   COMPLETE, WATCH",
        "ASSIGNED,  READY,    ACCEPT",
        "PREPARING, READY,    PREPARE",
        "ASSIGNED,  SHUTDOWN, STOP",
        "PREPARING, SHUTDOWN, STOP",
        "READY,     SHUTDOWN, STOP",
        "RUNNING,   SHUTDOWN, STOP",
        "RUNNING,   REMOVE,   STOP",
        "COMPLETE,  RUNNING,  NONE",
        "COMPLETE,  SHUTDOWN, NONE",
        "SHUTDOWN,  REMOVE,   NONE",
        "FAILED,    RUNNING,  NONE",
        "REJECTED,  RUNNING,  NONE",
        "ORPHANED,  REMOVE,   NONE",
        "NEW,       RUNNING,  NONE",
        "PENDING,   RUNNING,  NONE",
    })
    void choosesNextAction(TaskState observed, TaskState desired, Action action) {
        assertThat(TaskStateMachine.nextAction(observed, desired)).isEqualTo(action);
    }

    @ParameterizedTest
    @CsvSource({
        // observed, act, state, message
        "ASSIGNED,  ACCEPT,  ACCEPTED, accepted",
        "PREPARING, PREPARE, READY,    prepared",
        "STARTING,  START,   RUNNING,  started",
        "ASSIGNED,  STOP,    SHUTDOWN, shutdown",
        "RUNNING,   STOP,    SHUTDOWN, shutdown",
    })
    void advancesWhenActionSucceeds(TaskState observed, Action action, TaskState state, String message) {
        TaskStatus after = TaskStateMachine.statusAfter(status(observed), action, new Outcome.Done());
        assertThat(after.getState()).isEqualTo(state);
        assertThat(after.getMessage()).isEqualTo(message);
        assertThat(after.getErr()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "ACCEPTED,  PREPARE, REJECTED",
        "PREPARING, PREPARE, REJECTED",
        "STARTING,  START,   FAILED",
        "RUNNING,   WATCH,   FAILED",
    })
    void terminatesWithDriverError(TaskState observed, Action action, TaskState state) {
        TaskStatus after = TaskStateMachine.statusAfter(status(observed), action, new Outcome.Failed("no such image"));
        assertThat(after.getState()).isEqualTo(state);
        assertThat(after.getErr()).isEqualTo("no such image");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "0   | ''              | COMPLETE | ''",
                "1   | ''              | FAILED   | task: non-zero exit (1)",
                "137 | out of memory   | FAILED   | task: non-zero exit (137): out of memory",
                "0   | unhealthy       | FAILED   | task: unhealthy",
                "-1  | lost            | FAILED   | task: lost",
                "-1  | ''              | FAILED   | task: exit status unknown",
            })
    void reportsExitStatus(int code, String reason, TaskState state, String error) {
        TaskStatus after = TaskStateMachine.statusAfter(
                status(TaskState.RUNNING), Action.WATCH, new Outcome.Exited(new TaskExit(code, reason)));
        assertThat(after.getState()).isEqualTo(state);
        assertThat(after.getErr()).isEqualTo(error);
    }

    @Test
    void reportsWaitingReason() {
        TaskStatus after = TaskStateMachine.statusAfter(
                status(TaskState.PREPARING), Action.PREPARE, new Outcome.Waiting("no volume driver nfs"));
        assertThat(after.getState()).isEqualTo(TaskState.PREPARING);
        assertThat(after.getMessage()).isEqualTo("no volume driver nfs");
        assertThat(TaskStateMachine.statusAfter(after, Action.PREPARE, new Outcome.Retry("engine is down")))
                .extracting(TaskStatus::getState, TaskStatus::getMessage)
                .containsExactly(TaskState.PREPARING, "engine is down");
    }

    @Test
    void reportsStartRetryAsError() {
        TaskStatus kept =
                TaskStateMachine.statusAfter(status(TaskState.STARTING), Action.START, new Outcome.Retry("unhealthy"));
        assertThat(kept.getErr()).isEqualTo("unhealthy");
        assertThat(TaskStateMachine.statusAfter(kept, Action.START, new Outcome.Done()))
                .extracting(TaskStatus::getState, TaskStatus::getErr)
                .containsExactly(TaskState.RUNNING, "");
    }

    @Test
    void keepsRunningStateWhenRuntimeIsUnavailable() {
        TaskStatus running = status(TaskState.RUNNING);
        assertThat(TaskStateMachine.statusAfter(
                        running, Action.WATCH, new Outcome.Waiting("no runtime driver is available")))
                .isSameAs(running);
        assertThat(TaskStateMachine.statusAfter(running, Action.WATCH, new Outcome.Retry("engine is down")))
                .isSameAs(running);
    }

    @ParameterizedTest
    @EnumSource(Action.class)
    void keepsStatusWhenInterrupted(Action action) {
        TaskStatus status = status(TaskState.PREPARING);
        assertThat(TaskStateMachine.statusAfter(status, action, new Outcome.Interrupted()))
                .isSameAs(status);
    }

    @Test
    void neverMovesToEarlierState() {
        assertThatThrownBy(
                        () -> TaskStateMachine.statusAfter(status(TaskState.FAILED), Action.STOP, new Outcome.Done()))
                .isInstanceOf(IllegalStateException.class);
    }

    private static TaskStatus status(TaskState state) {
        return TaskStatus.newBuilder().setState(state).setMessage("before").build();
    }
}
