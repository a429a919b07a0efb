package org.skep.agent;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.skep.agent.request.LogSubscriptions;
import org.skep.agent.session.StatusReporter;
import org.skep.agent.state.TaskRecord;
import org.skep.agent.state.TaskStateStore;
import org.skep.agent.task.TaskContext;
import org.skep.agent.task.TaskManager;
import org.skep.agent.task.TaskStateMachine;
import org.skep.api.runtime.ContainerLabels;
import org.skep.protocol.AssignmentChange;
import org.skep.protocol.AssignmentsMessage;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.worker.WorkerTask;

/** The tasks of this node, each with its {@link TaskManager}. All methods run on the agent's event loop. */
final class AssignedTasks {

    private final TaskContext context;
    private final TaskStateStore stateStore;
    private final StatusReporter reporter;
    private final LogSubscriptions logs;
    private final Runnable onStatusChange;

    private final Map<String, TaskManager> tasks = new LinkedHashMap<>();

    /** Tasks that were assigned again during their removal, which cannot be cancelled. */
    private final Map<String, Task> reassigned = new HashMap<>();

    private final Set<String> restoredIds = new HashSet<>();
    private final List<CompletableFuture<List<String>>> leaveFutures = new ArrayList<>();
    private final List<String> leftoverTaskMessages = new ArrayList<>();

    AssignedTasks(
            TaskContext context,
            TaskStateStore stateStore,
            StatusReporter reporter,
            LogSubscriptions logs,
            Runnable onStatusChange) {
        this.context = context;
        this.stateStore = stateStore;
        this.reporter = reporter;
        this.logs = logs;
        this.onStatusChange = onStatusChange;
    }

    /** Loads the tasks of the previous daemon run, without starting any action. */
    void restore() {
        for (WorkerTask stored : stateStore.load()) {
            context.attachments().restore(stored);
            add(stored);
            restoredIds.add(stored.getTask().getId());
        }
    }

    /** @return null if this node has no such task */
    TaskManager get(String id) {
        return tasks.get(id);
    }

    List<TaskManager> all() {
        return List.copyOf(tasks.values());
    }

    Set<String> ids() {
        return Set.copyOf(tasks.keySet());
    }

    /** A restored task may run in any state, because a full disk can have prevented the write of its later states. */
    void rejectMovable(String problem) {
        all().stream()
                .filter(task -> !restoredIds.contains(task.task().getId()))
                .forEach(task -> task.rejectIfMovable(problem));
    }

    void advanceAll() {
        all().forEach(TaskManager::advance);
    }

    /** @return completes when no tasks remain, with the name and reason for each task that could not be removed */
    CompletionStage<List<String>> abandonAll() {
        CompletableFuture<List<String>> allRemoved = new CompletableFuture<>();
        leaveFutures.add(allRemoved);
        all().forEach(TaskManager::abandon);
        finishLeaveIfEmpty();
        return allRemoved;
    }

    void apply(AssignmentsMessage message) {

        Set<String> assigned = new HashSet<>();
        // Known tasks come first, because a new task gets anonymous volumes only from a task that is to be stopped.
        List<AssignmentChange> changes = new ArrayList<>(message.getChangesList());
        changes.sort(Comparator.comparing(
                change -> !tasks.containsKey(change.getAssignment().getTask().getId())));
        for (AssignmentChange change : changes) {
            if (!change.getAssignment().hasTask()) {
                continue;
            }
            Task task = change.getAssignment().getTask();
            if (change.getAction() == AssignmentChange.AssignmentAction.REMOVE) {
                remove(task.getId());
            } else {
                assigned.add(task.getId());
                assign(task);
            }
        }
        if (message.getType() == AssignmentsMessage.Type.COMPLETE) {
            tasks.keySet().stream()
                    .filter(id -> !assigned.contains(id))
                    .toList()
                    .forEach(this::remove);
        }
    }

    private void assign(Task task) {
        TaskManager existing = tasks.get(task.getId());
        if (existing != null && existing.isBeingRemoved()) {
            reassigned.put(task.getId(), task);
            return;
        }
        if (existing != null) {
            existing.update(task);
            if (existing.status().getState().getNumber()
                    > task.getStatus().getState().getNumber()) {
                // The manager's copy of the status is outdated, so report the status again.
                reporter.report(task.getId(), existing.status(), /* transientState= */ false);
            }
            return;
        }
        WorkerTask record = WorkerTask.newBuilder().setTask(task).build();
        stateStore.save(record);
        if (TaskStateMachine.isTerminal(task.getStatus().getState())) {
            // The manager waits for this node to confirm that the task is not running.
            reporter.report(task.getId(), task.getStatus(), /* transientState= */ false);
        }
        add(record).advance();
    }

    private TaskManager add(WorkerTask content) {
        String id = content.getTask().getId();
        TaskManager[] holder = new TaskManager[1];
        TaskManager manager = new TaskManager(
                context,
                new TaskRecord(stateStore, content),
                status -> onStatus(holder[0], status),
                () -> onTaskRemoved(id));
        holder[0] = manager;
        tasks.put(id, manager);
        return manager;
    }

    private void onStatus(TaskManager task, TaskStatus status) {
        int stateNumber = status.getState().getNumber();
        // A task with a health check stays STARTING until it is healthy, and an interactive task (label ATTENDED) until
        // a client attaches. The client waits for the STARTING status, so report the status without delay.
        ContainerSpec container = task.task().getSpec().getContainer();
        boolean mayStayStarting = stateNumber == TaskState.STARTING_VALUE
                && (container.hasHealthcheck() || container.containsLabels(ContainerLabels.ATTENDED));
        boolean transientState = !mayStayStarting
                && stateNumber < TaskState.RUNNING_VALUE
                && stateNumber < task.task().getDesiredState().getNumber();
        reporter.report(task.task().getId(), status, transientState);
        logs.offer(task);
        onStatusChange.run();
    }

    private void remove(String id) {
        reassigned.remove(id);
        TaskManager task = tasks.get(id);
        if (task != null) {
            reporter.forget(id);
            task.remove();
        }
    }

    private void onTaskRemoved(String id) {
        TaskManager task = tasks.remove(id);
        if (!task.leftoverReason().isEmpty()) {
            leftoverTaskMessages.add(TaskNames.full(task.task()) + ": " + task.leftoverReason());
        }
        reporter.forget(id);
        logs.onTaskRemoved(id);
        Task next = reassigned.remove(id);
        if (next != null && leaveFutures.isEmpty()) {
            assign(next);
        }
        finishLeaveIfEmpty();
    }

    private void finishLeaveIfEmpty() {
        if (!leaveFutures.isEmpty() && tasks.isEmpty()) {
            stateStore.clear();
            leaveFutures.forEach(future -> future.complete(List.copyOf(leftoverTaskMessages)));
            leaveFutures.clear();
        }
    }
}
