package org.skep.shell.commands.node;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;
import org.skep.api.SkepException;
import org.skep.control.Control;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.protocol.RaftMemberStatus.Reachability;
import org.skep.shell.commands.progress.WaitLoop;

/** A promotion or demotion of a node that is in progress. */
public record RoleChange(Control control, String nodeId, NodeRole role) {

    /** How long a command waits for the role change. A change that is not blocked completes within this time. */
    static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** Whether the node does not have its desired role yet. A promotion also lasts until the node is a Raft voter. */
    public static boolean isInProgress(Node node) {
        NodeRole desired = node.getSpec().getDesiredRole();
        boolean isVoter = node.hasManagerStatus() && node.getManagerStatus().getReachability() != Reachability.UNKNOWN;
        return node.getRole() != desired || desired == NodeRole.NODE_ROLE_MANAGER && !isVoter;
    }

    /**
     * Waits until the change completes or the timeout expires.
     *
     * @return the node's status message, which explains the delay, if the change is still in progress after the
     *     timeout; otherwise empty
     */
    Optional<String> await(Duration timeout) {
        try {
            // A node cannot watch its own demotion, because a worker cannot read the cluster state.
            if (control.nodes().get("self").getId().equals(nodeId)) {
                return Optional.empty();
            }
            Predicate<Node> ended = node -> node.getSpec().getDesiredRole() != role || !isInProgress(node);
            Node last = WaitLoop.every(POLL_INTERVAL, () -> control.nodes().get(nodeId))
                    .timeout(timeout)
                    .until(ended);
            return Optional.of(last.getStatus().getMessage()).filter(reason -> !ended.test(last) && !reason.isEmpty());
        } catch (SkepException e) {
            // The lookup can fail if the demoted node was the leader. Stop waiting, because the role change completes
            // without this command.
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }
}
