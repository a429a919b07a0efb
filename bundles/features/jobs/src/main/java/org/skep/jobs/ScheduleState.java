package org.skep.jobs;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.api.swarm.ResourceType;

/**
 * The stored progress of one job's schedule. The name of the resource is the service ID.
 *
 * @param nextDue the earliest due time that has not been started or skipped; empty if the job has no valid schedule or
 *     is suspended
 * @param error why the expression or the time zone is invalid; otherwise empty
 * @param skipped the most recent due times that started no run, newest first
 * @param serviceCreatedAt differs from the service's creation time if the state was restored from a backup
 * @param updatedAt the leader's time when the state was computed
 */
public record ScheduleState(
        String expression,
        String timezone,
        boolean suspended,
        Optional<Instant> nextDue,
        String error,
        List<Skipped> skipped,
        long skippedTotal,
        Instant serviceCreatedAt,
        Instant updatedAt) {

    static final ResourceType<ScheduleState> TYPE = ResourceType.of("schedule", ScheduleState.class);

    /** The state of a job that has no stored state. */
    static final ScheduleState NONE =
            new ScheduleState("", "", false, Optional.empty(), "", List.of(), 0, Instant.EPOCH, Instant.EPOCH);

    /** A job waits for its stored due time if the clock is set back by at most this duration. */
    private static final Duration MAX_CLOCK_SETBACK = Duration.ofHours(3);

    private static final int MAX_SKIPPED = 5;

    /** A due time that started no run. */
    public record Skipped(Instant due, String reason) {}

    public ScheduleState {
        skipped = List.copyOf(skipped);
    }

    /** Returns whether the state was computed for these options. */
    boolean matches(JobOptions options) {
        return expression.equals(options.expression())
                && timezone.equals(options.timezone())
                && suspended == options.suspended();
    }

    /** Returns whether the state was computed with a clock that was far ahead, so that its due time is wrong. */
    boolean isFromFuture(Instant now) {
        return updatedAt.isAfter(now.plus(MAX_CLOCK_SETBACK));
    }

    /** Drops skipped times in the future, which would keep an alert firing until the clock reaches them. */
    ScheduleState withSchedule(Job job, Optional<Instant> next, String newError, Instant now) {
        JobOptions options = job.options();
        return new ScheduleState(
                options.expression(),
                options.timezone(),
                options.suspended(),
                next,
                newError,
                skipped.stream().filter(entry -> !entry.due().isAfter(now)).toList(),
                skippedTotal,
                job.service().createdAt(),
                now);
    }

    ScheduleState withSkipped(Skipped newest) {
        List<Skipped> recent = Stream.concat(Stream.of(newest), skipped.stream())
                .limit(MAX_SKIPPED)
                .toList();
        return new ScheduleState(
                expression, timezone, suspended, nextDue, error, recent, skippedTotal + 1, serviceCreatedAt, updatedAt);
    }
}
