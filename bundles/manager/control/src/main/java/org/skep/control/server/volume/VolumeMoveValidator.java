package org.skep.control.server.volume;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.skep.api.SkepException;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Resources;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.placement.Constraint;
import org.skep.protocol.placement.ConstraintRejection;
import org.skep.protocol.placement.Platforms;
import org.skep.protocol.placement.PublishedPorts;
import org.skep.store.View;
import org.skep.store.volume.VolumeUse;

/** Checks that a volume's data can change its node. */
public record VolumeMoveValidator(View view) {

    public static void requireTracked(Volume volume) {
        if (!VolumeLocations.isTracked(volume)) {
            throw refused(
                    "Skep does not manage the data of volume " + Names.of(volume),
                    "this applies only to the driver local without options");
        }
    }

    /** Running tasks must not stop for an operation after which their replacements could not start. */
    public void requireTasksCanRun(Volume volume, Node node) {
        requireAvailable(node);
        VolumeUse use = new VolumeUse(view);
        for (Task task : use.tasks(volume)) {
            if (!VolumeUse.isActive(task)) {
                continue;
            }
            Task next = use.replacement(task);
            String service = task.getServiceAnnotations().getName();
            if (!Constraint.allMet(
                    Constraint.parseAll(next.getSpec().getPlacement().getConstraintsList()), node)) {
                throw refused(
                        "node " + Names.of(node) + " does not meet the constraints of service " + service,
                        "change the constraints first");
            }
            findShortage(next, node).ifPresent(shortage -> {
                throw refused(
                        "node " + Names.of(node) + " cannot run service " + service + ": " + shortage,
                        "choose another node");
            });
        }
    }

    private Optional<String> findShortage(Task task, Node node) {
        if (!Platforms.allows(task.getSpec().getPlacement().getPlatformsList(), node)) {
            return Optional.of("the image does not support the node's platform");
        }
        List<Task> others = view.tasks().onNode(node.getId()).stream()
                .filter(other ->
                        ConstraintRejection.isOnNode(other) && !other.getId().equals(task.getId()))
                .toList();
        for (ToLongFunction<Resources> amount :
                List.<ToLongFunction<Resources>>of(Resources::getNanoCpus, Resources::getMemoryBytes)) {
            ToLongFunction<Task> reserved =
                    each -> amount.applyAsLong(each.getSpec().getResources().getReservations());
            long free = amount.applyAsLong(node.getDescription().getResources())
                    - others.stream().mapToLong(reserved).sum();
            if (reserved.applyAsLong(task) > Math.max(0, free)) {
                return Optional.of("the node has too little unreserved CPU or memory");
            }
        }
        Set<PublishedPorts.HostPort> needed =
                PublishedPorts.onHost(task.getEndpoint().getPortsList());
        return others.stream()
                .flatMap(other -> PublishedPorts.onHost(other.getEndpoint().getPortsList()).stream())
                .filter(taken -> needed.stream()
                        .anyMatch(port -> port.port().equals(taken.port()) && port.clashes(Set.of(taken.address()))))
                .findFirst()
                .map(taken -> "another task uses one of its host-mode ports");
    }

    /** Like {@link #requireTasksCanRun}, but only if the data changes its node while a task runs elsewhere. */
    public void requireRunningTasksCanFollow(Volume volume, Node node) {
        VolumeUse use = new VolumeUse(view);
        for (Task task : use.liveTasks(volume)) {
            if (VolumeUse.isActive(task) && !task.getNodeId().equals(node.getId())) {
                requireTasksCanRun(volume, node);
                for (Volume other : use.neededVolumes(task, task.getNodeId())) {
                    if (!other.getId().equals(volume.getId()) && !VolumeLocations.isCurrentOn(other, node.getId())) {
                        throw refused(
                                "task " + TaskNames.of(task) + " also needs volume " + Names.of(other)
                                        + ", which is not on node " + Names.of(node),
                                "use \"volume move\", or scale the service to 0 first");
                    }
                }
            }
        }
    }

    private static void requireAvailable(Node node) {
        requireReady(node);
        if (node.getSpec().getAvailability() != NodeSpec.Availability.ACTIVE) {
            throw refused(
                    "node " + Names.of(node) + " takes no new tasks",
                    "run \"node update --availability active " + Names.of(node) + "\"");
        }
        String problem = node.getDescription().getProblem();
        if (!problem.isEmpty()) {
            throw refused("node " + Names.of(node) + " cannot start tasks: " + problem, "repair the node first");
        }
    }

    public static void requireReady(Node node) {
        if (node.getStatus().getState() != NodeStatus.State.READY) {
            throw refused("node " + Names.of(node) + " is not ready", "run \"node ls\" to check the node's status");
        }
        if (!VolumeNodes.supportsRequests(node)) {
            throw refused(
                    "Skep on node " + Names.of(node) + " is too old to manage the data of volumes", "upgrade the node");
        }
    }

    public static SkepException refused(String reason, String hint) {
        return SkepException.state("VOLUME_UNCHANGED", reason, hint);
    }
}
