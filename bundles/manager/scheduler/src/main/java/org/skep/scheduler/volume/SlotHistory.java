package org.skep.scheduler.volume;

import java.util.Optional;
import java.util.stream.Stream;
import org.skep.protocol.LogPosition;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.rules.placement.NodeFilter;
import org.skep.rules.placement.PlacementNode;
import org.skep.rules.placement.TaskRequirements;
import org.skep.rules.volume.OldCopies;
import org.skep.rules.volume.Sources;
import org.skep.store.View;

/** The earlier tasks of a pending task's slot. */
record SlotHistory(View view, Task task, Optional<Task> previous) {
    SlotHistory(View view, Task task) {
        this(view, task, assigned(view, task).max(LogPosition.OLDEST_TASK_FIRST));
    }

    private static Stream<Task> assigned(View view, Task task) {
        return view.tasks().inSlot(task.getServiceId(), task.getSlot()).stream()
                .filter(other -> !other.getId().equals(task.getId())
                        && !other.getNodeId().isEmpty());
    }

    boolean wasOn(PlacementNode node) {
        return previous.filter(other -> other.getNodeId().equals(node.nodeId())).isPresent();
    }

    boolean hasStartedOn(String nodeId) {
        return assigned(view, task)
                .anyMatch(other -> other.getNodeId().equals(nodeId)
                        && other.getStatus().getStateValue() >= TaskState.STARTING_VALUE
                        && other.getStatus().getState() != TaskState.REJECTED);
    }

    /** Returns the node on which a stopped task, or a removed replica, has left an anonymous volume for this task. */
    Optional<String> nodeOfAnonymousData() {
        return view.tasks()
                .get(task.getPredecessorId())
                .filter(predecessor -> !PlacementNode.active(predecessor) && Sources.hasAnonymousData(predecessor))
                .map(Task::getNodeId)
                .or(() -> new OldCopies(view)
                        .findNodeOfReplica(task)
                        .filter(_ -> view.tasks()
                                .get(task.getPredecessorId())
                                .filter(PlacementNode::active)
                                .isEmpty()));
    }

    /** The resources of the previous task count as free, because they are released before the new task starts. */
    boolean fits(PlacementNode node, TaskRequirements requirements) {
        return NodeFilter.findRejecting(node, requirements).isEmpty()
                || wasOn(node)
                        && !PlacementNode.active(previous.get())
                        && PlacementNode.holdsResources(previous.get())
                        && requirements.reservations().getGenericCount() == 0
                        && node.fitsWithout(previous.get(), requirements);
    }
}
