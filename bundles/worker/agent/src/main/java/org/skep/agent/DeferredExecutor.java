package org.skep.agent;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Queues commands until {@link #start} is called, and then passes all commands to the target executor in order.
 * Thread-safe.
 */
final class DeferredExecutor implements Executor {

    private final Executor target;
    private final List<Runnable> pending = new ArrayList<>();
    private boolean started;

    /** @param target must not block */
    DeferredExecutor(Executor target) {
        this.target = target;
    }

    synchronized void start() {
        started = true;
        pending.forEach(target::execute);
        pending.clear();
    }

    @Override
    public synchronized void execute(Runnable task) {
        if (started) {
            target.execute(task);
        } else {
            pending.add(task);
        }
    }
}
