package org.skep.jobs;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.api.schedule.Schedule;
import org.skep.api.schedule.Schedules;
import org.skep.api.swarm.RestoreMode;
import org.skep.api.swarm.RunInfo;
import org.skep.api.swarm.SwarmTransaction;

/**
 * The changes that are due for one job. A run starts in the same transaction that stores the following due time, so a
 * leader change, an unknown outcome or a clock that is set back cannot repeat or lose the run.
 */
record JobTransaction(SwarmTransaction tx, Job job, Schedules schedules, Instant now) {

    /** A due time that is older than this starts no run. */
    private static final Duration START_DEADLINE = Duration.ofHours(1);

    void apply() {
        List<RunInfo> active = stopTimedOutRuns();
        tx.put(ScheduleState.TYPE, job.id(), advance(new RunStarter(tx, job, active)));
    }

    /** Returns the runs that stay active. */
    private List<RunInfo> stopTimedOutRuns() {
        List<RunInfo> active = new ArrayList<>();
        for (RunInfo run : job.activeRuns()) {
            if (job.deadline(run).filter(deadline -> !deadline.isAfter(now)).isPresent()) {
                String limit = JobText.duration(job.options().timeout().orElseThrow());
                tx.stopRun(job.id(), run.number(), /* failed= */ true, "timed out after " + limit);
                tx.event("timeout", job.name(), Map.of("run", Long.toString(run.number())));
            } else {
                active.add(run);
            }
        }
        return active;
    }

    private ScheduleState advance(RunStarter starter) {
        JobOptions options = job.options();
        ScheduleState state = job.state();
        if (options.expression().isEmpty()) {
            return state.withSchedule(job, Optional.empty(), "", now);
        }
        Schedule schedule;
        try {
            schedule = schedules.parse(options.expression(), options.timezone());
        } catch (SkepException e) {
            return state.withSchedule(job, Optional.empty(), e.getMessage(), now);
        }
        if (options.suspended()) {
            return state.withSchedule(job, Optional.empty(), "", now);
        }
        // The due times during a restore or a rehearsal start no run, and do not count as skipped.
        Instant due = state.isFromFuture(now) || tx.restoreMode() != RestoreMode.NONE
                ? schedule.next(now)
                : job.nextDue().orElseGet(() -> schedule.next(scheduleStart()));
        if (due.isAfter(now)) {
            return state.withSchedule(job, Optional.of(due), "", now);
        }
        return startLatest(schedule, due, starter).withSchedule(job, Optional.of(schedule.next(now)), "", now);
    }

    /**
     * Returns when a new, changed or resumed schedule begins. A new job begins at its creation, so that its first due
     * time is not lost if the leader fails before this transaction.
     */
    private Instant scheduleStart() {
        Instant created = job.service().createdAt();
        return job.service().revision() == 1 && created.isBefore(now) ? created : now;
    }

    /** Starts a run for the latest due time that has passed, and returns the state with the skipped times. */
    private ScheduleState startLatest(Schedule schedule, Instant firstDue, RunStarter starter) {
        Optional<Instant> latest = latestDue(schedule, firstDue);
        ScheduleState state = job.state();
        if (!latest.equals(Optional.of(firstDue))) {
            // One entry stands for the whole outage, which may include any number of due times.
            state = skip(state, firstDue, "no leader ran the jobs plug-in from this time until " + JobText.time(now));
        }
        if (latest.isEmpty()) {
            return state;
        }
        Optional<String> obstacle = earlierRun(latest.get()).or(starter::obstacle);
        if (obstacle.isPresent()) {
            return skip(state, latest.get(), obstacle.get());
        }
        starter.start(trigger(latest.get()));
        return state;
    }

    /** Describes an existing run for the due time. A time can be due again if the clock was set back. */
    private Optional<String> earlierRun(Instant due) {
        return job.service().runs().stream()
                .filter(run -> run.trigger().equals(trigger(due)))
                .findFirst()
                .map(run -> "run " + run.number() + " was already started for this time");
    }

    /** Returns the latest due time that has passed, unless that time is too old. */
    private Optional<Instant> latestDue(Schedule schedule, Instant firstDue) {
        Instant oldest = now.minus(START_DEADLINE);
        Optional<Instant> latest = Optional.empty();
        Instant due = firstDue.isAfter(oldest) ? firstDue : schedule.next(oldest);
        while (!due.isAfter(now)) {
            latest = Optional.of(due);
            due = schedule.next(due);
        }
        return latest;
    }

    private ScheduleState skip(ScheduleState state, Instant due, String reason) {
        tx.event("skip", job.name(), Map.of("due", JobText.time(due), "reason", reason));
        return state.withSkipped(new ScheduleState.Skipped(due, reason));
    }

    /** Returns the trigger of the run for a due time. */
    static String trigger(Instant due) {
        return "schedule " + JobText.time(due);
    }
}
