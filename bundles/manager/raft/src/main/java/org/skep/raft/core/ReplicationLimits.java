package org.skep.raft.core;

/**
 * Size limits for replication.
 *
 * @param maxEntries per message
 * @param maxBytes of entries or snapshot data per message; limited so that heartbeats are not delayed
 * @param snapshotThreshold a follower with an empty log receives a new snapshot if it would need more entries than this
 */
public record ReplicationLimits(int maxEntries, int maxBytes, int snapshotThreshold) {

    public static final ReplicationLimits DEFAULT = new ReplicationLimits(512, 512 << 10, 500);
}
