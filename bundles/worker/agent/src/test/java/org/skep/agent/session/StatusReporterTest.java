package org.skep.agent.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.UpdateTaskStatusRequest.TaskStatusUpdate;
import org.skep.protocol.session.WorkerSession;
import org.skep.store.loop.Loop;

class StatusReporterTest {

    private final List<String> reported = new ArrayList<>();
    private final List<CompletableFuture<Void>> responses = new ArrayList<>();
    private final List<Runnable> timers = new ArrayList<>();

    private final StatusReporter reporter = new StatusReporter(
            new Loop() {
                @Override
                public void execute(Runnable task) {
                    task.run();
                }

                @Override
                public Instant now() {
                    return Instant.EPOCH;
                }

                @Override
                public void close() {}

                @Override
                public Timer after(Duration delay, Runnable task) {
                    timers.add(task);
                    return () -> timers.remove(task);
                }
            },
            reason -> {});

    StatusReporterTest() {
        Class<?>[] types = {WorkerSession.class};
        reporter.opened((WorkerSession) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                types,
                (session, method, arguments) -> recordBatch((List<?>) arguments[0])));
    }

    private CompletableFuture<Void> recordBatch(List<?> updates) {
        reported.add(updates.stream()
                .map(TaskStatusUpdate.class::cast)
                .map(update -> update.getTaskId() + " " + update.getStatus().getState())
                .toList()
                .toString());
        CompletableFuture<Void> answer = new CompletableFuture<>();
        responses.add(answer);
        return answer;
    }

    @Test
    void skipsTransientStates() {
        report("a", TaskState.PREPARING, true);
        report("a", TaskState.STARTING, true);
        assertThat(reported).isEmpty();
        report("a", TaskState.RUNNING, false);
        assertThat(reported).containsExactly("[a RUNNING]");
    }

    @Test
    void doesNotBatchTransientStatesOfOtherTasks() {
        report("a", TaskState.PREPARING, true);
        report("b", TaskState.RUNNING, false);
        assertThat(reported).containsExactly("[b RUNNING]");
    }

    @Test
    void reportsTransientStateThatPersists() {
        report("a", TaskState.PREPARING, true);
        report("b", TaskState.PREPARING, true);
        assertThat(timers).hasSize(1);
        timers.remove(0).run();
        assertThat(reported).containsExactly("[a PREPARING, b PREPARING]");
    }

    @Test
    void delaysTransientStateThatArrivesDuringBatch() {
        report("a", TaskState.RUNNING, false);
        report("b", TaskState.STARTING, true);
        responses.get(0).complete(null);
        assertThat(reported).containsExactly("[a RUNNING]");
        timers.remove(0).run();
        assertThat(reported).containsExactly("[a RUNNING]", "[b STARTING]");
    }

    @Test
    void reportsBlockedTaskImmediately() {
        report("a", TaskState.PREPARING, true);
        report("a", TaskState.PREPARING, true);
        assertThat(reported).containsExactly("[a PREPARING]");
    }

    private void report(String task, TaskState state, boolean transientState) {
        reporter.report(task, TaskStatus.newBuilder().setState(state).build(), transientState);
    }
}
