package org.skep.control.server.authz;

import com.google.protobuf.Message;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.rules.SpecsInUse;
import org.skep.store.ForwardingView;
import org.skep.store.Kind;
import org.skep.store.Transaction;
import org.skep.store.View;

/** Applies {@link RestrictedContent} to each service that is written, whichever user or feature causes the write. */
public record ContentCheckTransaction(Transaction tx) implements Transaction, ForwardingView {

    @Override
    public void create(Message object) {
        check(object);
        tx.create(object);
    }

    @Override
    public void update(Message object) {
        check(object);
        tx.update(object);
    }

    private void check(Message object) {
        if (object instanceof Service after) {
            Service before = tx.services().get(after.getId()).orElse(Service.getDefaultInstance());
            RestrictedContent.checkService(tx, before.getSpec(), after.getSpec());
            // The orchestrator returns to this specification without a user.
            ServiceSpec stable = SpecsInUse.stable(after).getSpec();
            if (!stable.equals(before.getSpec()) && !stable.equals(after.getSpec())) {
                RestrictedContent.checkService(tx, SpecsInUse.stable(before).getSpec(), stable);
            }
        }
    }

    @Override
    public void delete(Kind kind, String id) {
        tx.delete(kind, id);
    }

    @Override
    public View delegate() {
        return tx;
    }
}
