package org.skep.raft.core;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The leader's side of log replication: tracks each follower's progress, sends entries and snapshots, and advances the
 * commit index.
 */
final class Replication {

    private static final long RESEND_MILLIS = 300;
    /**
     * The assumed speed of a slow link, used to extend the resend timeout. Resending entries that are still in flight
     * would fill the link with duplicates.
     */
    private static final long SLOW_LINK_BYTES_PER_MILLI = 1_000;

    /**
     * The entries in flight to one follower may have the size of this many full messages. Without a limit, a slow
     * follower would fill the leader's send queue and its own input queue, and both heaps.
     */
    private static final int WINDOW_MESSAGES = 4;

    private static final long RESEND_CHUNK_MILLIS = 2_000;
    /**
     * The minimum time between snapshots that are taken for followers. The log keeps growing, so a follower could
     * otherwise trigger another snapshot immediately.
     */
    private static final long SNAPSHOT_COOLDOWN_MILLIS = 5_000;

    private final RaftState state;
    private final ReplicationLimits limits;
    private final Map<String, Progress> progress = new TreeMap<>();
    /** The index of the term's first entry. The leader's commit index is unreliable until this entry is committed. */
    private long firstIndexOfTerm;

    /** Whether a follower needs a new snapshot that has not been requested from the caller yet. */
    private boolean snapshotWanted;

    private boolean snapshotInProgress;
    private long noSnapshotBefore;

    private record Request(long lastIndex, long bytes) {}

    /** The replication state of one follower. */
    private static final class Progress {
        private final Object incarnation;
        /** The highest index that is replicated on the follower. Valid only once {@link #probed} is set. */
        private long match;

        private boolean probed;
        /** The index of the next entry to send. */
        private long next;
        /**
         * The {@code previousIndex} of the last request. A rejection with a lower index means that the follower has
         * fewer entries.
         */
        private long previousIndex;
        /** Whether further entries are held back until the follower responds. */
        private boolean waiting;
        /** The commit index that the follower has reported, and the commit index last sent to it. */
        private long reportedCommit;

        private long commitSent;
        /** When the last request was sent. */
        private long sentAt;
        /** The requests with entries that the follower has not acknowledged, oldest first, and their total size. */
        private final Deque<Request> inFlight = new ArrayDeque<>();

        private long bytesInFlight;
        /** The snapshot that is being sent, or null. */
        private RaftSnapshot snapshot;
        /** The offset of the last chunk sent. */
        private long offset;

        private Progress(Object incarnation, long sentAt) {
            this.incarnation = incarnation;
            this.sentAt = sentAt;
        }

        private void sent(long lastIndex, long bytes) {
            inFlight.addLast(new Request(lastIndex, bytes));
            bytesInFlight += bytes;
        }

        private void acknowledged(long index) {
            while (!inFlight.isEmpty() && inFlight.getFirst().lastIndex() <= index) {
                bytesInFlight -= inFlight.removeFirst().bytes();
            }
        }

        /** Gives up on the requests in flight, and continues at the given index. */
        private void restartAt(long index) {
            next = index;
            inFlight.clear();
            bytesInFlight = 0;
            waiting = false;
        }
    }

    Replication(RaftState state, ReplicationLimits limits) {
        this.state = state;
        this.limits = limits;
    }

    /** Called when this manager becomes the leader. */
    void reset() {
        firstIndexOfTerm = state.log().lastIndex() + 1;
        progress.clear();
        reconcile();
    }

    long firstIndexOfTerm() {
        return firstIndexOfTerm;
    }

    /** Updates the followers after peers became reachable or unreachable, or restarted. */
    void reconcile() {
        progress.keySet().retainAll(state.reachablePeers().keySet());
        state.reachablePeers().forEach((nodeId, liveness) -> {
            Progress follower = progress.get(nodeId);
            if (follower == null || !follower.incarnation.equals(liveness.incarnation())) {
                progress.put(nodeId, new Progress(liveness.incarnation(), state.now() - RESEND_MILLIS));
            }
        });
    }

    /**
     * Advances the commit index and sends pending messages.
     *
     * @param tick true on a timer tick, which also sends the commit index to followers that have all entries. Between
     *     ticks, the commit index is sent with the next entries, because an extra message costs as much as replicating
     *     the entry.
     */
    void advance(boolean tick) {
        commit();
        progress.forEach((nodeId, follower) -> advance(nodeId, follower, tick));
    }

