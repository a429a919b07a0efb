package org.skep.raft.net;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jgroups.Address;
import org.skep.raft.core.PeerLiveness;
import org.skep.raft.core.RaftLogPosition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tracks the known peers and their reachability. Thread-safe. */
final class PeerTable {

    private static final Logger LOG = LoggerFactory.getLogger(PeerTable.class);

    /** The number of heartbeat intervals within which a peer must reconnect after its connection closes. */
    private static final int HEARTBEATS_AFTER_CLOSE = 2;

    private static final int HEARTBEATS_UNTIL_REMOVAL = 5_000;

    /** By node ID; guarded by this. */
    private final Map<String, RaftPeer> peers = new HashMap<>();

    private final Map<Address, RaftPeer> byAddress = new ConcurrentHashMap<>();
    /** The furthest log position seen for each node ID, to detect a disk restored from an old copy. */
    private final Map<String, RaftLogPosition> positions = new ConcurrentHashMap<>();

    private final String self;
    private final int maxMissedHeartbeats;
    private final Consumer<Address> onUnreachable;

    /**
     * @param maxMissedHeartbeats a peer is unreachable after this many missed heartbeats. Heartbeat intervals are
     *     counted instead of measuring time, so that a pause of this process does not make peers appear unreachable.
     * @param onUnreachable called when a peer becomes unreachable
     */
    PeerTable(String self, int maxMissedHeartbeats, Consumer<Address> onUnreachable) {
        this.self = self;
        this.maxMissedHeartbeats = maxMissedHeartbeats;
        this.onUnreachable = onUnreachable;
    }

    Collection<RaftPeer> all() {
        return List.copyOf(byAddress.values());
    }

    RaftPeer get(Address address) {
        return address == null ? null : byAddress.get(address);
    }

    /** Returns the addresses of the reachable peers by node ID. */
    Map<String, Address> reachable() {
        Map<String, Address> found = new LinkedHashMap<>();
        for (RaftPeer peer : byAddress.values()) {
            if (peer.isReachable()) {
                found.put(peer.nodeId(), peer.address());
            }
        }
        return found;
    }

    /** Returns the liveness of the reachable peers by node ID. */
    Map<String, PeerLiveness> peerLiveness() {
        Map<String, PeerLiveness> found = new HashMap<>();
        for (RaftPeer peer : byAddress.values()) {
            if (peer.isReachable()) {
                found.put(
                        peer.nodeId(),
                        new PeerLiveness(
                                peer.address(),
                                peer.missedHeartbeats() >= maxMissedHeartbeats / 2,
                                peer.report().positions().getOrDefault(self, RaftLogPosition.NONE)));
            }
        }
        return found;
    }

    Optional<Address> find(String nodeId) {
        return byAddress.values().stream()
                .filter(peer -> peer.isReachable() && peer.nodeId().equals(nodeId))
                .map(RaftPeer::address)
                .findAny();
    }

    /** Returns whether any reachable peer reports the given manager as reachable. */
    boolean isReachableByOthers(String nodeId) {
        return byAddress.values().stream()
                .anyMatch(
                        peer -> peer.isReachable() && peer.report().reachable().contains(nodeId));
    }

    void mergePositions(Map<String, RaftLogPosition> reported) {
        reported.forEach((nodeId, position) -> positions.merge(nodeId, position, RaftLogPosition::max));
    }

    /** @param allowed whether a node is still a manager; the positions of other nodes are dropped */
    Map<String, RaftLogPosition> positions(Predicate<String> allowed) {
        positions.keySet().removeIf(nodeId -> !allowed.test(nodeId));
        return Map.copyOf(positions);
    }

    /**
     * Returns the peer for an address, adding the peer if needed. If an existing peer has the same node ID, the new
     * peer replaces it only if the existing peer's heartbeats have stopped; otherwise the result is empty.
     */
    Optional<RaftPeer> register(String nodeId, Address address) {
        RaftPeer known = byAddress.get(address);
        if (known != null) {
            return Optional.of(known);
        }
        RaftPeer previousPeer;
        synchronized (this) {
            previousPeer = peers.get(nodeId);
        }
        if (previousPeer != null) {
            if (previousPeer.isReachable() && previousPeer.missedHeartbeats() < maxMissedHeartbeats / 2) {
                return Optional.empty();
            }
            markUnreachable(previousPeer, "it has restarted");
            remove(previousPeer);
        }
        RaftPeer peer = new RaftPeer(nodeId, address);
        synchronized (this) {
            peers.put(nodeId, peer);
            byAddress.put(address, peer);
        }
        return Optional.of(peer);
    }

    /** Called once per heartbeat interval. */
    void countMissedHeartbeat() {
        for (RaftPeer peer : all()) {
            peer.missedHeartbeats(peer.missedHeartbeats() + 1);
            if (peer.isReachable() && peer.missedHeartbeats() >= maxMissedHeartbeats) {
                markUnreachable(peer, "its heartbeats have stopped");
            } else if (peer.missedHeartbeats() >= HEARTBEATS_UNTIL_REMOVAL) {
                remove(peer);
            }
        }
    }

    /** Shortens the peer's timeout, because a running peer reconnects immediately. */
    void onConnectionClosed(RaftPeer peer) {
        peer.missedHeartbeats(Math.max(peer.missedHeartbeats(), maxMissedHeartbeats - HEARTBEATS_AFTER_CLOSE));
    }

    /** Marks the peer unreachable if the peer has sent nothing since the connection closed. */
    void onConnectionRefused(RaftPeer peer) {
        if (peer.missedHeartbeats() >= maxMissedHeartbeats - HEARTBEATS_AFTER_CLOSE) {
            markUnreachable(peer, "connection refused");
        }
    }

    void markUnreachable(RaftPeer peer, String reason) {
        if (peer.reachable(false)) {
            LOG.info("Lost contact with manager {}: {}", peer.nodeId(), reason);
            onUnreachable.accept(peer.address());
        }
    }

    synchronized void remove(RaftPeer peer) {
        byAddress.remove(peer.address());
        peers.remove(peer.nodeId(), peer);
    }
}
