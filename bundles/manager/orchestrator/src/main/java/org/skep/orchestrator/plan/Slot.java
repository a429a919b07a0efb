package org.skep.orchestrator.plan;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.rules.Outdated;
import org.skep.rules.volume.OldCopies;
import org.skep.store.View;

/** The tasks of one slot of a service, oldest first, excluding tasks marked for removal. */
public record Slot(SlotKey key, List<Task> tasks) {

    public Slot {
        tasks = tasks.size() == 1
                ? List.copyOf(tasks)
                : tasks.stream().sorted(TaskStates.OLDEST_FIRST).toList();
    }

    public static SortedMap<SlotKey, Slot> of(Service service, View view) {
        SortedMap<SlotKey, List<Task>> grouped = new TreeMap<>();
        for (Task task : view.tasks().ofService(service.getId())) {
            if (!TaskStates.isMarkedForRemoval(task)) {
                grouped.computeIfAbsent(SlotKey.of(task, service), key -> new ArrayList<>(1))
                        .add(task);
            }
        }
        SortedMap<SlotKey, Slot> slots = new TreeMap<>();
        grouped.forEach((key, tasks) -> slots.put(key, new Slot(key, tasks)));
        return slots;
    }

    /** Returns one slot without scanning the others, or empty if it has no tasks. */
    public static Optional<Slot> of(Service service, View view, SlotKey key) {
        List<Task> tasks = allTasks(service, view, key)
                .filter(task -> !TaskStates.isMarkedForRemoval(task))
                .toList();
        return tasks.isEmpty() ? Optional.empty() : Optional.of(new Slot(key, tasks));
    }

    /** Returns the slot's tasks, including tasks marked for removal, which hold resources until they have stopped. */
    public static Stream<Task> allTasks(Service service, View view, SlotKey key) {
        Collection<Task> candidates = key.nodeId().isEmpty()
                ? view.tasks().inSlot(service.getId(), key.number())
                : view.tasks().onNode(key.nodeId());
        return candidates.stream()
                .filter(task -> task.getServiceId().equals(service.getId()) && !PreStartSteps.isStep(task));
    }

    public List<Task> activeTasks() {
        return tasks.stream().filter(TaskStates::isActive).toList();
    }

    public Slot without(Collection<Task> excluded) {
        return new Slot(
                key, tasks.stream().filter(task -> !excluded.contains(task)).toList());
    }

    /** Splits the slot of a job by the iterations of its tasks. Each run of an on-demand job is an iteration. */
    public Map<Long, Slot> byIteration() {
        return tasks.stream()
                .collect(Collectors.groupingBy(
                        task -> task.getJobIteration().getIndex(),
                        Collectors.collectingAndThen(Collectors.toList(), group -> new Slot(key, group))));
    }

    public Task newest() {
        return tasks.getLast();
    }

    public boolean isRunning() {
        return tasks.stream().anyMatch(task -> TaskStates.isActive(task) && TaskStates.isRunning(task));
    }

    /** Returns the task that serves the slot, or has served it before a stop. */
    public Task current() {
        return Collections.max(tasks, OldCopies.CURRENT_TASK_LAST);
    }

    /** Returns whether the slot has an active task, or its last task ended and must not be restarted. */
    public boolean isFilled() {
        return tasks.stream().anyMatch(TaskStates::isActive) || !RestartRules.shouldRestart(newest(), this);
    }

    /** Returns whether the slot has an outdated task and no up-to-date task that is running. */
    public boolean isDirty(Service service, View view) {
        List<Task> activeTasks = activeTasks();
        if (activeTasks.isEmpty()) {
            return Outdated.test(newest(), service, view.nodes()::get);
        }
        boolean anyOutdated = false;
        for (Task task : activeTasks) {
            boolean taskOutdated = Outdated.test(task, service, view.nodes()::get);
            if (!taskOutdated && TaskStates.isRunning(task)) {
                return false;
            }
            anyOutdated |= taskOutdated;
        }
        return anyOutdated;
    }
}
