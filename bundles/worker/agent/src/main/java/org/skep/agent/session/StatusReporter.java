package org.skep.agent.session;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.UpdateTaskStatusRequest.TaskStatusUpdate;
import org.skep.protocol.session.WorkerSession;
import org.skep.store.loop.Loop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the latest status of each task to the manager, across session failures. Only one batch is in flight at a
 * time, so statuses stay in order. Must be called on the agent's event loop.
 *
 * <p>A transient state, such as PREPARING, is reported only if the task is still in that state after a short delay,
 * because every reported status causes a write on all managers.
 */
public final class StatusReporter {

    private static final Logger LOG = LoggerFactory.getLogger(StatusReporter.class);

    private static final Duration TRANSIENT_STATE_DELAY = Duration.ofSeconds(1);

    private final Loop loop;
    private final Consumer<String> onRejected;
    private final Map<String, TaskStatus> pending = new LinkedHashMap<>();
    /** Statuses with a transient state, by task ID. They move to {@link #pending} when the delay ends. */
    private final Map<String, TaskStatus> transientStatuses = new LinkedHashMap<>();

    private Optional<WorkerSession> session = Optional.empty();
    private boolean sending;
    private boolean flushScheduled;

    /** @param onRejected receives the reason when the manager rejects a batch, and must end the session */
    public StatusReporter(Loop loop, Consumer<String> onRejected) {
        this.loop = loop;
        this.onRejected = onRejected;
    }

    /** @param transientState whether the task is expected to leave this state soon */
    public void report(String taskId, TaskStatus status, boolean transientState) {
        TaskStatus unsent = transientStatuses.getOrDefault(taskId, pending.get(taskId));
        if (unsent != null && unsent.getState().getNumber() > status.getState().getNumber()) {
            return;
        }
        boolean stateUnchanged = unsent != null && unsent.getState() == status.getState();
        if (transientState && !stateUnchanged) {
            transientStatuses.put(taskId, status);
            scheduleFlush();
        } else {
            transientStatuses.remove(taskId);
            pending.put(taskId, status);
            send();
        }
    }

    private void scheduleFlush() {
        if (flushScheduled) {
            return;
        }
        flushScheduled = true;
        loop.after(TRANSIENT_STATE_DELAY, () -> {
            flushScheduled = false;
            pending.putAll(transientStatuses);
            transientStatuses.clear();
            send();
        });
    }

    public void forget(String taskId) {
        transientStatuses.remove(taskId);
        pending.remove(taskId);
    }

    public void opened(WorkerSession opened) {
        session = Optional.of(opened);
        sending = false;
        send();
    }

    public void closed() {
        session = Optional.empty();
    }

    private void send() {
        if (sending || pending.isEmpty() || session.isEmpty()) {
            return;
        }
        sending = true;
        WorkerSession target = session.get();
        Map<String, TaskStatus> batch = new LinkedHashMap<>(pending);
        List<TaskStatusUpdate> updates = new ArrayList<>();
        batch.forEach((id, status) -> updates.add(
                TaskStatusUpdate.newBuilder().setTaskId(id).setStatus(status).build()));
        target.updateTaskStatus(updates)
                .whenComplete((done, failure) -> loop.execute(() -> onSent(target, batch, failure)));
    }

    private void onSent(WorkerSession target, Map<String, TaskStatus> batch, Throwable failure) {
        if (session.filter(current -> current == target).isEmpty()) {
            return;
        }
        if (failure != null) {
            // The pending statuses are sent in the next session.
            LOG.debug("status not delivered", failure);
            onRejected.accept("the manager rejected a status update: " + failure.getMessage());
            return;
        }
        sending = false;
        batch.forEach(pending::remove);
        send();
    }
}
