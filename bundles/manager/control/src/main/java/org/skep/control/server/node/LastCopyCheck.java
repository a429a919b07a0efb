package org.skep.control.server.node;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.Nodes;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.rules.RoleChangeValidator;
import org.skep.store.Consensus;
import org.skep.store.ManagerContent;
import org.skep.store.View;

/**
 * Rejects the demotion of a manager that has the last copy of some {@link ManagerContent}. The check calls other
 * managers, so it must not run in a transaction.
 *
 * @param status the leader's Raft status; empty if Raft is not running
 */
record LastCopyCheck(View view, Optional<Consensus.Status> status, List<ManagerContent> contents) {

    private static final int MAX_LISTED = 5;

    /** @return the node IDs of the managers whose copies were counted */
    Set<String> check(Node node) {
        Set<String> remaining = view.nodes().all().stream()
                .filter(RoleChangeValidator::staysManager)
                .map(Node::getId)
                .filter(id -> !id.equals(node.getId()) && isReachableVoter(id))
                .collect(Collectors.toSet());
        List<String> lost = findLastCopies(node, remaining);
        if (lost.isEmpty()) {
            return remaining;
        }
        // Report first the problems that --force does not override.
        new RoleChangeValidator(view, status).check(node, NodeRole.NODE_ROLE_WORKER);
        String name = Names.of(node);
        throw SkepException.state(
                Nodes.LAST_COPY,
                "node " + name + " cannot stop being a manager: no other reachable manager has "
                        + lost.stream().limit(MAX_LISTED).collect(Collectors.joining(", "))
                        + (lost.size() > MAX_LISTED ? " and " + (lost.size() - MAX_LISTED) + " more" : ""),
                "keep the node running until another manager has fetched the content, and try again; to accept the"
                        + " loss, run \"node demote --force " + name + "\"");
    }

    private boolean isReachableVoter(String nodeId) {
        return status.stream()
                .anyMatch(raft -> raft.members().stream()
                        .filter(member -> member.voter() && member.nodeId().equals(nodeId))
                        .anyMatch(member -> member.reachable() || nodeId.equals(raft.self())));
    }

    private List<String> findLastCopies(Node node, Set<String> remaining) {
        List<String> lost = new ArrayList<>();
        try {
            for (ManagerContent content : contents) {
                lost.addAll(content.findLastCopies(node.getId(), remaining));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SkepException.state(ErrorCodes.INTERRUPTED, "the demotion was interrupted", "try again");
        }
        return lost;
    }
}
