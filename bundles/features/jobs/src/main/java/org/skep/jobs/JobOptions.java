package org.skep.jobs;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.api.swarm.ServiceDefinition;
import org.skep.api.swarm.ServiceOption;
import org.skep.api.text.Durations;

/** The service options of scheduled jobs, and their values for one service. */
record JobOptions(ServiceDefinition service) {

    static final ServiceOption SCHEDULE = ServiceOption.value(
                    "schedule", "CRON", "Run the service as a job on a cron schedule, such as \"0 3 * * *\" or @daily")
            .withComposeKey("schedule.cron")
            .implyingJob();
    static final ServiceOption TIMEZONE = ServiceOption.value(
            "schedule.timezone", "ZONE", "Time zone of the schedule, such as Europe/Berlin (default UTC)");
    static final ServiceOption OVERLAP = ServiceOption.value(
            "schedule.overlap", "POLICY", "Action if a run is still active: forbid (default), allow or replace");
    static final ServiceOption TIMEOUT = ServiceOption.value(
            "schedule.timeout", "DURATION", "Stop a run after this time, such as 1h30m (default no limit)");
    static final ServiceOption SUSPEND = ServiceOption.toggle("schedule.suspend", "Start no scheduled runs");
    static final ServiceOption ON_DEMAND = ServiceOption.toggle(
                    "on-demand", "Run the service as a job that only \"service run\" starts")
            .implyingJob();

    static final List<ServiceOption> ALL = List.of(SCHEDULE, TIMEZONE, OVERLAP, TIMEOUT, SUSPEND, ON_DEMAND);

    /** The action for a new run while another run is active. */
    enum Overlap {
        FORBID,
        ALLOW,
        REPLACE;

        String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns the cron expression; empty if the job has no schedule. */
    String expression() {
        return service.option(SCHEDULE).orElse("").strip();
    }

    /** Returns the time zone; empty for UTC. */
    String timezone() {
        return service.option(TIMEZONE).orElse("").strip();
    }

    boolean suspended() {
        return service.option(SUSPEND).orElse("").equals("true") || service.stopped();
    }

    /** Returns the overlap policy. An invalid value counts as the default. */
    Overlap overlap() {
        return service.option(OVERLAP).flatMap(JobOptions::parseOverlap).orElse(Overlap.FORBID);
    }

    /** Returns the time limit of a run. Zero and an invalid value count as no limit. */
    Optional<Duration> timeout() {
        return service.option(TIMEOUT).flatMap(JobOptions::parseDuration).filter(limit -> !limit.isZero());
    }

    /** Whether a scheduled run whose task keeps failing stays active. */
    boolean retriesForever() {
        return !expression().isEmpty()
                && service.restartsWithoutLimit()
                && timeout().isEmpty();
    }

    /** Returns the errors of all options except the cron expression and the time zone. */
    List<SkepException> errors() {
        return ALL.stream().flatMap(option -> error(option).stream()).toList();
    }

    private Optional<SkepException> error(ServiceOption option) {
        String value = service.option(option).orElse("");
        boolean isSwitch = option.type() == ServiceOption.Type.SWITCH;
        if (value.isEmpty() || isSwitch && value.equals("false")) {
            return Optional.empty();
        }
        if (isSwitch && !value.equals("true")) {
            return invalid(option, value, "use true or false");
        }
        if (option.equals(OVERLAP) && parseOverlap(value).isEmpty()) {
            return invalid(option, value, "use forbid, allow or replace");
        }
        if (option.equals(TIMEOUT) && parseDuration(value).isEmpty()) {
            return invalid(option, value, "use hours, minutes and seconds, such as 1h30m or 45s");
        }
        if (option.impliesJob() && !service.job()) {
            return invalid(
                    option.flag() + " requires a job, but service " + service.name() + " is not a job",
                    "create the service in mode replicated-job or global-job");
        }
        if (!service.onDemand()) {
            return invalid(
                    option.flag() + " requires a schedule, but service " + service.name() + " has none",
                    "set --schedule, or remove the label " + option.label());
        }
        return Optional.empty();
    }

    private static Optional<Overlap> parseOverlap(String text) {
        for (Overlap overlap : Overlap.values()) {
            if (overlap.text().equalsIgnoreCase(text.strip())) {
                return Optional.of(overlap);
            }
        }
        return Optional.empty();
    }

    private static Optional<Duration> parseDuration(String text) {
        return Durations.tryParse(text.strip());
    }

    private static Optional<SkepException> invalid(ServiceOption option, String value, String hint) {
        return invalid("invalid value \"" + JobText.printable(value) + "\" for " + option.flag(), hint);
    }

    private static Optional<SkepException> invalid(String message, String hint) {
        return Optional.of(SkepException.user("INVALID_ARGUMENT", message, hint));
    }
}
