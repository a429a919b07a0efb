package org.skep.orchestrator.plan;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.skep.protocol.Task;
import org.skep.protocol.TaskOrBuilder;
import org.skep.rules.volume.OldCopies;

/**
 * Selects the task whose anonymous volumes pass to a slot's next task ({@code Task.predecessor_id}). A node cannot
 * select that task, because the replica may have run on another node since the node's last task.
 */
public final class Predecessors {

    private Predecessors() {}

    /** Returns the predecessor of a new task. Each run of a job starts without a predecessor. */
    static Optional<String> find(Slot slot, TaskOrBuilder next) {
        List<Task> tasks = slot.tasks().stream()
                .filter(task -> task.getJobIteration().equals(next.getJobIteration()))
                .toList();
        return tasks.stream()
                .filter(TaskStates::isActive)
                .findFirst()
                .or(() -> tasks.stream().max(OldCopies.CURRENT_TASK_LAST))
                .map(Predecessors::forReplacementOf);
    }

    /** A task that has not started is skipped, because its node may never have received or prepared the task. */
    public static String forReplacementOf(Task task) {
        boolean started =
                TaskStates.runningSince(task).isPresent() || task.getStatus().getAnonymousVolumesCount() > 0;
        return started || task.getPredecessorId().isEmpty() ? task.getId() : task.getPredecessorId();
    }

    /** Returns the IDs of the tasks whose anonymous volumes a task of the slot can still get. */
    public static Set<String> needed(Slot slot) {
        return slot.tasks().stream()
                .filter(task -> TaskStates.isActive(task) || task.equals(slot.newest()) || task.equals(slot.current()))
                .map(Predecessors::forReplacementOf)
                .collect(Collectors.toSet());
    }
}
