package org.skep.control;

import org.skep.protocol.extension.PluginTransaction;

/** The calls to the leader that feature bundles need. The calls act for the thread's principal. */
public interface LeaderCalls {

    /** Fails with {@code NOT_A_MANAGER} or {@code LOCKED} unless this node is an unlocked manager. */
    void requireManager();

    /** Returns an index that includes all acknowledged changes. */
    long stateIndex();

    /** Returns a stub for the current principal, which must not be kept. */
    LeaderStub leader();

    /** Commits a transaction, and returns an index that includes the transaction. */
    long commit(PluginTransaction transaction);
}
