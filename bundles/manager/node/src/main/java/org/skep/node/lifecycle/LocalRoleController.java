package org.skep.node.lifecycle;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.skep.api.SkepException;
import org.skep.daemon.NodeFacts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Promotes or demotes this node when the managers assign the node a new role in a session message. The message with the
 * newest node version takes effect, even during a role change; older messages are ignored, whichever manager sends
 * those messages. The agent passes session messages to {@link #onUpdate} and rejections of this node to {@link #refused}.
 */
public final class LocalRoleController implements NodeFacts {

    private static final Logger LOG = LoggerFactory.getLogger(LocalRoleController.class);

    /** The actions of a role change. Always called on the same thread. */
    public interface Transitions {

        /** Updates the trusted root certificates, and starts a certificate renewal if one is requested. */
        void applyTrust(Facts update);

        /** @return whether the node already has the role */
        boolean hasRole(boolean manager);

        void promote(CancellableRunner runner);

        void demote(CancellableRunner runner);

        /** Renews the certificate for the node's current role. */
        void renew();

        /** @param line the error that blocks the role change; empty once the error is gone */
        void reportError(String line);
    }

    /** Runs a certificate renewal, and cancels it if the assigned role changes. */
    @FunctionalInterface
    public interface CancellableRunner {
        /** @return false if the renewal was cancelled */
        boolean run(Renewal renewal);
    }

    /** A certificate renewal, which blocks until a manager responds. */
    @FunctionalInterface
    public interface Renewal {
        void run() throws InterruptedException;
    }

    private final Duration retryDelay;
    private final Runnable onUpdate;
    private final ScheduledThreadPoolExecutor executor;

    private Transitions transitions;
    private Facts latestUpdate;
    private String rejection = "";
    private boolean paused;
    /** The thread that is waiting for a certificate. It is interrupted to cancel the renewal. */
    private Thread renewingThread;

    private boolean renewingAsManager;

    /** The last error of the role change. Avoids logging the same error on every retry. */
    private volatile String lastError = "";

    /** Confined to the executor's thread. */
    private Future<?> retry;

    /**
     * @param retryDelay the delay before a failed role change is retried
     * @param onUpdate called after each message
     */
    public LocalRoleController(Duration retryDelay, Runnable onUpdate) {
        this.retryDelay = retryDelay;
        this.onUpdate = onUpdate;
        executor = new ScheduledThreadPoolExecutor(1, work -> new Thread(work, "skep-role"));
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        executor.setRejectedExecutionHandler((work, pool) -> {});
    }

    /** Starts acting on session messages. */
    public synchronized void start(Transitions next) {
        transitions = next;
    }

    @Override
    public void onUpdate(Facts update) {
        synchronized (this) {
            // update.lasting() means that the session has outlasted any former leader, so the message is authoritative
            // even if its version is older.
            if (latestUpdate != null && update.version() < latestUpdate.version() && !update.lasting()) {
                LOG.debug("Ignoring an outdated session message about this node");
                return;
            }
            latestUpdate = update;
            rejection = "";
            if (renewingThread != null && renewingAsManager != update.manager()) {
                renewingThread.interrupt();
            }
        }
        executor.execute(this::reconcile);
        onUpdate.run();
    }

    @Override
    public void refused(String reason) {
        synchronized (this) {
            if (rejection.equals(reason)) {
                return;
            }
            rejection = reason;
        }
        LOG.error("The managers rejected this node: {}", reason);
        onUpdate.run();
    }

    /** Returns whether a session message has arrived since this node started. */
    public synchronized boolean hasUpdate() {
        return latestUpdate != null;
    }

    /** Returns whether the latest session message assigns the worker role. */
    public synchronized boolean isAssignedWorkerRole() {
        return latestUpdate != null && !latestUpdate.manager();
    }

    /** Returns the reason why the managers reject this node, or an empty string. */
    public synchronized String rejection() {
        return rejection;
    }

    /** Returns the error that blocks the role change, or an empty string. */
    public String roleChangeError() {
        return lastError;
    }

    /** Records messages without acting on them until {@link #resume}, and cancels any certificate renewal. */
    public synchronized void pause() {
        paused = true;
        if (renewingThread != null) {
            renewingThread.interrupt();
        }
    }

    public void resume() {
        synchronized (this) {
            paused = false;
        }
        executor.execute(this::reconcile);
    }

    /** Discards earlier messages, because the node has left the swarm or joined another. */
    public synchronized void reset() {
        latestUpdate = null;
        rejection = "";
        lastError = "";
    }

    public void close() throws InterruptedException {
        pause();
        ExecutorShutdown.shutDown(executor);
    }

    private boolean runUnlessRoleChanges(boolean manager, Renewal renewal) {
        synchronized (this) {
            if (!isDesiredRole(manager)) {
                return false;
            }
            renewingThread = Thread.currentThread();
            renewingAsManager = manager;
        }
        try {
            renewal.run();
            return true;
        } catch (InterruptedException e) {
            return false;
        } finally {
            synchronized (this) {
                renewingThread = null;
                // Clear a cancellation that came too late, so that it does not affect the next step.
                Thread.interrupted();
            }
        }
    }

    private boolean isDesiredRole(boolean manager) {
        return !paused && latestUpdate != null && latestUpdate.manager() == manager;
    }

    private void reconcile() {
        Facts update;
        Transitions current;
        synchronized (this) {
            if (paused || latestUpdate == null) {
                return;
            }
            update = latestUpdate;
            current = transitions;
        }
        try {
            current.applyTrust(update);
            if (!current.hasRole(update.manager())) {
                changeRole(current, update.manager());
            } else if (!update.manager() && update.managerIssued()) {
                // The node is a worker, but the node's last issued certificate is a manager certificate from an
                // abandoned promotion. Renew the certificate, because the managers start another promotion only after
                // issuing a worker certificate.
                current.renew();
            }
            setError(current, "");
        } catch (SkepException e) {
            if (setError(current, e.line())) {
                LOG.warn("This node cannot become a {}: {}", role(update.manager()), e.line());
            }
            scheduleRetry();
        } catch (RuntimeException | Error e) {
            LOG.error("This node cannot become a {}", role(update.manager()), e);
            setError(current, "an internal error occurred (see \"node logs\" for this node)");
            scheduleRetry();
        }
    }

    /** @return whether the error has changed */
    private boolean setError(Transitions current, String line) {
        if (line.equals(lastError)) {
            return false;
        }
        lastError = line;
        current.reportError(line);
        return true;
    }

    private void changeRole(Transitions transitions, boolean manager) {
        if (lastError.isEmpty()) {
            LOG.info("Changing this node's role to {}", role(manager));
        }
        if (manager) {
            transitions.promote(renewal -> runUnlessRoleChanges(true, renewal));
        } else {
            transitions.demote(renewal -> runUnlessRoleChanges(false, renewal));
        }
        if (transitions.hasRole(manager)) {
            LOG.info("This node is now a {}", role(manager));
        }
    }

    private void scheduleRetry() {
        if (retry == null || retry.isDone()) {
            retry = executor.schedule(
                    () -> {
                        retry = null;
                        reconcile();
                    },
                    retryDelay.toMillis(),
                    TimeUnit.MILLISECONDS);
        }
    }

    private static String role(boolean manager) {
        return manager ? "manager" : "worker";
    }
}
