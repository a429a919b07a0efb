package org.skep.rules;

import java.util.Optional;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.protocol.Cluster;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeStatus;
import org.skep.store.Consensus;
import org.skep.store.Quorum;
import org.skep.store.View;

/**
 * Validates the promotion or demotion of a node. Requesting the current role is always allowed.
 *
 * @param status the leader's Raft status; empty if Raft is not running
 */
public record RoleChangeValidator(View view, Optional<Consensus.Status> status) {

    public void check(Node node, NodeRole desired) {
        if (desired == node.getSpec().getDesiredRole()) {
            return;
        }
        if (desired == NodeRole.NODE_ROLE_MANAGER) {
            checkPromotion(node);
        } else {
            checkDemotion(node);
        }
    }

    /**
     * Rejects a node that is down, because the node would count toward the quorum but never vote. Also rejects a node
     * that runs an older version.
     */
    private void checkPromotion(Node node) {
        if (node.getStatus().getState() == NodeStatus.State.DOWN) {
            throw SkepException.state(
                    ErrorCodes.NODE_DOWN,
                    "node " + Names.of(node) + " is down and cannot be promoted",
                    "start the node first");
        }
        int requiredLevel = view.cluster().map(Cluster::getFeatureLevel).orElse(0);
        // Accept a node that has just joined and has no description yet. The node does not become a voter before
        // reporting its feature level.
        if (node.hasDescription() && node.getDescription().getFeatureLevel() < requiredLevel) {
            throw SkepException.state(
                    ErrorCodes.OLDER_VERSION,
                    "node " + Names.of(node) + " runs an older version of Skep than the managers",
                    "upgrade it first");
        }
    }

    private void checkDemotion(Node node) {
        long managerCount = view.nodes().all().stream()
                .filter(RoleChangeValidator::staysManager)
                .count();
        if (managerCount <= 1) {
            throw lastManager(node, "promote another node first");
        }
        status.ifPresent(consensus -> checkQuorum(node, consensus));
    }

    private static SkepException lastManager(Node node, String hint) {
        return SkepException.state(
                ErrorCodes.LAST_MANAGER,
                "node " + Names.of(node) + " is the last manager of the swarm and cannot be demoted",
                hint);
    }

    /** Managers that are already being demoted do not count toward the quorum. */
    private void checkQuorum(Node node, Consensus.Status consensus) {
        if (consensus.members().stream()
                .noneMatch(member -> member.voter() && member.nodeId().equals(node.getId()))) {
            return;
        }
        Quorum remaining = Quorum.of(
                consensus,
                voter -> !voter.nodeId().equals(node.getId())
                        && view.nodes()
                                .get(voter.nodeId())
                                .map(RoleChangeValidator::staysManager)
                                .orElse(true));
        if (remaining.voters() == 0) {
            throw lastManager(
                    node, "wait until another manager has joined the Raft group, or promote another node first");
        }
        if (!remaining.holds()) {
            throw SkepException.state(
                    ErrorCodes.QUORUM_LOSS,
                    "node " + Names.of(node) + " cannot be demoted: of the " + remaining.voters()
                            + " managers left, " + remaining.reachable() + " can be reached and " + remaining.needed()
                            + " are needed",
                    "restart the unreachable managers, or demote them first");
        }
    }

    public static boolean staysManager(Node node) {
        return node.getSpec().getDesiredRole() == NodeRole.NODE_ROLE_MANAGER;
    }
}
