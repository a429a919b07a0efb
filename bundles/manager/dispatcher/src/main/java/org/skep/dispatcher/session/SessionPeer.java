package org.skep.dispatcher.session;

/**
 * The daemon at the other end of a session.
 *
 * @param instance the ID of the daemon process; empty for a stock Docker Engine, which sends none
 * @param address the address of the node's host; empty if unknown
 * @param managerAddress the manager address that the node reports; empty if it reports none
 * @param local whether the peer is this daemon, which needs no failure detection
 */
public record SessionPeer(String instance, String address, String managerAddress, boolean local) {

    /**
     * Returns whether the peer is a Skep daemon. Skep daemons send heartbeats more often than the heartbeat period
     * requires.
     */
    public boolean sendsFastHeartbeats() {
        return !instance.isEmpty();
    }

    /** Returns true only if the peers are known to be different daemon processes. */
    public boolean isDifferentDaemon(SessionPeer other) {
        return sendsFastHeartbeats() && other.sendsFastHeartbeats() && !instance.equals(other.instance);
    }
}
