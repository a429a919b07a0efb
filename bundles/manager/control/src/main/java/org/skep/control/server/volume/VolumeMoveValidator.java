package org.skep.control.server.volume;

import java.time.Instant;
import java.util.List;
import org.skep.api.SkepException;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.rules.StockEngine;
import org.skep.rules.placement.ReplacementCheck;
import org.skep.rules.placement.VolumeReplacement;
import org.skep.rules.volume.RecoveryAdvice;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.View;

/** Checks that a volume's data can change its node. */
public record VolumeMoveValidator(View view) {

    public static void requireTracked(Volume volume) {
        if (!VolumeLocations.isTracked(volume)) {
            throw refused(
                    "Skep does not manage the data of " + VolumeLocations.describe(volume),
                    volume.hasHostPath()
                            ? new RecoveryAdvice(volume).copyPath()
                            : "this applies only to the driver local without options");
        }
    }

    /** Running tasks must not stop for an operation after which their replacements could not start. */
    public void requireTasksCanRun(Volume volume, Node node) {
        requireAvailable(node);
        List<Task> tasks = new VolumeUse(view)
                .tasks(volume).stream().filter(VolumeUse::isActive).toList();
        VolumeRestart.requireNotBlocked(
                ReplacementCheck.withoutRequests().evaluate(new VolumeReplacement(view, tasks, node), Instant.now()));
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
                                "task " + TaskNames.of(task) + " also needs " + VolumeLocations.describe(other)
                                        + ", which is not on node " + Names.of(node),
                                "use \"volume move\", or scale the service to 0 first");
                    }
                }
            }
        }
    }

    public static void requireAvailable(Node node) {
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
        if (StockEngine.runsOn(node)) {
            throw refused(
                    "node " + Names.of(node) + " runs dockerd, which cannot manage the data of volumes",
                    "install Skep on the node");
        }
    }

    public static SkepException refused(String reason, String hint) {
        return SkepException.state("VOLUME_UNCHANGED", reason, hint);
    }
}
