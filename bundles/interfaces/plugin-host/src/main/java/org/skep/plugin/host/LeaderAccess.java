package org.skep.plugin.host;

import org.skep.protocol.extension.PluginTransaction;
import org.skep.store.View;

/** Reads and writes the leader's state for a plug-in. */
public interface LeaderAccess {

    /** Returns the state, including all acknowledged changes. */
    View view() throws InterruptedException;

    /** Returns this manager's copy of the state, without contacting the leader. */
    View localView();

    /** Commits a transaction, and waits until this manager's copy of the state has the changes. */
    void commit(PluginTransaction transaction) throws InterruptedException;
}
