package org.skep.pki.node;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.skep.api.SkepException;
import org.skep.api.util.Backoff;
import org.skep.store.loop.Loop;
import org.skep.store.loop.Loop.Timer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules certificate renewal at a random point between 50% and 80% of the validity period, so that nodes do not all
 * renew at once. Failures are retried with exponential backoff, shortened as the expiry approaches.
 */
final class RenewalTimer {

    private static final Logger LOG = LoggerFactory.getLogger(RenewalTimer.class);
    private static final double MIN_VALIDITY_FRACTION = 0.5;
    private static final double MAX_VALIDITY_FRACTION = 0.8;
    private static final Duration SHORT_DELAY = Duration.ofMillis(500);
    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(5), Duration.ofHours(1));
    private static final int MIN_RETRIES_BEFORE_EXPIRY = 4;

    /**
     * Prevents a tight loop if clocks differ by more than half the validity period, or if the root is about to expire.
     */
    private static final Duration MIN_RENEWAL_INTERVAL = Duration.ofMinutes(1);

    /** Timers do not account for suspend or clock corrections, so the wall clock is checked at this interval. */
    private static final Duration CLOCK_CHECK_INTERVAL = Duration.ofMinutes(1);

    private final Loop loop;
    private final Supplier<Optional<NodeCredential>> credential;
    private final RenewAction action;
    private final RandomGenerator random;

    // Accessed only on the loop's thread.
    private Timer timer = () -> {};
    private Duration backoff = BACKOFF.first();
    private boolean earlyRenewalScheduled;

    /** Renews the certificate, and calls {@link #onRenewed} on success. */
    interface RenewAction {
        void renew() throws InterruptedException;
    }

    /** @param credential the current credential; empty while the keys are closed */
    RenewalTimer(Loop loop, Supplier<Optional<NodeCredential>> credential, RenewAction action, RandomGenerator random) {
        this.loop = loop;
        this.credential = credential;
        this.action = action;
        this.random = random;
    }

    /** Reschedules after the keys were opened or closed. */
    void restart() {
        restart(SHORT_DELAY);
    }

    /** Reschedules after a renewal. */
    void onRenewed() {
        restart(MIN_RENEWAL_INTERVAL);
    }

    private void restart(Duration minDelay) {
        loop.execute(() -> {
            timer.cancel();
            backoff = BACKOFF.first();
            earlyRenewalScheduled = false;
            credential.get().ifPresent(current -> scheduleAt(chooseRenewalTime(current), minDelay));
        });
    }

    private void scheduleAt(Instant when, Duration minDelay) {
        Duration delay = min(Duration.between(loop.now(), when), CLOCK_CHECK_INTERVAL);
        timer = loop.after(delay.compareTo(minDelay) < 0 ? minDelay : delay, () -> {
            if (loop.now().isBefore(when)) {
                scheduleAt(when, Duration.ZERO);
            } else {
                renew();
            }
        });
    }

    /** Renews the certificate ahead of its schedule, unless such a renewal is already scheduled. */
    void renewSoon() {
        loop.execute(() -> {
            if (!earlyRenewalScheduled && credential.get().isPresent()) {
                earlyRenewalScheduled = true;
                timer.cancel();
                timer = loop.after(SHORT_DELAY, this::renew);
            }
        });
    }

    private Instant chooseRenewalTime(NodeCredential current) {
        Duration validity = Duration.between(current.issuedAt(), current.expiresAt());
        double fraction = MIN_VALIDITY_FRACTION + (MAX_VALIDITY_FRACTION - MIN_VALIDITY_FRACTION) * random.nextDouble();
        return current.issuedAt().plusMillis((long) (validity.toMillis() * fraction));
    }

    private void renew() {
        NodeCredential current = credential.get().orElse(null);
        if (current == null) {
            return;
        }
        try {
            action.renew();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (SkepException e) {
            Duration delay = scheduleRetry(current);
            LOG.warn(
                    "Cannot renew the node certificate, which is valid until {}; retrying in {} s: {}",
                    current.expiresAt(),
                    delay.toSeconds(),
                    e.line());
        } catch (RuntimeException | Error e) {
            Duration delay = scheduleRetry(current);
            LOG.error(
                    "Cannot renew the node certificate, which is valid until {}; retrying in {} s",
                    current.expiresAt(),
                    delay.toSeconds(),
                    e);
        }
    }

    private Duration scheduleRetry(NodeCredential current) {
        earlyRenewalScheduled = false;
        Duration delay = delay(current);
        timer = loop.after(delay, this::renew);
        return delay;
    }

    /** Returns the next retry delay, with up to 10% jitter, and doubles the backoff. */
    private Duration delay(NodeCredential current) {
        Duration remaining = Duration.between(loop.now(), current.expiresAt());
        Duration maxDelay = remaining.dividedBy(MIN_RETRIES_BEFORE_EXPIRY);
        Duration delay = remaining.isNegative() || maxDelay.compareTo(backoff) > 0 ? backoff : maxDelay;
        backoff = BACKOFF.next(backoff);
        Duration baseDelay = delay.compareTo(BACKOFF.first()) < 0 ? BACKOFF.first() : delay;
        return baseDelay.plusMillis((long) (baseDelay.toMillis() * random.nextDouble() / 10));
    }

    private static Duration min(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }
}
