package org.skep.scheduler;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.skep.protocol.GenericResource;
import org.skep.protocol.Node;
import org.skep.protocol.Resources;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.rules.Constraint;
import org.skep.rules.placement.PlacementNode;
import org.skep.rules.placement.PublishedPorts;
import org.skep.rules.placement.PublishedPorts.HostPort;
import org.skep.store.View;

/** A simple, slow reference implementation of the placement rules, computed directly from the store. */
final class ReferencePlacementRules {

    private final View view;

    ReferencePlacementRules(View view) {
        this.view = view;
    }

    /** Returns whether a pending task may be assigned to the node. */
    boolean allows(Task task, Node node) {
        return (task.getNodeId().isEmpty() || task.getNodeId().equals(node.getId()))
                && isValidAssignment(task, node, 1);
    }

    /** Returns whether the task's assignment to the node is valid. */
    boolean isValidAssignment(Task task, Node node) {
        return isValidAssignment(task, node, 0);
    }

    /** @param extraTasks the number of additional identical tasks that must fit */
    private boolean isValidAssignment(Task task, Node node, int extraTasks) {
        return PlacementNode.isAvailable(node)
                && Constraint.allMet(
                        Constraint.parseAll(task.getSpec().getPlacement().getConstraintsList()), node)
                && resourcesSuffice(task, node, extraTasks)
                && portsAreFree(task, node)
                && isWithinMaxReplicas(task, node, extraTasks);
    }

    private boolean resourcesSuffice(Task task, Node node, int extraTasks) {
        Resources all = node.getDescription().getResources();
        Resources reservations = reservations(task);
        long cpus = reservations.getNanoCpus() * extraTasks;
        long memory = reservations.getMemoryBytes() * extraTasks;
        long gpus = 0;
        for (Task other : tasksHoldingResources(node)) {
            cpus += reservations(other).getNanoCpus();
            memory += reservations(other).getMemoryBytes();
            gpus += countAdvertised(other.getAssignedGenericResourcesList(), all);
        }
        return (reservations.getNanoCpus() == 0 || cpus <= all.getNanoCpus())
                && (reservations.getMemoryBytes() == 0 || memory <= all.getMemoryBytes())
                && (reservations.getGenericCount() == 0 || gpus + extraTasks <= all.getGenericCount());
    }

    private static long countAdvertised(List<GenericResource> claimed, Resources all) {
        return claimed.stream().filter(all.getGenericList()::contains).count();
    }

    private boolean portsAreFree(Task task, Node node) {
        Set<HostPort> ports = PublishedPorts.onHost(task.getEndpoint().getPortsList());
        return tasksHoldingResources(node).stream()
                .filter(other -> !other.getId().equals(task.getId()))
                .flatMap(other -> PublishedPorts.onHost(other.getEndpoint().getPortsList()).stream())
                .noneMatch(taken -> ports.stream().anyMatch(port -> clash(taken, port)));
    }

    private static boolean clash(HostPort one, HostPort other) {
        return one.port().equals(other.port())
                && (one.address().isEmpty()
                        || other.address().isEmpty()
                        || one.address().equals(other.address()));
    }

    private boolean isWithinMaxReplicas(Task task, Node node, int extraTasks) {
        long limit = task.getSpec().getPlacement().getMaxReplicas();
        long here = view.tasks().onNode(node.getId()).stream()
                .filter(other -> other.getServiceId().equals(task.getServiceId()))
                .filter(other -> other.getStatus().getState() != TaskState.PENDING && PlacementNode.active(other))
                .count();
        return limit == 0 || here + extraTasks <= limit;
    }

    private Collection<Task> tasksHoldingResources(Node node) {
        return view.tasks().onNode(node.getId()).stream()
                .filter(PlacementNode::holdsResources)
                .toList();
    }

    private static Resources reservations(Task task) {
        return task.getSpec().getResources().getReservations();
    }
}
