package org.skep.raft.internal;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import org.skep.raft.core.RaftConfiguration;
import org.skep.raft.core.RaftEntry;
import org.skep.raft.core.RaftSnapshot;
import org.skep.store.StateMachine;
import org.skep.store.StoredLog;

/**
 * The state machine and the last applied index. A snapshot starts with the Raft configuration and the index of the last
 * entry that the snapshot includes.
 */
final class AppliedState {

    private static final int BUFFER_BYTES = 64 << 10;

    private final StateMachine stateMachine;
    private long index;

    AppliedState(StateMachine stateMachine) {
        this.stateMachine = stateMachine;
        index = stateMachine.appliedIndex();
    }

    /** Returns the index of the last applied entry. */
    long index() {
        return index;
    }

    void apply(long entryIndex, RaftEntry entry) throws IOException {
        // An empty command is a no-op.
        if (entry instanceof RaftEntry.Command command && command.data().length > 0) {
            stateMachine.apply(entryIndex, command.data());
        }
        index = entryIndex;
    }

    /** Reads the configuration from a snapshot. */
    static RaftConfiguration readConfiguration(RaftSnapshot snapshot) throws IOException {
        return RaftConfiguration.parse(open(snapshot).readUTF());
    }

    private static DataInputStream open(RaftSnapshot snapshot) {
        return new DataInputStream(new BufferedInputStream(new SnapshotInputStream(snapshot), BUFFER_BYTES));
    }

    static StoredLog.Snapshot stateOf(RaftSnapshot snapshot) throws IOException {
        DataInputStream in = open(snapshot);
        in.readUTF();
        return new StoredLog.Snapshot(in.readLong(), in);
    }

    /** Restores a snapshot, unless the state machine has already applied the snapshot's last entry. */
    void load(RaftSnapshot snapshot) throws IOException {
        StoredLog.Snapshot stored = stateOf(snapshot);
        if (stored.index() > stateMachine.appliedIndex()) {
            stateMachine.readSnapshot(stored.state());
        }
        index = Math.max(index, snapshot.index());
    }

    /** Captures the current state for a snapshot. */
    StateMachine.Snapshot takeSnapshot(RaftConfiguration configuration) {
        long lastIndex = index;
        StateMachine.Snapshot snapshot = stateMachine.snapshot();
        return to -> {
            DataOutputStream out = new DataOutputStream(to);
            out.writeUTF(configuration.text());
            out.writeLong(lastIndex);
            snapshot.writeTo(out);
        };
    }
}
