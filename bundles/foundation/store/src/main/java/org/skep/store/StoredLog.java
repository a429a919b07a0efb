package org.skep.store;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/** The Raft log on this node's disk. Use the service only while Raft is stopped. */
public interface StoredLog {

    /** Applies the snapshot and all entries, including entries that this manager has not seen committed. */
    void replay(StateMachine target) throws IOException;

    /** Returns the snapshot if it includes entries after the index. Changes no file. */
    default Optional<Snapshot> snapshotAfter(long index) throws IOException {
        return Optional.empty();
    }

    /** @param state the input of {@link StateMachine#readSnapshot} */
    record Snapshot(long index, InputStream state) {}
}
