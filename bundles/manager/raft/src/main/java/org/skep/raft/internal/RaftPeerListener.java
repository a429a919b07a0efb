package org.skep.raft.internal;

import java.util.function.Predicate;
import org.jgroups.Address;
import org.skep.raft.core.RaftLogPosition;
import org.skep.raft.core.RaftMessage;
import org.skep.raft.core.RaftStatus;
import org.skep.raft.net.HeartbeatProtocol;
import org.skep.raft.net.HeartbeatState;

/** Connects the heartbeat protocol to the Raft driver. Runs on network threads. */
final class RaftPeerListener implements HeartbeatProtocol.Listener {

    private final RaftDriver driver;
    private final Predicate<String> isAllowed;
    private final Runnable onPeersChanged;

    /**
     * @param isAllowed whether a node may take part in Raft
     * @param onPeersChanged called when a peer becomes reachable or unreachable
     */
    RaftPeerListener(RaftDriver driver, Predicate<String> isAllowed, Runnable onPeersChanged) {
        this.driver = driver;
        this.isAllowed = isAllowed;
        this.onPeersChanged = onPeersChanged;
    }

    @Override
    public boolean isAllowed(String nodeId) {
        return isAllowed.test(nodeId);
    }

    @Override
    public void onReachable(Address peer) {
        onPeersChanged.run();
        driver.wake();
    }

    @Override
    public void onUnreachable(Address peer) {
        onPeersChanged.run();
        driver.wake();
    }

    /** Wakes the driver only if the heartbeat changes the known leader, which is rare. */
    @Override
    public void onHeartbeat(Address peer, HeartbeatState heartbeat) {
        RaftStatus status = driver.status();
        String nodeId = HeartbeatProtocol.nodeId(peer);
        boolean isKnownLeader = status.leader().filter(nodeId::equals).isPresent();
        // Either a new leader claims leadership, or the known leader no longer claims it.
        if (heartbeat.isLeader() ? !isKnownLeader && heartbeat.term() >= status.term() : isKnownLeader) {
            driver.receive(nodeId, new RaftMessage.Heartbeat(heartbeat.term(), heartbeat.isLeader()));
            driver.wake();
        }
    }

    @Override
    public RaftLogPosition position() {
        return driver.status().position();
    }

    @Override
    public HeartbeatState localState() {
        RaftStatus current = driver.status();
        return new HeartbeatState(
                current.configuration().generation(), current.term(), current.isLeader() && !driver.isStuck());
    }
}
