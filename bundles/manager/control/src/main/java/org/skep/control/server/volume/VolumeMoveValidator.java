package org.skep.control.server.volume;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.control.server.node.NodeOperations;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.TaskState;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.store.SpecsInUse;
import org.skep.store.Store;
import org.skep.store.View;
import org.skep.store.placement.ImagePreparation;
import org.skep.store.placement.ReplacementCheck;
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
        requireReplacements(
                new VolumeUse(view)
                        .tasks(volume).stream().filter(VolumeUse::isActive).toList(),
                node);
    }

    private void requireReplacements(List<Task> tasks, Node node) {
        ReplacementCheck check = new ReplacementCheck(view);
        for (Task task : tasks) {

            view.services()
                    .get(task.getServiceId())
                    .flatMap(service -> check.reserveOn(
                                    node,
                                    task,
                                    SpecsInUse.revisionOf(task, service).getSpec())
                            .or(() -> check.startObstacle(service, sourceOf(task, node), Instant.now())
                                    .filter(any -> isWorking(task))))
                    .ifPresent(reason -> {
                        throw cannotRestart(task, reason);
                    });
        }
    }

    private static String sourceOf(Task task, Node destination) {
        return task.getNodeId().equals(destination.getId()) ? "" : task.getNodeId();
    }

    private boolean waitsForDependency(Task task, Node node) {
        return view.services()
                .get(task.getServiceId())
                .flatMap(service ->
                        new ReplacementCheck(view).unmetCondition(service, sourceOf(task, node), Instant.now()))
                .isPresent();
    }

    private boolean isWorking(Task task) {
        return VolumeUse.isActive(task)
                && task.getStatus().getState() == TaskState.RUNNING
                && !new VolumeUse(view).mustStop(task);
    }

    /** Waits for dependencies and images. Call this before the volume's tasks stop to start again on the node. */
    public static void prepareRestart(Store store, Volume volume, Node node, VolumeNodes nodes)
            throws InterruptedException {
        VolumeUse use = new VolumeUse(store.view());
        List<Task> tasks = use.tasks(volume).stream()
                .filter(new VolumeMoveValidator(use.view())::isWorking)
                .toList();
        for (Task task : tasks) {
            ServiceSpec spec = ServiceSpec.newBuilder()
                    .setTask(use.replacement(task).getSpec())
                    .build();
            try (ImagePreparation check = new ImagePreparation(nodes.broker(), spec, List.of(task), Instant.now())) {
                VolumeNodes.Poll<ImagePreparation.Result> poll = timeout -> {
                    View view = store.view();
                    VolumeMoveValidator current = new VolumeMoveValidator(view);
                    current.requireReplacements(tasks, NodeOperations.findByNameOrId(view, node.getId()));
                    if (tasks.stream().anyMatch(each -> current.waitsForDependency(each, node))) {
                        Thread.sleep(timeout.toMillis());
                        return Optional.empty();
                    }
                    return check.await(view, List.of(node), timeout);
                };
                String error = nodes.await(node, poll, () -> 0).error();
                if (!error.isEmpty()) {
                    throw cannotRestart(task, error);
                }
            }
        }
    }

    private static SkepException cannotRestart(Task task, String reason) {
        return refused(
                "service " + task.getServiceAnnotations().getName() + " could not start again, because " + reason,
                "remove the cause, or scale the service to 0 first");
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
