package org.skep.volumes.backup;

import java.util.List;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.control.server.NodeCall;
import org.skep.control.support.ControlErrors;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.volume.BackupProblem;
import org.skep.protocol.volume.VolumeBackupStepResult;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.rules.StockEngine;
import org.skep.rules.volume.DrainRules;
import org.skep.store.View;
import org.skep.volumes.node.BackupProblems;

/** Selects and checks the node that runs restic. */
record BackupNodes(View view) {

    /** Returns the only node with the volume's current data. */
    Node withData(Volume volume, String hint) {
        List<VolumeLocation> locations = VolumeLocations.current(volume);
        String name = Names.of(volume);
        if (locations.isEmpty()) {
            throw SkepException.state("VOLUME_NO_DATA", "no node has data of volume " + name, hint);
        }
        if (locations.size() > 1) {
            throw SkepException.state(
                    "VOLUME_ON_SEVERAL_NODES",
                    "several nodes have their own data of volume " + name + ": "
                            + locations.stream().map(VolumeLocations::nodeName).collect(Collectors.joining(", ")),
                    "keep one node's data with \"volume update " + name
                            + " --use-node NODE\", or give each replica its own volume, with {{.Task.Slot}} in the name");
        }
        VolumeLocation location = locations.get(0);
        return view.nodes()
                .get(location.getNodeId())
                .filter(BackupNodes::isReady)
                .map(BackupNodes::requireUsable)
                .orElseThrow(() -> SkepException.state(
                        NodeCall.UNREACHABLE,
                        "the data of volume " + name + " is on node " + VolumeLocations.nodeName(location)
                                + ", which is down",
                        hint));
    }

    Node withId(String nodeId) {
        return requireUsable(view.nodes().get(nodeId).orElseThrow(() -> ControlErrors.notFound("node", nodeId)));
    }

    static boolean isReady(Node node) {
        return node.getStatus().getState() == NodeStatus.State.READY;
    }

    private static Node requireUsable(Node node) {
        if (!isReady(node)) {
            throw SkepException.state(NodeCall.UNREACHABLE, "node " + Names.of(node) + " is down", "");
        }
        if (StockEngine.runsOn(node)) {
            throw SkepException.state(
                    "OLDER_NODE",
                    "node " + Names.of(node) + " runs dockerd, which does not support volume backups",
                    "install Skep on the node");
        }
        return node;
    }

    /** A paused or drained node would not start the replacements of stopped tasks. */
    static void requireActive(Node node, Volume volume) {
        if (node.getSpec().getAvailability() != NodeSpec.Availability.ACTIVE && !DrainRules.staysInUse(volume, node)) {
            String name = Names.of(node);
            throw SkepException.state(
                    "NODE_NOT_ACTIVE",
                    "node " + name + " is paused or drained, so the volume's tasks could not start there afterwards",
                    "run \"node update --availability active " + name + "\"");
        }
    }

    /** Returns the result of a backup step, or throws the problem that the node reported. */
    static VolumeBackupStepResult stepResult(Node node, FromNode response) {
        VolumeBackupStepResult step = response.getVolumeBackup();
        if (step.hasProblem()) {
            BackupProblem problem = step.getProblem();
            throw BackupProblems.withOutput(
                    problem.getCode(),
                    "node " + Names.of(node) + ": " + problem.getMessage(),
                    problem.getHint(),
                    problem.getOutput());
        }
        return step;
    }
}
