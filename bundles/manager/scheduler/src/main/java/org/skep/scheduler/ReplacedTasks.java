package org.skep.scheduler;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.skep.protocol.Task;
import org.skep.rules.ConstraintRejection;
import org.skep.rules.placement.PlacementNode;
import org.skep.rules.placement.TaskRequirements;
import org.skep.scheduler.index.NodeIndex;
import org.skep.store.View;

/**
 * Finds the old tasks that pending tasks replace: tasks with an older spec, and tasks that the constraint enforcer
 * rejected.
 */
record ReplacedTasks(View view, NodeIndex index) {

    /** Returns the tasks that the given pending task replaces: the old tasks in its slot that still hold resources. */
    List<Task> of(Task task) {
        if (task.getServiceId().isEmpty()) {
            return List.of();
        }
        Collection<Task> candidates = task.getNodeId().isEmpty()
                ? view.tasks().inSlot(task.getServiceId(), task.getSlot())
                : view.tasks().onNode(task.getNodeId());
        return candidates.stream()
                .filter(other -> other.getServiceId().equals(task.getServiceId())
                        && other.getSlot() == task.getSlot()
                        && (!other.getSpecVersion().equals(task.getSpecVersion())
                                || ConstraintRejection.mayStillRun(other))
                        && PlacementNode.holdsResources(other))
                .toList();
    }

    /** Returns a replaced task whose node could take the pending task once the replaced task has stopped. */
    Optional<Task> findBlocking(Task task, TaskRequirements requirements) {
        return of(task).stream()
                .filter(other -> index.get(other.getNodeId())
                        .filter(node -> node.fitsWithout(other, requirements))
                        .isPresent())
                .findFirst();
    }
}
