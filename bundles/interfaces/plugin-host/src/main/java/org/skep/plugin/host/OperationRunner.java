package org.skep.plugin.host;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.skep.api.SkepException;
import org.skep.api.swarm.Operations;
import org.skep.api.swarm.Swarm;
import org.skep.store.loop.Loop;
import org.skep.store.loop.Loops;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the operations of one controller. An operation that outlives its leadership keeps its name until it ends. */
final class OperationRunner {

    private static final Logger LOG = LoggerFactory.getLogger(OperationRunner.class);

    private final String owner;
    private final Loops loops;
    private final Loop watchdog;
    private final Runnable endListener;

    /** Guarded by this. */
    private final Map<String, Operation> running = new HashMap<>();

    OperationRunner(String owner, Loops loops, Loop watchdog, Runnable endListener) {
        this.owner = owner;
        this.loops = loops;
        this.watchdog = watchdog;
        this.endListener = endListener;
    }

    /** @param revoked must be true before {@link #cancelAll} is called */
    Operations forSession(Swarm swarm, BooleanSupplier revoked) {
        return new Operations() {
            @Override
            public boolean start(String name, Duration timeout, Work work) {
                synchronized (OperationRunner.this) {
                    if (revoked.getAsBoolean() || running.containsKey(name)) {
                        return false;
                    }
                    running.put(name, new Operation(name, timeout, work, swarm));
                    running.get(name).start();
                    return true;
                }
            }

            @Override
            public Set<String> running() {
                synchronized (OperationRunner.this) {
                    return Set.copyOf(running.keySet());
                }
            }

            @Override
            public void cancel(String name) {
                synchronized (OperationRunner.this) {
                    Optional.ofNullable(running.get(name)).ifPresent(Operation::cancel);
                }
            }
        };
    }

    synchronized void cancelAll() {
        running.values().forEach(Operation::cancel);
    }

    private final class Operation {
        private final String name;
        private final Duration timeout;
        private final Operations.Work work;
        private final Swarm swarm;
        private final Loop loop = loops.open("skep-operation-" + owner);

        // Guarded by the runner.
        private Thread thread;
        private boolean cancelled;

        Operation(String name, Duration timeout, Operations.Work work, Swarm swarm) {
            this.name = name;
            this.timeout = timeout;
            this.work = work;
            this.swarm = swarm;
        }

        void start() {
            loop.execute(this::run);
        }

        /** Interrupts only once, so that the operation can clean up. */
        void cancel() {
            synchronized (OperationRunner.this) {
                if (!cancelled && thread != null) {
                    thread.interrupt();
                }
                cancelled = true;
            }
        }

        private boolean enter() {
            synchronized (OperationRunner.this) {
                thread = Thread.currentThread();
                return !cancelled;
            }
        }

        private void run() {
            Loop.Timer timer = watchdog.after(timeout, this::cancel);
            try {
                if (enter()) {
                    work.run(swarm);
                }
            } catch (InterruptedException e) {
                LOG.debug("Operation {} of plug-in {} was interrupted", name, owner);
            } catch (SkepException e) {
                LOG.warn("Operation {} of plug-in {} failed: {}", name, owner, e.line());
            } catch (RuntimeException | Error e) {
                LOG.error("Operation {} of plug-in {} failed", name, owner, e);
            } finally {
                timer.cancel();
                synchronized (OperationRunner.this) {
                    thread = null;
                    running.remove(name);
                }
                endListener.run();
                PluginWatches.abandon(loop);
                Thread.interrupted();
            }
        }
    }
}
