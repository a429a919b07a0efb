package org.skep.plugins.internal;

import java.util.List;
import org.skep.plugins.BundleChange;

/** A plan and the action that applies it. */
record PlannedChange(List<String> plan, Action action) implements BundleChange {

    PlannedChange {
        plan = List.copyOf(plan);
    }

    interface Action {
        List<String> run() throws InterruptedException;
    }

    @Override
    public List<String> apply() throws InterruptedException {
        return action.run();
    }
}
