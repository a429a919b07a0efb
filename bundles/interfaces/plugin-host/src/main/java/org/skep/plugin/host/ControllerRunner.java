package org.skep.plugin.host;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.Topic;
import org.skep.api.util.Backoff;
import org.skep.protocol.extension.ControllerStatus;
import org.skep.store.Store;
import org.skep.store.loop.Loop;
import org.skep.store.loop.Loops;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one controller while this manager is the leader. The runner keeps its loop across leaderships, so a call that
 * hangs delays the calls of the next leadership and never overlaps with them. No method waits for the controller.
 */
public final class ControllerRunner implements AutoCloseable {

    /** The minimum time between a call and the next call that a change causes. */
    public static final Duration MIN_INTERVAL = Duration.ofMillis(100);

    private static final Logger LOG = LoggerFactory.getLogger(ControllerRunner.class);
    private static final Duration CALL_TIMEOUT = Duration.ofMinutes(1);
    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(1));

    /** Longer delays could overflow the timer. */
    private static final Duration MAX_DELAY = Duration.ofDays(365);

    private static final int MAX_ERROR_LENGTH = 300;

    private final String owner;
    private final Controller controller;
    private final SwarmContext context;
    private final Committer committer;
    private final Loop loop;
    private final Loop watchdog;
    private final OperationRunner operations;
    private volatile String name;

    // Guarded by this. The lock is never held during a call of the controller or the store.
    private Leadership leadership;
    private Call call;

    /**
     * @param loop runs the controller; the runner closes this loop
     * @param watchdog a loop that runs no code of plug-ins
     * @param loops provides the threads of the controller's operations
     */
    public ControllerRunner(
            String owner,
            Controller controller,
            SwarmContext context,
            Committer committer,
            Loop loop,
            Loop watchdog,
            Loops loops) {
        this.owner = owner;
        this.controller = controller;
        this.context = context;
        this.committer = committer;
        this.loop = loop;
        this.watchdog = watchdog;
        this.operations = new OperationRunner(owner, loops, watchdog, this::requestCall);
        this.name = controller.getClass().getSimpleName();
    }

    public String owner() {
        return owner;
    }

    /** Starts a leadership, and ends the previous leadership. */
    public void start(Store store) {
        Leadership next = new Leadership(store);
        replaceLeadership(next);
        loop.execute(next::begin);
    }

    /** Ends the leadership: rejects the controller's writes, and interrupts a running call. */
    public void stop() {
        replaceLeadership(null);
    }

    private void replaceLeadership(Leadership next) {
        Leadership ended;
        synchronized (this) {
            ended = leadership;
            leadership = next;
            if (call != null) {
                call.interrupt();
            }
        }
        if (ended != null) {
            ended.release();
        }
    }

    private void requestCall() {
        Leadership current;
        synchronized (this) {
            current = leadership;
        }
        if (current != null) {
            current.noteChange();
        }
    }

    @Override
    public void close() {
        stop();
        PluginWatches.abandon(loop);
    }

    /** Whether a change waits for the end of {@link #MIN_INTERVAL}. */
    public synchronized boolean hasPendingChange() {
        return leadership != null && leadership.changed.get() && !leadership.backingOff;
    }

    public synchronized ControllerStatus status() {
        ControllerStatus.Builder status = ControllerStatus.newBuilder().setName(name);
        if (leadership != null) {
            status.setFailures(leadership.failures)
                    .setLastError(leadership.lastError)
                    .setState(
                            leadership.backingOff
                                    ? ControllerStatus.State.BACKING_OFF
                                    : ControllerStatus.State.RUNNING);
        }
        if (call != null && call.timedOut) {
            status.setState(ControllerStatus.State.HUNG).setLastError(timeoutMessage());
        }
        return status.build();
    }

    private static String timeoutMessage() {
        return "a call took longer than " + CALL_TIMEOUT.toSeconds() + " s";
    }

    private static String describe(Throwable failure) {
        return printable(failure instanceof SkepException error ? error.line() : failure.toString());
    }

    private static String printable(String text) {
        return text.substring(0, Math.min(MAX_ERROR_LENGTH, text.length())).replaceAll("\\p{Cc}", " ");
    }

    /** A running call of the controller. Guarded by the runner. */
    private final class Call {
        private final Thread thread = Thread.currentThread();
        private final Session session;
        private boolean interrupted;
        private boolean timedOut;

        Call(Session session) {
            this.session = session;
        }

        void interrupt() {
            session.revoked = true;
            interrupted = true;
            thread.interrupt();
        }

        void timeOut() {
            synchronized (ControllerRunner.this) {
                if (call != this) {
                    return;
                }
                timedOut = true;
                interrupt();
            }
            LOG.warn("Interrupted controller {} of plug-in {}: {}", name, owner, timeoutMessage());
        }
    }

    /** The time from {@link Controller#start} to a failure or to the end of the leadership. */
    private final class Session {
        private final PluginSwarm swarm = new PluginSwarm(
                owner, context, new LocalLeaderAccess(context.store(), committer, this::checkNotRevoked));
        private volatile boolean revoked;
        private boolean started;

        private void checkNotRevoked() {
            if (revoked) {
                throw SkepException.state(
                        ErrorCodes.NO_LEADER,
                        "controller " + name + " of plugin " + owner + " was stopped",
                        "the leader starts the controller again");
            }
        }

        void close() {
            revoked = true;
            operations.cancelAll();
            swarm.close();
        }
    }

    /** The controller's state during one leadership. Except for {@link #release}, methods run on the loop. */
    private final class Leadership {
        private final Store store;
        private final AtomicBoolean changed = new AtomicBoolean();

        // Guarded by the runner.
        private Session session = new Session();
        private Store.Watch subscription = () -> {};
        private boolean backingOff;
        private int failures;
        private String lastError = "";

        // Used only on the loop.
        private Loop.Timer nextCall = () -> {};
        private Loop.Timer intervalEnd = () -> {};
        private boolean paused;
        private Duration backoff = BACKOFF.first();

        Leadership(Store store) {
            this.store = store;
        }

        void begin() {
            subscribe(Set.of());
            run();
        }

        private void subscribe(Set<Topic> topics) {
            Store.Watch opened = new TopicFilter(owner, topics).watch(store, changes -> {
                if (!changes.changes().isEmpty()) {
                    noteChange();
                }
            });
            synchronized (ControllerRunner.this) {
                subscription.close();
                subscription = opened;
                if (leadership != this) {
                    opened.close();
                }
            }
        }

        /** Thread-safe. */
        void noteChange() {
            if (changed.compareAndSet(false, true)) {
                loop.execute(this::runIfChanged);
            }
        }

        private void runIfChanged() {
            if (!paused && changed.get()) {
                run();
            }
        }

        private void run() {
            nextCall.cancel();
            intervalEnd.cancel();
            paused = false;
            changed.set(false);
            if (store.view().cluster().isEmpty()) {
                return;
            }
            Call current;
            synchronized (ControllerRunner.this) {
                if (leadership != this) {
                    return;
                }
                backingOff = false;
                current = new Call(session);
                call = current;
            }
            Loop.Timer timeout = watchdog.after(CALL_TIMEOUT, current::timeOut);
            Optional<Duration> delay = Optional.empty();
            Throwable failure = null;
            try {
                delay = callController(current.session);
            } catch (Throwable e) {
                // Includes errors, such as a class that is missing from the plug-in.
                failure = e;
            }
            timeout.cancel();
            boolean timedOut;
            synchronized (ControllerRunner.this) {
                call = null;
                if (current.interrupted) {
                    Thread.interrupted();
                }
                if (leadership != this) {
                    return;
                }
                timedOut = current.timedOut;
            }
            paused = true;
            if (timedOut) {
                backOff(timeoutMessage());
            } else if (failure != null) {
                log(failure);
                backOff(describe(failure));
            } else {
                schedule(delay);
            }
        }

        private Optional<Duration> callController(Session current) throws InterruptedException {
            if (!current.started) {
                current.started = true;
                name = printable(controller.name());
                subscribe(controller.topics());
                controller.start(operations.forSession(current.swarm, () -> current.revoked));
            }
            if (controller.pausedIn().contains(current.swarm.localView().restoreMode())) {
                return Optional.empty();
            }
            return Objects.requireNonNull(controller.reconcile(current.swarm), "reconcile returned null");
        }

        private void log(Throwable failure) {
            if (failure instanceof SkepException error) {
                LOG.warn("Controller {} of plug-in {} failed: {}", name, owner, error.line());
            } else {
                LOG.error("Controller {} of plug-in {} failed", name, owner, failure);
            }
        }

        private void schedule(Optional<Duration> delay) {
            backoff = BACKOFF.first();
            intervalEnd = loop.after(MIN_INTERVAL, () -> {
                paused = false;
                runIfChanged();
            });
            delay.ifPresent(
                    wait -> nextCall = loop.after(wait.isNegative() ? Duration.ZERO : min(wait, MAX_DELAY), this::run));
        }

        private void backOff(String error) {
            Session failed;
            synchronized (ControllerRunner.this) {
                failed = session;
                session = new Session();
                backingOff = true;
                failures++;
                lastError = error;
            }
            failed.close();
            nextCall = loop.after(backoff, this::run);
            backoff = BACKOFF.next(backoff);
        }

        /** Remaining timers do nothing, because {@link #run} checks the leadership. */
        void release() {
            Session last;
            synchronized (ControllerRunner.this) {
                subscription.close();
                last = session;
            }
            last.close();
        }
    }

    private static Duration min(Duration a, Duration b) {
        return a.compareTo(b) < 0 ? a : b;
    }
}
