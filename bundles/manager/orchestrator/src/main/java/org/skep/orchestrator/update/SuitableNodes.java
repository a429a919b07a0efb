package org.skep.orchestrator.update;

import java.util.List;
import java.util.Optional;
import org.skep.orchestrator.plan.NodeCapacity;
import org.skep.orchestrator.plan.TaskStates;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec.Availability;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.placement.Outdated;
import org.skep.protocol.placement.Platforms;
import org.skep.store.View;

/** The nodes that may run the new tasks of an update. The scheduler can reject more nodes, but accepts no others. */
record SuitableNodes(View view, Service service) {

    List<Node> all() {
        return view.nodes().all().stream()
                .filter(node -> !TaskStates.isDown(node) && node.getSpec().getAvailability() == Availability.ACTIVE)
                .filter(node -> Outdated.meetsConstraints(node, service)
                        && Platforms.allows(
                                service.getSpec().getTask().getPlacement().getPlatformsList(), node))
                .toList();
    }

    /** Returns why no node could run a new task, even after all old tasks have stopped. */
    Optional<String> findObstacle() {
        List<Node> nodes = all();
        if (nodes.isEmpty()) {
            return Optional.of(
                    "no suitable node is active and meets the constraints and the platform of the new tasks");
        }
        return nodes.stream().anyMatch(this::hasRoom)
                ? Optional.empty()
                : Optional.of("no suitable node has the resources that a new task reserves");
    }

    private boolean hasRoom(Node node) {
        NodeCapacity capacity = new NodeCapacity(node);
        view.tasks().onNode(node.getId()).stream().filter(this::stays).forEach(capacity::tryReserve);
        return capacity.tryReserve(
                Task.newBuilder().setSpec(service.getSpec().getTask()).build());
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
