package org.skep.dispatcher.session;

/** The reason that a node reports before closing its session. */
public enum DisconnectNotice {
    /** No notice: the daemon was killed or the connection failed. */
    NONE,

    /** The daemon is stopping gracefully and may return soon. */
    STOPPING,

    /** The node is leaving the swarm. */
    LEAVING
}
