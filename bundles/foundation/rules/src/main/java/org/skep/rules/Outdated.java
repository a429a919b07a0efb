package org.skep.rules;

import java.util.Optional;
import java.util.function.Function;
import org.skep.protocol.ImageName;
import org.skep.protocol.Node;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskPorts;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.TaskState;

/** Dirty check for tasks: decides whether a task must be replaced because its service's specification changed. */
public final class Outdated {

    private Outdated() {}

    /**
     * Returns whether the task is outdated and must be replaced.
     *
     * @param nodes finds a node by its ID
     */
    public static boolean test(Task task, Service service, Function<String, Optional<Node>> nodes) {
        // Removing a route keeps the specification version, so tasks of one version can have different ports.
        if (TaskPorts.added(task.getServiceAnnotations(), service.getSpec().getAnnotations())) {
            return true;
        }
        if (task.hasSpecVersion() && task.getSpecVersion().equals(service.getSpecVersion())) {
            return false;
        }
        if (!task.getEndpoint().getSpec().equals(service.getSpec().getEndpoint())) {
            return true;
        }
        TaskSpec currentSpec = ImageName.tagged(task.getSpec());
        TaskSpec desiredSpec = ImageName.tagged(service.getSpec().getTask());
        if (isImagePulled(task)) {
            currentSpec = withoutPullOptions(currentSpec);
            desiredSpec = withoutPullOptions(desiredSpec);
        }
        if (currentSpec.equals(desiredSpec)) {
            return false;
        }
        boolean onlyPlacementChanged = currentSpec.toBuilder()
                .clearPlacement()
                .build()
                .equals(desiredSpec.toBuilder().clearPlacement().build());
        return !onlyPlacementChanged || !nodeStillMeetsConstraints(task, service, nodes);
    }

    /** Pull options are irrelevant once the image is pulled. */
    private static boolean isImagePulled(Task task) {
        int state = task.getStatus().getState().getNumber();
        return state >= TaskState.READY_VALUE && state <= TaskState.RUNNING_VALUE;
    }

    private static TaskSpec withoutPullOptions(TaskSpec spec) {
        if (!spec.hasContainer()) {
            return spec;
        }
        return spec.toBuilder()
                .setContainer(spec.getContainer().toBuilder().clearPullOptions())
                .build();
    }

    private static boolean nodeStillMeetsConstraints(
            Task task, Service service, Function<String, Optional<Node>> nodes) {
        return nodes.apply(task.getNodeId())
                .map(node -> meetsConstraints(node, service))
                .orElse(false);
    }

    public static boolean meetsConstraints(Node node, Service service) {
        return meetsConstraints(node, service.getSpec().getTask());
    }

    /** No node meets an invalid constraint. */
    public static boolean meetsConstraints(Node node, TaskSpec spec) {
        try {
            return Constraint.allMet(Constraint.parseAll(spec.getPlacement().getConstraintsList()), node);
        } catch (InvalidConstraintException e) {
            return false;
        }
    }
}
