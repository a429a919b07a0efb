package org.skep.orchestrator.update;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.skep.orchestrator.plan.NodeCapacity;
import org.skep.orchestrator.plan.TaskStates;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec.Availability;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.placement.NodeRules;
import org.skep.protocol.placement.Outdated;
import org.skep.protocol.placement.Platforms;
import org.skep.protocol.placement.PublishedPorts;
import org.skep.protocol.placement.PublishedPorts.HostPort;
import org.skep.store.View;
import org.skep.store.volume.VolumeUse;

/** The nodes that may run the new tasks of an update. The scheduler can reject more nodes, but accepts no others. */
record SuitableNodes(View view, Service service) {

    private static final String NO_ROOM = "no suitable node has the resources and host ports that a new task needs";

    List<Node> all() {
        return view.nodes().all().stream()
                .filter(node -> !TaskStates.isDown(node) && node.getSpec().getAvailability() == Availability.ACTIVE)
                .filter(NodeRules::isHealthy)
                .filter(node -> Outdated.meetsConstraints(node, service)
                        && Platforms.allows(
                                service.getSpec().getTask().getPlacement().getPlatformsList(), node))
                .toList();
    }

    /**
     * Returns why the new tasks could not run, even after the old tasks have stopped. New constraints may end a global
     * service on purpose, and its tasks cannot move to other nodes.
     */
    Optional<String> findObstacle(List<Task> oldTasks) {
        List<Node> nodes = all();
        if (service.getSpec().hasGlobal()) {
            Set<String> oldNodes = oldTasks.stream().map(Task::getNodeId).collect(Collectors.toSet());
            List<Node> current = nodes.stream()
                    .filter(node -> oldNodes.contains(node.getId()))
                    .toList();
            return Optional.of(NO_ROOM)
                    .filter(any -> !current.isEmpty() && current.stream().noneMatch(this::hasRoom));
        }
        if (nodes.isEmpty()) {
            return Optional.of(
                    "no suitable node is active and healthy, and meets the constraints and the platform of the new tasks");
        }
        return Optional.of(NO_ROOM).filter(any -> nodes.stream().noneMatch(this::hasRoom));
    }

    /** Returns why the replacement of an old task could not start, if the replacement needs the old task's node. */
    Optional<String> findUnhealthyNode(List<Task> oldTasks) {
        VolumeUse volumes = new VolumeUse(view);
        return oldTasks.stream()
                .flatMap(task -> view
                        .nodes()
                        .get(task.getNodeId())
                        .filter(node -> !NodeRules.isHealthy(node))
                        .filter(node -> service.getSpec().hasGlobal()
                                || volumes.volumes(task).stream()
                                        .anyMatch(volume -> VolumeLocations.isCurrentOn(volume, node.getId())))
                        .stream())
                .findFirst()
                .map(node -> "node " + Names.of(node) + " cannot start the new task: "
                        + node.getDescription().getProblem());
    }

    private boolean hasRoom(Node node) {
        List<Task> others =
                view.tasks().onNode(node.getId()).stream().filter(this::stays).toList();
        NodeCapacity capacity = new NodeCapacity(node);
        others.forEach(capacity::tryReserve);
        Set<HostPort> ports =
                PublishedPorts.onHost(service.getSpec().getEndpoint().getPortsList());
        return capacity.tryReserve(
                        Task.newBuilder().setSpec(service.getSpec().getTask()).build())
                && others.stream()
                        .flatMap(task -> PublishedPorts.onHost(
                                task.getEndpoint().getSpec().getPortsList())
                                .stream())
                        .noneMatch(ports::contains);
    }

    /** Jobs end, and the same deploy may reduce the reservations of another service. */
    private boolean stays(Task task) {
        return task.getDesiredState() == TaskState.RUNNING
                && !TaskStates.hasEnded(task)
                && !task.getServiceId().equals(service.getId())
                && view.services()
                        .get(task.getServiceId())
                        .filter(other -> !Outdated.test(task, other, view.nodes()::get))
                        .isPresent();
    }
}
