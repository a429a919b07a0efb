package org.skep.scheduler;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.skep.protocol.Task;
import org.skep.rules.placement.PendingReason;
import org.skep.rules.placement.TaskRequirements;
import org.skep.rules.volume.DrainRules;
import org.skep.store.View;

/** The pending tasks of one group, and the reason why they cannot be scheduled. */
final class PendingGroup {

    private final TaskGroup groupKey;
    private final Map<String, Task> tasks = new LinkedHashMap<>();
    private final Map<String, Task> needStatusUpdate = new LinkedHashMap<>();
    /**
     * The IDs of pending tasks that replace a task which still holds resources. Their status is refreshed on every
     * pass, because the blocking task may change.
     */
    private final Set<String> replacements = new HashSet<>();

    /** By the ID of the task. */
    private final Map<String, String> drainedNodeIds = new HashMap<>();

    private TaskRequirements requirements;
    private PendingReason reason = PendingReason.of("");
    private boolean blocked;
    private boolean waitingForDependencies;

    PendingGroup(TaskGroup groupKey) {
        this.groupKey = groupKey;
    }

    TaskGroup groupKey() {
        return groupKey;
    }

    /** @throws org.skep.rules.InvalidConstraintException if a constraint is invalid */
    TaskRequirements requirements(View view) {
        if (requirements == null) {
            requirements = TaskRequirements.of(first(), view);
        }
        return requirements;
    }

    /** Returns false if the requirements have not been computed or are invalid. */
    boolean requirementsMatch(Predicate<TaskRequirements> condition) {
        return requirements != null && condition.test(requirements);
    }

    /** Discards the cached requirements, which depend on volumes. */
    void invalidateRequirements() {
        requirements = null;
    }

    /** @return whether the task was not in the group before */
    boolean put(Task task) {
        boolean added = tasks.put(task.getId(), task) == null;
        if (added || needStatusUpdate.containsKey(task.getId())) {
            needStatusUpdate.put(task.getId(), task);
        }
        if (!task.getDrainedNodeId().isEmpty()) {
            drainedNodeIds.put(task.getId(), task.getDrainedNodeId());
        }
        return added;
    }

    void remove(String taskId) {
        tasks.remove(taskId);
        needStatusUpdate.remove(taskId);
        replacements.remove(taskId);
        drainedNodeIds.remove(taskId);
    }

    /** Returns the task that has waited longest, or null. */
    Task first() {
        return tasks.isEmpty() ? null : tasks.values().iterator().next();
    }

    List<Task> all() {
        return List.copyOf(tasks.values());
    }

    boolean isEmpty() {
        return tasks.isEmpty();
    }

    /** Returns whether the last attempt to schedule the group failed. */
    boolean blocked() {
        return blocked;
    }

    /** Allows another scheduling attempt. */
    void unblock() {
        blocked = false;
        waitingForDependencies = false;
    }

    /** Returns whether the tasks wait for other services, regardless of capacity. */
    boolean waitingForDependencies() {
        return waitingForDependencies;
    }

    /**
     * Records why the remaining tasks cannot be scheduled.
     *
     * @param onDependencies whether they wait for other services rather than for a suitable node
     */
    void block(PendingReason newReason, boolean onDependencies) {
        blocked = true;
        waitingForDependencies = onDependencies;
        if (newReason.cause().equals(reason.cause())) {
            // Only the node counts changed. Update one task instead of possibly thousands.
            needStatusUpdate.put(first().getId(), first());
        } else {
            needStatusUpdate.putAll(tasks);
        }
        reason = newReason;
        replacements.forEach(id -> needStatusUpdate.put(id, tasks.get(id)));
    }

    /** Records that the pending task replaces a task that still holds resources. */
    void markAsReplacement(Task task) {
        replacements.add(task.getId());
    }

    /** Returns the task that the pending task replaces, if the replaced task is the only obstacle to scheduling. */
    Optional<Task> findBlockingTask(Task task, ReplacedTasks replaced) {
        return Optional.ofNullable(requirements).flatMap(known -> replaced.findBlocking(task, known));
    }

    /** Whether a drain has taken a task from a node that is no longer drained. */
    boolean hasReturningTasks(View view) {
        return !drainedNodeIds.values().stream().allMatch(new DrainRules(view)::isDrained);
    }

    boolean hasReplacements() {
        return !replacements.isEmpty();
    }

    PendingReason reason() {
        return reason;
    }

    /** Returns the tasks whose status lacks the current reason, and marks them as updated. */
    Collection<Task> takeTasksToUpdate() {
        List<Task> all = new ArrayList<>(needStatusUpdate.values());
        needStatusUpdate.clear();
        return all;
    }
}
