package org.skep.raft.core;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** In-memory Raft storage. Its content counts as durably written. */
final class MemoryDisk implements RaftStorage {

    private Vote vote = new Vote(0, "");
    private boolean complete = true;
    private RaftLogPosition mark = RaftLogPosition.NONE;
    private RaftSnapshot snapshot =
            snapshot(0, 0, (RaftConfiguration.NONE.text() + "\n0").getBytes(StandardCharsets.UTF_8));
    /** The received chunks of the leader's snapshot. */
    private final ByteArrayOutputStream receivedChunks = new ByteArrayOutputStream();

    private final List<RaftEntry> entries = new ArrayList<>();

    /** Returns the state in a snapshot, which is a single number in this simulation. */
    static long state(RaftSnapshot snapshot) {
        return Long.parseLong(text(snapshot)[1]);
    }

    private static String[] text(RaftSnapshot snapshot) {
        return new String(snapshot.content().read(0, (int) snapshot.size()), StandardCharsets.UTF_8).split("\n");
    }

    private static RaftSnapshot snapshot(long index, long term, byte[] content) {
        return new RaftSnapshot(
                index,
                term,
                content.length,
                (offset, length) -> Arrays.copyOfRange(content, (int) offset, (int) offset + length));
    }

    MemoryDisk copy() {
        MemoryDisk copy = new MemoryDisk();
        copy.vote = vote;
        copy.complete = complete;
        copy.mark = mark;
        copy.snapshot = snapshot;
        copy.entries.addAll(entries);
        return copy;
    }

    void vote(Vote newVote) {
        vote = newVote;
    }

    void markIncomplete() {
        complete = false;
    }

    void complete(boolean newComplete, RaftLogPosition furthest) {
        complete = newComplete;
        if (complete) {
            mark = furthest;
        }
    }

    /** Replaces all entries from this index on. */
    void write(long from, List<RaftEntry> newEntries) {
        if (from <= lastIndex()) {
            mark();
        }
        entries.subList((int) (from - snapshotIndex() - 1), entries.size()).clear();
        entries.addAll(newEntries);
    }

    private void mark() {
        mark = mark.max(new RaftLogPosition(0, term(lastIndex()), lastIndex()));
    }

    void storeChunk(RaftMessage.InstallSnapshot part) {
        if (part.offset() == 0) {
            receivedChunks.reset();
        }
        receivedChunks.writeBytes(part.data());
        if (part.done()) {
            mark();
            snapshot = snapshot(part.index(), part.indexTerm(), receivedChunks.toByteArray());
            entries.clear();
        }
    }

    /** Takes a snapshot of the state at this index. */
    void compact(long index, long state) {
        String content = configurations().floorEntry(index).getValue().text() + "\n" + state;
        RaftSnapshot next = snapshot(index, term(index), content.getBytes(StandardCharsets.UTF_8));
        entries.subList(0, (int) (index - snapshotIndex())).clear();
        snapshot = next;
    }

    @Override
    public Vote vote() {
        return vote;
    }

    @Override
    public boolean isComplete() {
        return complete;
    }

    @Override
    public RaftLogPosition highWaterMark() {
        return mark;
    }

    @Override
    public long snapshotIndex() {
        return snapshot.index();
    }

    @Override
    public RaftSnapshot snapshot() {
        return snapshot;
    }

    @Override
    public long lastIndex() {
        return snapshot.index() + entries.size();
    }

    @Override
    public long term(long index) {
        return index == snapshot.index() ? snapshot.term() : get(index).term();
    }

    @Override
    public RaftEntry get(long index) {
        return entries.get((int) (index - snapshot.index() - 1));
    }

    @Override
    public NavigableMap<Long, RaftConfiguration> configurations() {
        NavigableMap<Long, RaftConfiguration> configurations = new TreeMap<>();
        configurations.put(snapshot.index(), RaftConfiguration.parse(text(snapshot)[0]));
        for (int i = 0; i < entries.size(); i++) {
            if (entries.get(i) instanceof RaftEntry.ConfigurationChange change) {
                configurations.put(snapshot.index() + i + 1, change.configuration());
            }
        }
        return configurations;
    }
}
