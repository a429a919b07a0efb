package org.skep.store.inventory;

import java.util.function.Consumer;
import org.skep.store.Transaction;
import org.skep.store.View;
import org.skep.store.internal.StoreState;

/** Copies the state for changes that are not committed. */
public final class Drafts {
    private Drafts() {}

    /** @param view a view of the whole store, and not a transaction */
    public static Transaction of(View view) {
        return ((StoreState) view).copy();
    }

    /** Returns a view of the whole store with the changes. */
    public static View with(View view, Consumer<Transaction> changes) {
        return ((StoreState) view).with(changes);
    }
}
