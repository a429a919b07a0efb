package org.skep.agent.support;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.function.Predicate;
import org.skep.api.util.Backoff;
import org.skep.protocol.session.WorkerSession;
import org.skep.store.loop.Loop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles local state with the state that a manager requests, and retries with backoff until the two match. Methods
 * must be called on the agent's event loop, unless documented otherwise.
 *
 * @param <W> the desired state
 * @param <S> the status that is reported to managers
 */
public final class RetryingReconciler<W, S> {

    private static final Logger LOG = LoggerFactory.getLogger(RetryingReconciler.class);

    /** The limit is long, because each attempt may download a whole file. */
    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(2));

    /** Reconciliation repeats at this interval even after a success, because an operator may change the local state. */
    private static final Duration RESYNC_INTERVAL = Duration.ofSeconds(30);

    /** One reconciliation attempt. May block. */
    @FunctionalInterface
    public interface Step<W, S> {
        S reconcile(W desired, WorkerSession session) throws InterruptedException;
    }

    private final Loop loop;
    private final ExecutorService blockingExecutor;
    private final Predicate<S> isConverged;
    private Optional<Step<W, S>> step = Optional.empty();
    private Optional<Target<W>> target = Optional.empty();
    private boolean attemptRunning;
    private Duration nextAttemptDelay = BACKOFF.first();
    private Loop.Timer nextAttempt = () -> {};
    private volatile S status;

    /**
     * The desired state, and the session that sent it.
     *
     * @param onStatusChange called when {@link #status} changes
     */
    private record Target<W>(W desired, WorkerSession session, Runnable onStatusChange) {}

    /**
     * @param status the status before the first attempt
     * @param isConverged whether a status means success
     */
    public RetryingReconciler(Loop loop, ExecutorService blockingExecutor, S status, Predicate<S> isConverged) {
        this.loop = loop;
        this.blockingExecutor = blockingExecutor;
        this.status = status;
        this.isConverged = isConverged;
    }

    /** Returns the status of the last attempt. May be called from any thread. */
    public S status() {
        return status;
    }

    /** Sets the step that each attempt runs. An empty value suspends reconciliation. */
    public void setStep(Optional<Step<W, S>> value) {
        step = value;
        reconcile();
    }

    public void setDesired(W desired, WorkerSession session, Runnable onStatusChange) {
        target = Optional.of(new Target<>(desired, session, onStatusChange));
        nextAttemptDelay = BACKOFF.first();
        reconcile();
    }

    /** Replaces the status until the next attempt for the current desired state has ended. */
    public void setInterimStatus(S interim) {
        if (!interim.equals(status)) {
            status = interim;
            target.ifPresent(current -> current.onStatusChange().run());
        }
    }

    /** Stops reconciling until the next session sends a desired state. The local state is unchanged. */
    public void onSessionLost() {
        target = Optional.empty();
        nextAttempt.cancel();
    }

    private void reconcile() {
        nextAttempt.cancel();
        if (attemptRunning || target.isEmpty() || step.isEmpty()) {
            return;
        }
        attemptRunning = true;
        Target<W> currentTarget = target.get();
        Step<W, S> currentStep = step.get();
        blockingExecutor.execute(() -> {
            S newStatus = attempt(currentStep, currentTarget);
            loop.execute(() -> onAttemptDone(currentTarget, newStatus));
        });
    }

    private S attempt(Step<W, S> currentStep, Target<W> currentTarget) {
        try {
            return currentStep.reconcile(currentTarget.desired(), currentTarget.session());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | LinkageError e) {
            LOG.warn("Cannot apply the state that the manager requested", e);
        }
        return status;
    }

    private void onAttemptDone(Target<W> attemptedTarget, S newStatus) {
        attemptRunning = false;
        if (target.filter(attemptedTarget::equals).isEmpty()) {
            reconcile();
            return;
        }
        if (!newStatus.equals(status)) {
            status = newStatus;
            attemptedTarget.onStatusChange().run();
        }

        nextAttemptDelay = isConverged.test(newStatus) ? RESYNC_INTERVAL : BACKOFF.next(nextAttemptDelay);
        nextAttempt = loop.after(nextAttemptDelay, this::reconcile);
    }
}
