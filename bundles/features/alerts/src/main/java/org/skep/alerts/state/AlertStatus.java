package org.skep.alerts.state;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.skep.alerts.text.Texts;
import org.skep.api.swarm.SwarmView;

/**
 * An alert, as it is displayed.
 *
 * @param silenced whether an active silence matches the alert
 */
public record AlertStatus(Alert alert, boolean silenced) {

    /** Leaves out the pending alerts whose conditions no longer hold. */
    public static List<AlertStatus> all(SwarmView view, Instant now) {
        List<Silence> silences = Silence.active(view, now);
        List<AlertStatus> statuses = new ArrayList<>();
        for (Alert alert : Alert.all(view)) {
            if (alert.firing() || alert.clearedAt().isEmpty()) {
                boolean silenced = silences.stream().anyMatch(silence -> silence.matches(alert.name()));
                statuses.add(new AlertStatus(alert, silenced));
            }
        }
        return statuses;
    }

    public String name() {
        return alert.name();
    }

    public String state() {
        if (!alert.firing()) {
            return "Pending";
        }
        if (alert.clearedAt().isPresent()) {
            return "Resolving";
        }
        return silenced ? "Silenced" : "Firing";
    }

    public String severity() {
        return Texts.severity(alert.condition());
    }

    public String since() {
        return Texts.time(alert.since());
    }

    public String stack() {
        return alert.condition().stack().orElse("");
    }

    public String summary() {
        return alert.condition().summary();
    }
}
