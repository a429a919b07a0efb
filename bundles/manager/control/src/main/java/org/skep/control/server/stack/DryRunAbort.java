package org.skep.control.server.stack;

import java.util.List;
import java.util.function.Function;
import org.skep.control.server.ManagerStore;
import org.skep.protocol.stack.StackChange;
import org.skep.store.Transaction;

/** Aborts the transaction of a dry run and carries its result. A dry run executes the same code as a real change. */
public final class DryRunAbort extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final transient List<StackChange> changes;

    private DryRunAbort(List<StackChange> changes) {
        super("a dry run", null, false, false);
        this.changes = changes;
    }

    /** @param dryRun true to discard the transaction */
    public static List<StackChange> update(
            ManagerStore store, boolean dryRun, Function<Transaction, List<StackChange>> change) {
        if (!dryRun) {
            return store.update(change);
        }
        try {
            return store.dryRun(tx -> {
                throw new DryRunAbort(ManagerStore.withinCapacity(change).apply(tx));
            });
        } catch (DryRunAbort e) {
            return e.changes;
        }
    }
}
