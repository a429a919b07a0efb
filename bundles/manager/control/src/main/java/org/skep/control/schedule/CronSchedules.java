package org.skep.control.schedule;

import org.osgi.service.component.annotations.Component;
import org.skep.api.schedule.Schedule;
import org.skep.api.schedule.Schedules;

/** Provides cron schedules to plug-ins. */
@Component
public final class CronSchedules implements Schedules {

    @Override
    public Schedule parse(String expression, String timezone) {
        return CronSchedule.parse(expression, timezone);
    }
}
