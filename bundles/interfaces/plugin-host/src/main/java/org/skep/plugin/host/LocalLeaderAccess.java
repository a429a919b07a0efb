package org.skep.plugin.host;

import org.skep.control.server.ManagerStore;
import org.skep.protocol.extension.PluginTransaction;
import org.skep.store.View;

/**
 * Uses this manager's store, and never forwards to another leader.
 *
 * @param precondition throws if the caller may no longer write
 */
public record LocalLeaderAccess(ManagerStore store, Committer committer, Runnable precondition)
        implements LeaderAccess {

    @Override
    public View view() {
        precondition.run();
        return store.view();
    }

    @Override
    public View localView() {
        return store.localView();
    }

    @Override
    public void commit(PluginTransaction transaction) {
        committer.commit(transaction, precondition);
    }
}
