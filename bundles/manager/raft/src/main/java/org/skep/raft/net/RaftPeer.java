package org.skep.raft.net;

import org.jgroups.Address;
import org.jgroups.stack.IpAddress;

/** Another manager from which a heartbeat was received. */
final class RaftPeer {

    private final String nodeId;
    private final Address address;
    private volatile IpAddress route;
    private volatile int missedHeartbeats;
    private volatile boolean reachable;
    private volatile PeerReport report = PeerReport.NONE;

    RaftPeer(String nodeId, Address address) {
        this.nodeId = nodeId;
        this.address = address;
    }

    String nodeId() {
        return nodeId;
    }

    /** Returns the peer's JGroups address, which changes when it restarts. */
    Address address() {
        return address;
    }

    /** Returns the IP address and port over which messages are sent to the peer, or null if not known yet. */
    IpAddress route() {
        return route;
    }

    void route(IpAddress newRoute) {
        route = newRoute;
    }

    /** Returns the number of heartbeat intervals since the peer's last message. */
    int missedHeartbeats() {
        return missedHeartbeats;
    }

    void missedHeartbeats(int count) {
        missedHeartbeats = count;
    }

    /** Returns the peer's latest report. */
    PeerReport report() {
        return report;
    }

    void report(PeerReport newReport) {
        report = newReport;
    }

    boolean isReachable() {
        return reachable;
    }

    /** Sets the reachability, and returns whether it changed. */
    synchronized boolean reachable(boolean value) {
        boolean changed = reachable != value;
        reachable = value;
        return changed;
    }
}
