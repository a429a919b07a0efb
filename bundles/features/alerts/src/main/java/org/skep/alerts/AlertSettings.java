package org.skep.alerts;

import java.time.Duration;
import java.util.List;
import org.osgi.service.component.annotations.Component;
import org.skep.alerts.channel.HttpSender;
import org.skep.alerts.text.Texts;
import org.skep.api.SkepException;
import org.skep.api.swarm.SecretValue;
import org.skep.api.swarm.Setting;
import org.skep.api.swarm.Settings;
import org.skep.api.swarm.SwarmView;
import org.skep.api.text.Durations;

/** The settings of {@code plugin set alerts}. */
@Component(service = Settings.class)
public final class AlertSettings implements Settings {

    public static final Setting HEARTBEAT_URL =
            new Setting("heartbeat-url", "", "URL that the leader requests every minute", true);
    public static final Setting RESOLVE_DELAY =
            new Setting("resolve-delay", "30s", "How long a condition must be absent before its alert ends", false);
    public static final Setting DISK_PERCENT =
            new Setting("disk-percent", "85", "Disk usage that raises an alert, as a multiple of 5", false);

    public static Duration resolveDelay(SwarmView view) {
        return Durations.parse(RESOLVE_DELAY.name(), view.setting(RESOLVE_DELAY));
    }

    public static int diskPercent(SwarmView view) {
        return parseDiskPercent(view.setting(DISK_PERCENT));
    }

    @Override
    public List<Setting> settings() {
        return List.of(DISK_PERCENT, HEARTBEAT_URL, RESOLVE_DELAY);
    }

    @Override
    public void validate(Setting setting, String value) {
        if (setting.equals(HEARTBEAT_URL) && !value.isEmpty()) {
            HttpSender.parseUrl(new SecretValue(value));
        } else if (setting.equals(RESOLVE_DELAY)) {
            Durations.parse(setting.name(), value);
        } else if (setting.equals(DISK_PERCENT)) {
            parseDiskPercent(value);
        }
    }

    private static int parseDiskPercent(String value) {
        if (!value.matches("[1-9]?5|[1-9]0|100")) {
            throw SkepException.user(
                    "INVALID_ARGUMENT",
                    "invalid disk-percent: '" + Texts.line(value, 50) + "' is not a multiple of 5 from 5 to 100",
                    "nodes report their disk usage in steps of 5");
        }
        return Integer.parseInt(value);
    }
}
