package org.skep.plugin.host;

import org.osgi.service.component.annotations.Component;
import org.skep.api.schedule.Schedule;
import org.skep.api.schedule.Schedules;
import org.skep.control.schedule.CronSchedule;

/** Provides cron schedules to plug-ins. */
@Component
public final class CronSchedules implements Schedules {

    @Override
    public Schedule parse(String expression, String timezone) {
        return CronSchedule.parse(expression, timezone);
    }
}
