package org.skep.raft.core;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Raft's safety properties. A violation throws an error that names it. */
final class RaftInvariants {

    private final Map<Long, String> leaders = new HashMap<>();
    /** By index; element 0 is a placeholder. */
    private final List<RaftEntry> committed = new ArrayList<>();

    private final List<Long> states = new ArrayList<>();
    /** The highest index that any client has observed through a write or a read. */
    private long seen;

    RaftInvariants() {
        committed.add(null);
        states.add(0L);
    }

    /** Starts with the entries of another cluster up to this index. */
    void inherit(RaftInvariants other, long index) {
        committed.addAll(other.committed.subList(1, (int) index + 1));
        states.addAll(other.states.subList(1, (int) index + 1));
    }

    /** Each term has at most one leader. */
    void checkLeader(String nodeId, long term) {
        String other = leaders.putIfAbsent(term, nodeId);
        if (other != null && !other.equals(nodeId)) {
            throw new AssertionError("term " + term + " has two leaders: " + other + " and " + nodeId);
        }
    }

    /** All managers apply the same entry at each index. Returns the resulting state. */
    long checkApplied(String nodeId, long index, RaftEntry entry) {
        if (index == committed.size()) {
            committed.add(entry);
            states.add(states.getLast() * 31 + entry.hashCode());
        } else if (!committed.get((int) index).equals(entry)) {
            throw new AssertionError(
                    nodeId + " applies " + entry + " as entry " + index + ", others " + committed.get((int) index));
        }
        return states.get((int) index);
    }

    /** A snapshot equals the result of applying its entries. */
    void checkSnapshot(String nodeId, RaftSnapshot snapshot) {
        if (states.get((int) snapshot.index()) != MemoryDisk.state(snapshot)) {
            throw new AssertionError(nodeId + " has another state with entry " + snapshot.index());
        }
    }

    /** Returns the index that an operation starting now must observe. */
    long seen() {
        return seen;
    }

    /** A write is ordered after everything that was observed before it started. */
    void checkWrite(long index, long before) {
        if (index <= before) {
            throw new AssertionError(
                    "a write became entry " + index + ", though " + before + " was seen before it began");
        }
        seen = Math.max(seen, index);
    }

    /** A read observes everything that was observed or acknowledged before it started. */
    void checkRead(long index, long before) {
        if (index < before) {
            throw new AssertionError("a read saw entry " + index + ", though " + before + " was seen before it began");
        }
        seen = Math.max(seen, index);
    }
}
