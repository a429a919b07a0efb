package org.skep.alerts.state;

import java.time.Instant;
import java.util.List;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.SwarmView;

/**
 * A period in which matching alerts are not sent.
 *
 * @param pattern an alert name, in which {@code *} matches any text
 */
public record Silence(String pattern, Instant until, String user, String comment) {

    public static final ResourceType<Silence> TYPE = ResourceType.of("silence", Silence.class);

    public static List<Silence> active(SwarmView view, Instant now) {
        return view.resources(TYPE).stream()
                .map(Resource::value)
                .filter(silence -> now.isBefore(silence.until()))
                .toList();
    }

    public boolean matches(String alertName) {
        String[] parts = pattern.split("\\*", -1);
        if (parts.length == 1) {
            return alertName.equals(pattern);
        }
        if (!alertName.startsWith(parts[0])) {
            return false;
        }
        int position = parts[0].length();
        for (int i = 1; i < parts.length - 1; i++) {
            int found = alertName.indexOf(parts[i], position);
            if (found < 0) {
                return false;
            }
            position = found + parts[i].length();
        }
        return alertName.substring(position).endsWith(parts[parts.length - 1]);
    }
}
