package org.skep.control.server.volume;

import java.time.Instant;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.TaskState;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.placement.SlotHealthRules;
import org.skep.protocol.reach.ReachRequest;
import org.skep.store.RegistryAuthInjector;
import org.skep.store.SpecsInUse;
import org.skep.store.StartOrder;
import org.skep.store.View;
import org.skep.store.placement.ReplacementCheck;
import org.skep.store.volume.DrainRules;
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
        ReplacementCheck check = new ReplacementCheck(view);
        for (Task task : new VolumeUse(view).tasks(volume)) {
            view.services()
                    .get(task.getServiceId())
                    .filter(service -> VolumeUse.isActive(task))
                    .flatMap(service -> check.reserveOn(node, task, SpecsInUse.effective(service))
                            .or(() -> findUnmetDependency(task, service)))
                    .ifPresent(reason -> {
                        throw refused(
                                "service " + task.getServiceAnnotations().getName()
                                        + " cannot follow the data, because " + reason,
                                "remove the cause, or choose another node");
                    });
        }
    }

    /** A dependency that is starting delays the task only briefly, and a drain may itself have stopped a dependency. */
    private Optional<String> findUnmetDependency(Task task, Service service) {
        DrainRules rules = new DrainRules(view);
        SlotHealthRules health = rules.slotHealth(Instant.now());
        return new StartOrder(view)
                .obstacle(service.getId())
                .filter(any ->
                        task.getStatus().getState() == TaskState.RUNNING && !health.dependsOnStartingService(service))
                .filter(any -> !rules.isDrained(task.getNodeId()) || !health.dependsOnServiceWithoutNode(service))
                .map("the new task "::concat);
    }

    /** Has the node pull the images of the volume's running tasks. An older node pulls only for a task. */
    public void requireImages(Volume volume, Node node, VolumeNodes nodes) throws InterruptedException {
        VolumeUse use = new VolumeUse(view);
        for (Task task : use.liveTasks(volume)) {
            if (task.getStatus().getState() == TaskState.RUNNING
                    && node.getDescription().getFeatureLevel() >= FeatureLevel.SAFETY_RULES) {
                ReachRequest pull =
                        RegistryAuthInjector.pullRequest(use.replacement(task).getSpec(), view);
                String error = nodes.ask(node, pull.toBuilder()).getImagePull().getError();
                if (!error.isEmpty()) {
                    throw refused("node " + Names.of(node) + " cannot get the image: " + error, "");
                }
            }
        }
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
