package org.skep.store;

import java.io.IOException;

/** The Raft log on this node's disk. Use the service only while Raft is stopped. */
public interface StoredLog {

    /** Applies the snapshot and all entries, including entries that this manager has not seen committed. */
    void replay(StateMachine target) throws IOException;
}
