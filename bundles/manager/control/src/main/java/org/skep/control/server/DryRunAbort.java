package org.skep.control.server;

import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.skep.rules.placement.DataGuard.Consent;
import org.skep.store.Transaction;

/** Aborts the transaction of a dry run. A dry run executes the same code as a real change. */
public final class DryRunAbort extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private DryRunAbort() {
        super("a dry run", null, false, false);
    }

    /** @param dryRun true to discard the transaction */
    public static <T> T update(ManagerStore store, boolean dryRun, Consent consent, Function<Transaction, T> change) {
        if (!dryRun) {
            return store.update(consent, change);
        }
        AtomicReference<T> result = new AtomicReference<>();
        try {
            return store.dryRun(
                    consent,
                    value -> {
                        result.set(value);
                        throw new DryRunAbort();
                    },
                    ManagerStore.withinCapacity(change));
        } catch (DryRunAbort e) {
            return result.get();
        }
    }
}
