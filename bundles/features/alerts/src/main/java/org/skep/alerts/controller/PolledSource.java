package org.skep.alerts.controller;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import org.skep.alerts.text.Texts;
import org.skep.api.alert.Condition;
import org.skep.api.alert.ConditionSource;
import org.skep.api.text.Secrecy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls one condition source on its own schedule and thread, and limits the text that the source reports. Only
 * {@link #source} and {@link #interrupt} may be called from other threads than the controller's.
 */
final class PolledSource {

    private static final Logger LOG = LoggerFactory.getLogger(PolledSource.class);

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Pattern CONDITION_TYPE = Pattern.compile("[a-z][a-z0-9-]{0,62}");
    private static final int MAX_NAME_LENGTH = 190;
    private static final int MAX_SUMMARY_LENGTH = 500;

    private final ConditionSource source;
    private final Duration wait;
    private final PollSchedule schedule = new PollSchedule();
    private volatile String name;
    private volatile BackgroundCall<Result> call;
    private boolean failing;

    private record Result(List<Condition> conditions, Instant start, Instant end) {}

    PolledSource(ConditionSource source, Duration wait) {
        this.source = source;
        this.wait = wait;
        name = source.getClass().getName();
    }

    ConditionSource source() {
        return source;
    }

    /** Returns the source's name, or its class name until the source has returned a name. */
    String name() {
        return name;
    }

    /** Returns the conditions; empty if no poll is due, or if the poll has failed or is still running. */
    Optional<List<Condition>> poll(InstantSource clock) throws InterruptedException {
        Instant now = clock.instant();
        if (call == null) {
            if (!schedule.isDue(now)) {
                return Optional.empty();
            }
            call = BackgroundCall.start("skep-alerts-source", () -> read(clock), now);
            call.await(wait);
        }
        BackgroundCall<Result> current = call;
        // The timeout also drops a result that is left from an earlier leadership.
        boolean justTimedOut = current.timeOut(TIMEOUT, now);
        if (current.isRunning()) {
            if (justTimedOut) {
                logFailure("did not return within " + TIMEOUT.toSeconds() + " s", null);
            }
            return Optional.empty();
        }
        call = null;
        if (current.timedOut()) {
            return Optional.empty();
        }
        try {
            Result result = current.result();
            schedule.recordPoll(result.start(), result.end());
            failing = false;
            return Optional.of(result.conditions());
        } catch (ExecutionException e) {
            logFailure("failed", e.getCause());
            return Optional.empty();
        }
    }

    void interrupt() {
        BackgroundCall<Result> current = call;
        if (current != null) {
            current.interrupt();
        }
    }

    private Result read(InstantSource clock) {
        Instant start = clock.instant();
        name = Objects.requireNonNull(source.name());
        List<Condition> conditions =
                source.conditions().stream().map(PolledSource::sanitize).toList();
        return new Result(conditions, start, clock.instant());
    }

    private void logFailure(String problem, Throwable cause) {
        if (!failing) {
            LOG.warn("The condition source {} {}; its alerts stay unchanged", name, problem, cause);
        }
        failing = true;
    }

    private static Condition sanitize(Condition condition) {
        if (!CONDITION_TYPE.matcher(condition.type()).matches()) {
            throw new IllegalArgumentException("invalid condition type \"" + Texts.line(condition.type(), 80) + "\"");
        }
        return new Condition(
                condition.type(),
                Texts.line(condition.subject(), MAX_NAME_LENGTH),
                condition.stack().map(stack -> Texts.line(stack, MAX_NAME_LENGTH)),
                Objects.requireNonNull(condition.severity()),
                Texts.line(Secrecy.mask(condition.summary()), MAX_SUMMARY_LENGTH),
                Objects.requireNonNull(condition.delay()));
    }
}
