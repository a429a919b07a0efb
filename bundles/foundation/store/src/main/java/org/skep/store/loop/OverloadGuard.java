package org.skep.store.loop;

import java.util.List;
import org.skep.store.Change;
import org.skep.store.View;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays the start of a reconciler while the state is {@linkplain org.skep.store.Capacity#isOverloaded overloaded}.
 * This leaves the heap to the commands that remove services or scale them down.
 */
public final class OverloadGuard implements Reconciler {

    private static final Logger LOG = LoggerFactory.getLogger(OverloadGuard.class);

    private final Reconciler reconciler;
    private boolean paused;

    public OverloadGuard(Reconciler reconciler) {
        this.reconciler = reconciler;
    }

    @Override
    public void attach(Timers timers) {
        reconciler.attach(timers);
    }

    @Override
    public void resync(View view) throws InterruptedException {
        paused = view.capacity().isOverloaded();
        if (paused) {
            LOG.warn("The {} is paused, because {}", reconciler, view.capacity().describeFull());
        } else {
            reconciler.resync(view);
        }
    }

    @Override
    public void changed(View view, List<Change> changes) throws InterruptedException {
        if (!paused) {
            reconciler.changed(view, changes);
        } else if (!view.capacity().isOverloaded()) {
            LOG.info("The {} resumes", reconciler);
            resync(view);
        }
    }

    @Override
    public String toString() {
        return reconciler.toString();
    }
}