    /**
     * Commits the highest index that a quorum has, if it is from this term. Raft commits older entries only indirectly.
     */
    private void commit() {
        RaftConfiguration configuration = state.configuration();
        if (configuration.voters().isEmpty()) {
            return;
        }
        long[] indexes = new long[configuration.voters().size()];
        for (int i = 0; i < indexes.length; i++) {
            indexes[i] = match(configuration.voters().get(i));
        }
        Arrays.sort(indexes);
        long index = Math.min(
                indexes[indexes.length - configuration.majority()], state.log().lastWritten());
        if (index > state.commit() && state.log().term(index) == state.term()) {
            state.commit(index);
        }
    }

    private long match(String nodeId) {
        if (nodeId.equals(state.self())) {
            return state.log().lastWritten();
        }
        Progress follower = progress.get(nodeId);
        return follower == null ? 0 : follower.match;
    }

    private void advance(String nodeId, Progress follower, boolean tick) {
        RaftLog log = state.log();
        long elapsed = state.now() - follower.sentAt;
        if (follower.snapshot != null) {
            if (elapsed >= RESEND_CHUNK_MILLIS) {
                sendChunk(nodeId, follower, 0);
            }
        } else if (!follower.probed) {
            if (elapsed >= RESEND_MILLIS) {
                follower.next = log.lastIndex() + 1;
                send(nodeId, follower, log.lastIndex(), List.of());
            }
        } else if (follower.match < log.lastIndex()) {
            if (elapsed >= RESEND_MILLIS + follower.bytesInFlight / SLOW_LINK_BYTES_PER_MILLI) {
                follower.restartAt(follower.match + 1);
            }
            boolean windowFull = follower.bytesInFlight >= (long) WINDOW_MESSAGES * limits.maxBytes();
            if (!follower.waiting && !windowFull && follower.next <= log.lastIndex()) {
                sendNext(nodeId, follower);
            }
        } else if (follower.reportedCommit < state.commit() && (tick || needsCommitIndexNow(follower))) {
            send(nodeId, follower, follower.match, List.of());
        }
    }

    /**
     * Returns whether the commit index must be sent without waiting for a tick. A follower that lost its log cannot
     * vote before receiving a commit index from this term.
     */
    private boolean needsCommitIndexNow(Progress follower) {
        return follower.commitSent < firstIndexOfTerm && firstIndexOfTerm <= state.commit();
    }

    private void sendNext(String nodeId, Progress follower) {
        if (requestSnapshotIfNeeded(follower)) {
            return;
        }
        RaftLog log = state.log();
        if (follower.next <= log.snapshotIndex()) {
            follower.snapshot = snapshot(log);
            sendChunk(nodeId, follower, 0);
            return;
        }
        List<RaftEntry> entries = log.entries(follower.next, limits);
        send(nodeId, follower, follower.next - 1, entries);
        follower.next += entries.size();
        follower.waiting = follower.next <= log.lastIndex();
    }

    /**
     * Returns the current snapshot. Reuses the instance that another follower is receiving, because the snapshot may be
     * large.
     */
    private RaftSnapshot snapshot(RaftLog log) {
        return progress.values().stream()
                .map(other -> other.snapshot)
                .filter(candidate -> candidate != null && candidate.index() == log.snapshotIndex())
                .findAny()
                .orElseGet(log::snapshot);
    }

    private void send(String nodeId, Progress follower, long previousIndex, List<RaftEntry> entries) {
        follower.previousIndex = previousIndex;
        follower.sentAt = state.now();
        follower.commitSent = state.commit();
        if (!entries.isEmpty()) {
            follower.sent(
                    previousIndex + entries.size(),
                    entries.stream().mapToLong(RaftEntry::size).sum());
        }
        long previousTerm = state.log().term(previousIndex);
        state.send(
                nodeId,
                new RaftMessage.AppendEntries(state.term(), previousIndex, previousTerm, entries, state.commit()));
    }

    void onResponse(String from, RaftMessage.AppendEntriesResponse response) {
        Progress follower = progress.get(from);
        if (follower == null || follower.snapshot != null) {
            return;
        }
        follower.reportedCommit = Math.max(follower.reportedCommit, response.commit());
        if (response.success()) {
            if (!follower.probed || response.index() > follower.match || response.index() >= follower.next - 1) {
                follower.waiting = false;
            }
            follower.acknowledged(response.index());
            follower.probed = true;
            follower.match = Math.max(follower.match, response.index());
            follower.next = Math.max(follower.next, follower.match + 1);
        } else if (response.index() < follower.previousIndex) {
            follower.probed = true;
            follower.match = Math.min(follower.match, response.index());
            follower.restartAt(response.index() + 1);
        }
    }

