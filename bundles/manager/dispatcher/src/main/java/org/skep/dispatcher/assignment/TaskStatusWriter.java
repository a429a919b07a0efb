package org.skep.dispatcher.assignment;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.dispatcher.text.DispatcherErrors;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.Times;
import org.skep.protocol.UpdateTaskStatusRequest.TaskStatusUpdate;
import org.skep.rules.ConstraintRejection;
import org.skep.store.Store;
import org.skep.store.Transaction;
import org.skep.store.loop.Batches;
import org.skep.store.loop.Loop;

/**
 * Stores the task statuses that nodes report. A report is written immediately unless a write is in progress, in which
 * case it joins the next batch. Unknown states are ignored.
 */
public final class TaskStatusWriter {

    private final Store store;
    private final Loop loop;
    private final String leaderId;

    private final Object lock = new Object();
    private List<Report> waiting = new ArrayList<>();
    private boolean writing;
    private boolean closed;

    public TaskStatusWriter(Store store, Loop loop, String leaderId) {
        this.store = store;
        this.loop = loop;
        this.leaderId = leaderId;
    }

    private record Report(String nodeId, List<TaskStatusUpdate> updates, CompletableFuture<Void> stored) {}

    public CompletionStage<Void> add(String nodeId, List<TaskStatusUpdate> updates) {
        List<TaskStatusUpdate> supported = updates.stream()
                .filter(update -> StatusSanitizer.hasKnownState(update.getStatus()))
                .toList();
        Report report = new Report(nodeId, supported, new CompletableFuture<>());
        synchronized (lock) {
            if (closed) {
                return CompletableFuture.failedStage(leadershipLost());
            }
            waiting.add(report);
            if (writing) {
                return report.stored();
            }
            writing = true;
        }
        loop.execute(this::writeNextBatch);
        return report.stored();
    }

    private void writeNextBatch() {
        List<Report> batch = new ArrayList<>();
        synchronized (lock) {
            int updateCount = 0;
            while (!waiting.isEmpty() && (updateCount == 0 || updateCount < Batches.CHANGES)) {
                Report next = waiting.remove(0);
                updateCount += next.updates().size();
                batch.add(next);
            }
            if (batch.isEmpty()) {
                writing = false;
                return;
            }
        }
        store.updateAsync(tx -> apply(tx, batch, loop.now())).whenComplete((rejected, failure) -> {
            for (Report report : batch) {
                if (failure != null) {
                    report.stored().completeExceptionally(failure);
                } else if (rejected.contains(report)) {
                    report.stored().completeExceptionally(wrongNode(report));
                } else {
                    report.stored().complete(null);
                }
            }
            loop.execute(this::writeNextBatch);
        });
    }

    /** @return the reports that were rejected as a whole because they include another node's task */
    private List<Report> apply(Transaction tx, List<Report> batch, Instant now) {
        List<Report> rejected = new ArrayList<>();
        for (Report report : batch) {
            boolean belongsToOtherNode =
                    report.updates().stream().anyMatch(update -> belongsToOtherNode(tx, report, update));
            if (belongsToOtherNode) {
                rejected.add(report);
            } else {
                report.updates().forEach(update -> apply(tx, update, now));
            }
        }
        return rejected;
    }

    /**
     * Returns whether the task is assigned to a different node. A task without a node, which can occur after the Raft
     * log is restored, does not count.
     */
    private static boolean belongsToOtherNode(Transaction tx, Report report, TaskStatusUpdate update) {
        return tx.tasks()
                .get(update.getTaskId())
                .map(Task::getNodeId)
                .filter(owner -> !owner.isEmpty() && !owner.equals(report.nodeId()))
                .isPresent();
    }

    private void apply(Transaction tx, TaskStatusUpdate update, Instant now) {
        Task task = tx.tasks().get(update.getTaskId()).orElse(null);
        if (task == null || task.getNodeId().isEmpty()) {
            return;
        }
        TaskStatus before = task.getStatus();
        TaskStatus after = withoutManagerFields(StatusSanitizer.sanitize(update.getStatus(), now));
        // If a manager rejected the task because of its constraints, keep that rejection when the node reports the
        // stop.
        if (ConstraintRejection.test(task) && after.getState().getNumber() > TaskState.RUNNING_VALUE) {
            after = ConstraintRejection.ended(after);
        }
        boolean backwards = after.getState().getNumber() < before.getState().getNumber();
        if (backwards || after.equals(withoutManagerFields(before))) {
            return;
        }
        tx.update(task.toBuilder()
                .setStatus(withManagerFields(after, before, now).setAppliedIndex(tx.index()))
                .build());
    }

    private TaskStatus.Builder withManagerFields(TaskStatus after, TaskStatus before, Instant now) {
        TaskStatus.Builder status = after.toBuilder().setAppliedBy(leaderId).setAppliedAt(Times.timestamp(now));
        if (before.hasRunningSince()) {
            status.setRunningSince(before.getRunningSince());
        } else if (after.getState() == TaskState.RUNNING) {
            status.setRunningSince(Times.timestamp(now));
        }
        return status;
    }

    private static TaskStatus withoutManagerFields(TaskStatus status) {
        return status.toBuilder()
                .clearAppliedBy()
                .clearAppliedAt()
                .clearAppliedIndex()
                .clearRunningSince()
                .build();
    }

    private static SkepException wrongNode(Report report) {
        return SkepException.user(
                DispatcherErrors.NOT_YOUR_TASK, "node " + report.nodeId() + " reported on a task of another node", "");
    }

    private static SkepException leadershipLost() {
        return SkepException.state(ErrorCodes.NO_LEADER, "this manager is no longer the leader", "");
    }

    public void close() {
        List<Report> remaining;
        synchronized (lock) {
            closed = true;
            remaining = waiting;
            waiting = new ArrayList<>();
        }
        remaining.forEach(report -> report.stored().completeExceptionally(leadershipLost()));
    }
}
