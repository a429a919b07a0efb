package org.skep.scheduler.selection;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.skep.protocol.ImageName;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.rules.placement.PlacementNode;
import org.skep.scheduler.index.NodeIndex;
import org.skep.store.View;

/** Finds the nodes that lack a task's image. */
public record ImageAffinity(View view, NodeIndex index) {

    /**
     * Returns the nodes that are not known to have the task's image. A node has the image if the node reports the
     * image, or has started a task of the same service with the image. Returns no nodes if no node has it.
     *
     * @param failedNodeIds the nodes that recently failed to pull the image
     */
    public List<PlacementNode> nodesWithoutImage(Task task, Set<String> failedNodeIds) {
        String image = shortName(task);
        Set<String> startedOn = view.tasks().ofService(task.getServiceId()).stream()
                .filter(other ->
                        other.getStatus().hasRunningSince() || other.getStatus().getState() == TaskState.RUNNING)
                .filter(other -> shortName(other).equals(image))
                .map(Task::getNodeId)
                .filter(nodeId -> !failedNodeIds.contains(nodeId))
                .collect(Collectors.toSet());
        List<PlacementNode> without = index.all().stream()
                .filter(node -> !startedOn.contains(node.nodeId())
                        && !node.node().getDescription().getLocalImagesList().contains(image))
                .toList();
        return without.size() == index.all().size() ? List.of() : without;
    }

    /** Returns the nodes that the drain or the update in progress has not prepared for the task. */
    public List<PlacementNode> nodesWithoutPull(Task task) {
        Set<String> pulled = view.services()
                .get(task.getServiceId())
                .filter(service -> service.getSpecVersion().equals(task.getSpecVersion()))
                .map(service -> Set.copyOf(service.getUpdateStatus().getImage().getNodeIdsList()))
                .filter(ids -> task.getImageNodeIdsCount() == 0)
                .orElseGet(() -> Set.copyOf(task.getImageNodeIdsList()));
        return pulled.isEmpty()
                ? List.of()
                : index.all().stream()
                        .filter(node -> !pulled.contains(node.nodeId()))
                        .toList();
    }

    private static String shortName(Task task) {
        return ImageName.shortForm(task.getSpec().getContainer().getImage());
    }
}