    // Snapshots are sent one requested chunk at a time, so that they never delay heartbeats.

    /**
     * Requests a new snapshot if the follower needs one. Returns whether sending to the follower must wait for that
     * snapshot.
     */
    private boolean requestSnapshotIfNeeded(Progress follower) {
        RaftLog log = state.log();
        // A new member must not replay configurations from before force-new-cluster.
        boolean needsOldGeneration = follower.next <= log.generationStart();
        boolean farBehind = follower.next == 1 && state.commit() - log.snapshotIndex() > limits.snapshotThreshold();
        boolean canSnapshotNow =
                state.now() >= noSnapshotBefore && (!needsOldGeneration || log.generationStart() <= state.commit());
        if ((needsOldGeneration || farBehind) && canSnapshotNow) {
            snapshotWanted = true;
            return true;
        }
        return needsOldGeneration;
    }

    /** Returns true once for each snapshot that followers need. */
    boolean takeSnapshotRequest() {
        boolean requested = snapshotWanted && !snapshotInProgress;
        snapshotInProgress |= requested;
        snapshotWanted = false;
        return requested;
    }

    /** Called when the requested snapshot was taken or has failed. */
    void onCompacted() {
        snapshotInProgress = false;
        noSnapshotBefore = state.now() + SNAPSHOT_COOLDOWN_MILLIS;
    }

    private void sendChunk(String nodeId, Progress follower, long offset) {
        RaftSnapshot snapshot = follower.snapshot;
        int length = (int) Math.min(limits.maxBytes(), snapshot.size() - offset);
        follower.sentAt = state.now();
        follower.offset = offset;
        state.send(
                nodeId,
                new RaftMessage.InstallSnapshot(
                        state.term(),
                        snapshot.index(),
                        snapshot.term(),
                        offset,
                        snapshot.content().read(offset, length),
                        offset + length == snapshot.size()));
    }

    /** Handles a follower's request for the next chunk, or a report that the follower has the whole snapshot. */
    void onResponse(String from, RaftMessage.InstallSnapshotResponse response) {
        Progress follower = progress.get(from);
        if (follower == null || follower.snapshot == null || follower.snapshot.index() != response.index()) {
            return;
        }
        if (response.done()) {
            follower.snapshot = null;
            follower.match = response.index();
            follower.restartAt(follower.match + 1);
            // The follower still needs the current commit index.
            follower.reportedCommit = 0;
            follower.commitSent = 0;
        } else if (response.offset() > follower.offset && response.offset() < follower.snapshot.size()) {
            // Send only when the offset advances. After a duplicate response, every later chunk would otherwise be sent
            // twice.
            sendChunk(from, follower, response.offset());
        }
    }

    // Queries

    /**
     * Returns whether a manager has all committed entries and has received a commit index from this term. Until then
     * the manager cannot vote, so making it a voter could block elections.
     */
    boolean hasCaughtUp(String nodeId) {
        Progress follower = progress.get(nodeId);
        return follower != null
                && follower.probed
                && follower.match >= state.commit()
                && follower.reportedCommit >= firstIndexOfTerm;
    }

    /** Returns a voter that has every entry. */
    Optional<String> findUpToDateVoter() {
        return progress.entrySet().stream()
                .filter(entry -> entry.getValue().probed
                        && entry.getValue().match == state.log().lastIndex())
                .map(Map.Entry::getKey)
                .filter(state.configuration()::isVoter)
                .findFirst();
    }

    /** Returns whether all followers have all entries and the current commit index. */
    boolean isIdle() {
        for (Progress follower : progress.values()) {
            if (!follower.probed
                    || follower.match < state.log().lastIndex()
                    || follower.reportedCommit < state.commit()) {
                return false;
            }
        }
        return true;
    }

    /** Returns the match index of each reachable manager, including this one. */
    Map<String, Long> matchIndexes() {
        Map<String, Long> result = new HashMap<>();
        progress.keySet().forEach(nodeId -> result.put(nodeId, match(nodeId)));
        result.put(state.self(), state.log().lastWritten());
        return result;
    }
}
