package org.skep.control.server.authz;

import com.google.protobuf.Message;
import org.skep.rules.DisabledPlugins;
import org.skep.store.ForwardingView;
import org.skep.store.Kind;
import org.skep.store.Transaction;

/** Refuses the writes of objects that start to use a disabled plug-in. */
public record DisabledPluginTransaction(Transaction delegate) implements Transaction, ForwardingView {

    @Override
    public void create(Message object) {
        new DisabledPlugins(delegate).check(object);
        delegate.create(object);
    }

    @Override
    public void update(Message object) {
        new DisabledPlugins(delegate).check(object);
        delegate.update(object);
    }

    @Override
    public void delete(Kind kind, String id) {
        delegate.delete(kind, id);
    }
}
