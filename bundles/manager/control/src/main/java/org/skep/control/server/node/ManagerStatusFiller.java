package org.skep.control.server.node;

import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.skep.protocol.ManagerStatus;
import org.skep.protocol.Node;
import org.skep.protocol.RaftMemberStatus.Reachability;
import org.skep.store.Consensus;

/**
 * Adds leadership, reachability and role change progress to nodes. These values are not stored, because each manager
 * can observe different values.
 */
public final class ManagerStatusFiller {

    private final Optional<Consensus.Status> status;
    private final Map<String, Consensus.Member> members;
    private final RoleChangeProgress progress;

    /** @param status the leader's Raft status; if it is empty, nodes are returned unchanged */
    ManagerStatusFiller(Optional<Consensus.Status> status, RoleChangeProgress progress) {
        this.status = status;
        this.progress = progress;
        this.members = status.stream()
                .flatMap(seen -> seen.members().stream())
                .collect(Collectors.toMap(Consensus.Member::nodeId, Function.identity()));
    }

    /** A node that is not a Raft member has no manager status, whatever its desired role. */
    Node fill(Node node) {
        return status.isEmpty() ? node : progress.fill(withReachability(node), members.get(node.getId()));
    }

    private Node withReachability(Node node) {
        Consensus.Member member = members.get(node.getId());
        if (member == null) {
            return node.hasManagerStatus()
                    ? node.toBuilder().clearManagerStatus().build()
                    : node;
        }
        boolean leader = status.get().leader().filter(node.getId()::equals).isPresent();
        return node.toBuilder()
                .setManagerStatus(ManagerStatus.newBuilder(node.getManagerStatus())
                        .setLeader(leader)
                        .setReachability(reachability(member, leader)))
                .build();
    }

    /** @param knownReachable true to report a voter as reachable regardless of its member status */
    public static Reachability reachability(Consensus.Member member, boolean knownReachable) {
        if (!member.voter()) {
            return Reachability.UNKNOWN;
        }
        return knownReachable || member.reachable() ? Reachability.REACHABLE : Reachability.UNREACHABLE;
    }
}
