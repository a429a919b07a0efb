package org.skep.raft.core;

/**
 * The term and last log entry on a manager's disk. A position only moves backwards if the disk is restored from an old
 * copy, such as a VM snapshot. Peers remember each other's positions to detect such a restore.
 *
 * @param term the manager's current term
 * @param lastTerm the term of the last log entry
 * @param lastIndex the index of the last log entry
 */
public record RaftLogPosition(long term, long lastTerm, long lastIndex) {

    public static final RaftLogPosition NONE = new RaftLogPosition(0, 0, 0);

    boolean isBehind(RaftLogPosition other) {
        return term < other.term || hasOlderLastEntry(other);
    }

    private boolean hasOlderLastEntry(RaftLogPosition other) {
        return lastTerm < other.lastTerm || lastTerm == other.lastTerm && lastIndex < other.lastIndex;
    }

    public RaftLogPosition max(RaftLogPosition other) {
        RaftLogPosition newer = hasOlderLastEntry(other) ? other : this;
        return new RaftLogPosition(Math.max(term, other.term), newer.lastTerm, newer.lastIndex);
    }
}
