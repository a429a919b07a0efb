package org.skep.dispatcher.liveness;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.skep.protocol.Node;
import org.skep.store.Consensus.Member;
import org.skep.store.View;

/**
 * Combines the signs of a node's liveness apart from the session: how long the node has been silent, Raft contact with
 * other managers, and TCP probes of the node's host. Confined to the dispatcher loop.
 */
public final class LivenessState {

    private final SilenceTimer silenceTimer = new SilenceTimer();
    private final HostFailureDetector hostDetector;
    private final Supplier<List<Member>> members;
    private Map<String, Boolean> raftContact = Map.of();

    /** @param members the Raft members as the leader sees them; empty if unknown */
    public LivenessState(HostFailureDetector hostDetector, Supplier<List<Member>> members) {
        this.hostDetector = hostDetector;
        this.members = members;
    }

    /** Records that the leader is running, and refreshes the Raft contact of the managers. */
    public void tick(Instant now) {
        silenceTimer.tick(now);
        raftContact = members.get().stream().collect(Collectors.toMap(Member::nodeId, Member::heard));
    }

    /** Returns the time since {@code moment}, or since the end of the leader's last pause if that is later. */
    public Duration elapsedSince(Instant moment, Instant now) {
        return silenceTimer.elapsedSince(moment, now);
    }

    /**
     * Returns whether the node is a manager in Raft contact with any other manager. If so, the node's daemon is
     * running, although it may be slow.
     */
    public boolean hasRaftContact(String nodeId) {
        return raftContact.getOrDefault(nodeId, false);
    }

    /** Returns whether the node is a manager that neither the leader nor any reachable manager is in contact with. */
    boolean hasLostRaftContact(String nodeId) {
        return !raftContact.getOrDefault(nodeId, true);
    }

    /** Probes the host of a connected node, to learn whether the host responds to probes at all. */
    public void probeUntilReachable(String nodeId, View view, Instant now) {
        hostDetector.probeUntilReachable(nodeId, view, now);
    }

    String probedAddress(Node node) {
        return hostDetector.probedAddress(node);
    }

    /** Returns whether the node's host is unreachable. The first call only starts the probes. */
    public boolean isHostDown(String nodeId, View view, Instant now) {
        return !hasRaftContact(nodeId) && hostDetector.isHostDown(nodeId, view, now);
    }

    /** Discards the latest probe results for the node. */
    public void clearSuspicion(String nodeId) {
        hostDetector.clearSuspicion(nodeId);
    }

    void onSessionOpened(String nodeId) {
        hostDetector.onSessionOpened(nodeId);
    }

    void remove(String nodeId) {
        hostDetector.remove(nodeId);
    }
}
