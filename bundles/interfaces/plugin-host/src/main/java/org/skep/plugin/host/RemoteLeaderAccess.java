package org.skep.plugin.host;

import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.Control;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.authz.StackView;
import org.skep.protocol.control.ListRequest;
import org.skep.protocol.extension.PluginTransaction;
import org.skep.store.View;

/** Sends writes to the leader, and reads this manager's copy of the state once that copy has caught up. */
public record RemoteLeaderAccess(ManagerStore store, Control control) implements LeaderAccess {

    @Override
    public View view() throws InterruptedException {
        long index = control.leader()
                .call(leader -> leader.getStateIndex(ListRequest.getDefaultInstance()))
                .getIndex();
        return store.awaitIndex(index)
                .map(view -> StackView.of(view, control.scope()))
                .orElseThrow(() -> SkepException.state(
                        ErrorCodes.NO_LEADER,
                        "this manager has not caught up with the leader",
                        "try again in a moment, or use another manager"));
    }

    @Override
    public View localView() {
        control.requireManager();
        return StackView.of(store.localView(), control.scope());
    }

    @Override
    public void commit(PluginTransaction transaction) throws InterruptedException {
        // A timeout is not an error, because the transaction is committed.
        store.awaitIndex(control.leader()
                .call(leader -> leader.commitPluginTransaction(transaction))
                .getIndex());
    }
}
