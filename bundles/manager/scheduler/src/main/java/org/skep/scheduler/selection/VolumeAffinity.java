package org.skep.scheduler.selection;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.protocol.Mount;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.scheduler.index.NodeIndex;
import org.skep.scheduler.index.RecentFailures;
import org.skep.store.View;
import org.skep.store.placement.NodeFilter;
import org.skep.store.placement.PlacementNode;
import org.skep.store.placement.TaskRequirements;
import org.skep.store.volume.VolumeUse;

/** Schedules a replacement task on the node that holds the data of its local volumes. */
public record VolumeAffinity(View view, NodeIndex index, RecentFailures failures) {

    /** Returns whether the task mounts a named volume whose data stays on the node. */
    public boolean hasLocalData(Task task) {
        return !task.getServiceId().isEmpty() && localMounts(task).findAny().isPresent();
    }

    public List<Volume> localVolumes(Task task) {
        return localMounts(task)
                .flatMap(mount -> new VolumeUse(view).volume(task, mount).stream())
                .toList();
    }

    private Stream<Mount> localMounts(Task task) {
        return VolumeUse.mounts(task.getSpec()).stream()
                .filter(mount -> new VolumeUse(view).classify(task, mount).isLocal());
    }

    /**
     * Returns the node of the slot's previous task, if that node can take the task. The node is preferred even if tasks
     * keep failing there, because every other node lacks the data. The exception is a faulty node on which none of the
     * slot's tasks ever started, because no data was written there.
     */
    public Optional<PlacementNode> findPreviousNode(Task task, TaskRequirements requirements) {
        return findPreviousTask(task)
                .filter(previous -> !failures.faultyNodes(requirements.key()).containsKey(previous.getNodeId())
                        || otherSlotTasks(task).anyMatch(other -> hasStarted(other, previous.getNodeId())))
                .flatMap(previous ->
                        index.get(previous.getNodeId()).filter(node -> canTake(node, requirements, previous)));
    }

    /** Returns the newest other task of the slot that was assigned to a node. */
    public Optional<Task> findPreviousTask(Task task) {
        return otherSlotTasks(task)
                .max(Comparator.comparing(other -> Times.instant(other.getMeta().getCreatedAt())));
    }

    private Stream<Task> otherSlotTasks(Task task) {
        return view.tasks().inSlot(task.getServiceId(), task.getSlot()).stream()
                .filter(other -> !other.getId().equals(task.getId())
                        && !other.getNodeId().isEmpty());
    }

    private static boolean hasStarted(Task task, String nodeId) {
        TaskState state = task.getStatus().getState();
        return task.getNodeId().equals(nodeId)
                && state.getNumber() >= TaskState.STARTING_VALUE
                && state != TaskState.REJECTED;
    }

    /**
     * Returns whether the node can take the task. Resources that the previous task still holds count as free, because
     * they are released before the new task starts.
     */
    private static boolean canTake(PlacementNode node, TaskRequirements requirements, Task previous) {
        return NodeFilter.findRejecting(node, requirements).isEmpty()
                || !PlacementNode.active(previous)
                        && PlacementNode.holdsResources(previous)
                        && requirements.reservations().getGenericCount() == 0
                        && node.fitsWithout(previous, requirements);
    }
}
