package org.skep.shell.commands.feature;

import java.util.Optional;
import picocli.CommandLine.Option;

/** The flags of an operation on a backup target that runs now and on a schedule. */
public final class ScheduleOptions {

    @Option(
            names = "--schedule",
            paramLabel = "CRON",
            description = "Also repeat regularly, such as '0 3 * * *' or @daily")
    private Optional<String> schedule = Optional.empty();

    @Option(names = "--schedule-timezone", paramLabel = "ZONE", description = "Time zone of the schedule (default UTC)")
    private Optional<String> timezone = Optional.empty();

    @Option(names = "--no-schedule", description = "Only remove the schedule")
    private boolean noSchedule;

    @Option(
            names = {"-d", "--detach"},
            description = "Exit immediately instead of waiting for the result")
    private boolean detach;

    public Optional<String> schedule() {
        return schedule;
    }

    public Optional<String> timezone() {
        return timezone;
    }

    public boolean noSchedule() {
        return noSchedule;
    }

    public boolean detach() {
        return detach;
    }

    public boolean isSet() {
        return schedule.isPresent() || timezone.isPresent() || noSchedule || detach;
    }
}
