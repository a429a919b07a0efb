package org.skep.control.server.node;

import java.util.Optional;
import java.util.function.Function;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.rules.NodeRoles;
import org.skep.store.Consensus;

/**
 * Adds the progress of a promotion or demotion to a node's status message.
 *
 * @param obstacles returns the reason why a role change is blocked, by node ID
 */
record RoleChangeProgress(Function<String, Optional<String>> obstacles) {

    /** @param member the node's Raft membership; null if it is not a member */
    Node fill(Node node, Consensus.Member member) {
        return step(node, member)
                .map(step -> obstacles
                        .apply(node.getId())
                        .or(() -> reportedError(node))
                        .orElse(step))
                .map(message -> withMessage(node, message))
                .orElse(node);
    }

    private static Optional<String> reportedError(Node node) {
        return Optional.of(node.getDescription().getRoleChangeError())
                .filter(error -> !error.isEmpty())
                .map(error -> "cannot change its role: " + error);
    }

    private static Optional<String> step(Node node, Consensus.Member member) {
        boolean manager = node.getRole() == NodeRole.NODE_ROLE_MANAGER;
        boolean desiredManager = node.getSpec().getDesiredRole() == NodeRole.NODE_ROLE_MANAGER;
        if (manager && !desiredManager) {
            return Optional.of("is waiting to be removed from the Raft group");
        }
        if (!desiredManager) {
            return NodeRoles.isDemotionUnconfirmed(node)
                    ? Optional.of("must still delete its manager state")
                    : Optional.empty();
        }
        if (!manager) {
            return Optional.of("is waiting for the leader to promote it");
        }
        if (member == null) {
            return Optional.of("is waiting to connect to the other managers");
        }
        return member.voter() ? Optional.empty() : Optional.of("is catching up with the other managers");
    }

    private static Node withMessage(Node node, String message) {
        String before = node.getStatus().getMessage();
        return node.toBuilder()
                .setStatus(
                        node.getStatus().toBuilder().setMessage(before.isEmpty() ? message : before + "; " + message))
                .build();
    }
}
