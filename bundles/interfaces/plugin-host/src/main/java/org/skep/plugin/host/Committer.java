package org.skep.plugin.host;

import org.skep.protocol.extension.PluginTransaction;

/** Applies the transactions of plug-ins to this manager's store. */
@FunctionalInterface
public interface Committer {

    /** @param precondition runs inside the store's transaction, and throws to reject the write */
    void commit(PluginTransaction transaction, Runnable precondition);
}
