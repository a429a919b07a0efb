package org.skep.shell.commands.feature;

import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.api.command.DetachOption;
import org.skep.api.command.Recorded;
import org.skep.api.command.TimeoutOption;
import org.skep.api.command.Validatable;
import org.skep.control.schedule.CronSchedule;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The flags of an operation on a backup target that runs now. The hidden flags are the earlier forms of {@code backup schedule} and {@code backup unschedule}. */
public final class ScheduleOptions implements Validatable {

    @Recorded
    @Option(names = "--schedule", paramLabel = "CRON", hidden = true)
    private Optional<String> schedule = Optional.empty();

    @Recorded
    @Option(names = "--schedule-timezone", paramLabel = "ZONE", hidden = true)
    private Optional<String> timezone = Optional.empty();

    @Option(names = "--no-schedule", hidden = true)
    private boolean noSchedule;

    @Mixin
    private DetachOption detach = new DetachOption();

    @Mixin
    private TimeoutOption timeout = new TimeoutOption();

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
        return detach.isSet();
    }

    public TimeoutOption timeout() {
        return timeout;
    }

    public boolean isSet() {
        return schedule.isPresent() || timezone.isPresent() || noSchedule || detach.isSet() || timeout.isSet();
    }

    @Override
    public void validate() {
        if (noSchedule) {
            return;
        }
        if (timezone.isPresent() && schedule.isEmpty()) {
            throw SkepException.user("INVALID_ARGUMENT", "--schedule-timezone requires --schedule", "");
        }
        schedule.ifPresent(cron -> CronSchedule.parse(cron, timezone.orElse("")));
    }
}
