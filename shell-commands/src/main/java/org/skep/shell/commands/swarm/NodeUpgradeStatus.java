package org.skep.shell.commands.swarm;

import java.util.Comparator;
import java.util.List;
import org.skep.command.support.listing.NaturalOrder;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.upgrade.Upgrade;

/** The progress of one node in an upgrade. */
record NodeUpgradeStatus(Node node, State state) {

    enum State {
        /** The node runs the target version. */
        DONE,
        /** The node is downloading the new version. */
        FETCHING,
        /** The node has the new version and is waiting to restart. */
        READY,
        RESTARTING,
        FAILED,
        DOWN,
        /** The node missed the upgrade, because it was down or joined later. */
        BEHIND
    }

    static List<NodeUpgradeStatus> of(Upgrade upgrade, List<Node> nodes) {
        return nodes.stream()
                .map(node -> new NodeUpgradeStatus(node, state(upgrade, node)))
                .sorted(Comparator.comparing(NodeUpgradeStatus::hostname, new NaturalOrder()))
                .toList();
    }

    private static State state(Upgrade upgrade, Node node) {
        String targetVersion = upgrade.getTo().getVersion();
        boolean selectedForRestart = upgrade.getRestartingList().contains(node.getId());
        if (node.getStatus().getState() == NodeStatus.State.DOWN) {
            return State.DOWN;
        }
        if (targetVersion.isEmpty() || node.getDescription().getSkepVersion().equals(targetVersion)) {
            boolean daemonStarting =
                    selectedForRestart && node.getDescription().getNextVersion().getStarting();
            return daemonStarting ? State.RESTARTING : State.DONE;
        }
        if (upgrade.hasFinishedAt()) {
            return State.BEHIND;
        }
        if (!node.getDescription().getNextVersion().getProblem().isEmpty()) {
            return State.FAILED;
        }
        if (selectedForRestart) {
            return State.RESTARTING;
        }
        // getReady() returns the version that the node has downloaded and can restart with.
        return node.getDescription().getNextVersion().getReady().equals(targetVersion) ? State.READY : State.FETCHING;
    }

    String hostname() {
        return node.getDescription().getHostname();
    }

    String problem() {
        return state == State.FAILED ? node.getDescription().getNextVersion().getProblem() : "";
    }
}
