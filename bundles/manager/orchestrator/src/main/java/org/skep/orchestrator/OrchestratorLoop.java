package org.skep.orchestrator;

import java.util.List;
import org.skep.orchestrator.reaper.TaskReaper;
import org.skep.orchestrator.replicated.DrainReconciler;
import org.skep.orchestrator.replicated.TaskMover;
import org.skep.orchestrator.restart.DelayedStartReconciler;
import org.skep.orchestrator.update.PendingChecks;
import org.skep.orchestrator.update.PreStartReconciler;
import org.skep.orchestrator.update.UpdateSupervisor;
import org.skep.store.Change;
import org.skep.store.Store;
import org.skep.store.View;
import org.skep.store.loop.Reconciler;
import org.skep.store.loop.Timers;

/**
 * Runs the orchestrator's reconcilers in order on one thread. Each reconciler sees the changes that the previous
 * reconcilers committed.
 */
final class OrchestratorLoop implements Reconciler {

    private final List<Reconciler> reconcilers;

    OrchestratorLoop(Store store, UpdateSupervisor updater, PendingChecks checks) {
        reconcilers = List.of(
                new DelayedStartReconciler(store),
                new TaskMover(store),
                new DrainReconciler(store, checks),
                new PreStartReconciler(store),
                new ServiceReconciler(store, updater),
                // The constraint enforcer must follow the service reconciler, which starts the updates that the
                // enforcer checks for.
                new ConstraintEnforcer(store),
                new StartRecorder(store),
                new TaskReaper(store));
    }

    @Override
    public void attach(Timers timers) {
        reconcilers.forEach(reconciler -> reconciler.attach(timers));
    }

    @Override
    public void resync(View view) throws InterruptedException {
        for (Reconciler reconciler : reconcilers) {
            reconciler.resync(view);
        }
    }

    @Override
    public void changed(View view, List<Change> changes) throws InterruptedException {
        for (Reconciler reconciler : reconcilers) {
            reconciler.changed(view, changes);
        }
    }

    @Override
    public String toString() {
        return "orchestrator";
    }
}
