package org.skep.scheduler.volume;

import java.util.List;
import java.util.Optional;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Task;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.rules.NodeRules;
import org.skep.rules.placement.DataWaits;
import org.skep.rules.placement.FilterRejections;
import org.skep.rules.placement.PlacementNode;
import org.skep.rules.placement.TaskRequirements;
import org.skep.rules.volume.DataNode;
import org.skep.rules.volume.DrainRules;
import org.skep.rules.volume.Source;
import org.skep.scheduler.index.NodeIndex;

/** The messages of tasks that wait for their data, with the safest remedy first. */
record WaitReasons(DataWaits waits, NodeIndex index) {
    static String silentNode(Source source, Node node) {
        return "node " + Names.of(node) + " has not reported whether it has the source of " + source
                + "; check that file system, or exclude the node with a constraint";
    }

    static String oldCopy(Volume volume, VolumeLocation copy) {
        String node = VolumeLocations.nodeName(copy);
        return "node " + node + " has the old copy of volume " + Names.of(volume)
                + " from before a restore; delete that copy with \"old-copy rm\", or use it with \"volume update "
                + Names.of(volume)
                + " --use-node " + node + "\"";
    }

    static String noCommonNode(Volume volume) {
        return "no available node meets the constraints of all services that share " + VolumeLocations.describe(volume)
                + ", and can run the task";
    }

    /** Explains why a node that {@link DataWaits} accepts cannot take the task at present. */
    String unavailableData(Task task, DataNode.Recorded data, TaskRequirements requirements) {
        Volume volume = data.volume();
        String where = waits.where(data);
        Optional<PlacementNode> info = index.get(data.locations().getFirst().getNodeId())
                .filter(node -> node.isKnown() && node.node().getStatus().getState() == NodeStatus.State.READY);
        if (info.isEmpty()) {
            return where + ", which is not connected to the leader";
        }
        Node node = info.get().node();
        if (VolumeLocations.isMoving(volume)) {
            return where + ", and is being moved";
        }
        if (node.getSpec().getKeepVolumes() && node.getSpec().getAvailability() == NodeSpec.Availability.DRAIN) {
            return "the task's data is on node " + Names.of(node) + ", which is rebooting";
        }
        if (PlacementNode.isAvailable(node) && !NodeRules.isHealthy(node)) {
            return where + ", which cannot start tasks: "
                    + node.getDescription().getProblem();
        }
        String obstacle = switch (node.getSpec().getAvailability()) {
            case DRAIN -> "is drained";
            case PAUSE -> "is paused";
            default -> "cannot take the task: " + new FilterRejections(List.of(info.get()), requirements).explain();
        };
        String failure = DrainRules.hasFailed(volume) && !volume.hasHostPath()
                ? "; the move failed: " + volume.getMove().getError()
                : "";
        String activate = PlacementNode.isAvailable(node)
                ? ""
                : "to use the node, run \"node update --availability active " + Names.of(node) + "\"; ";
        return where + ", which " + obstacle + failure + "; " + activate
                + waits.advice(task, volume).leaveNode();
    }
}
