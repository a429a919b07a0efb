package org.skep.alerts.state;

import java.time.Instant;
import java.util.List;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.SwarmView;
import org.skep.api.text.Wildcards;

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
        return Wildcards.matches(pattern, alertName);
    }
}
