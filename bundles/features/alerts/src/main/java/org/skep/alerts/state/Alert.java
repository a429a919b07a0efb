package org.skep.alerts.state;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.skep.api.alert.Condition;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.SwarmView;

/**
 * A condition that the leader has observed.
 *
 * @param source the name of the source that reports the condition
 * @param since when the condition was first observed
 * @param updatedAt when the stored condition last changed
 * @param firing whether the condition has held for its delay
 * @param clearedAt since when the condition no longer holds
 * @param notified the IDs of the notifiers for which a message was queued
 */
public record Alert(
        String source,
        Condition condition,
        Instant since,
        Instant updatedAt,
        boolean firing,
        Optional<Instant> clearedAt,
        List<String> notified) {

    public static final ResourceType<Alert> TYPE = ResourceType.of("alert", Alert.class);

    public Alert {
        notified = List.copyOf(notified);
    }

    /** Returns the name of a condition's alert, such as {@code node-down/host2}. */
    public static String nameOf(Condition condition) {
        return condition.type() + "/" + condition.subject();
    }

    public static List<Alert> all(SwarmView view) {
        return view.resources(TYPE).stream().map(Resource::value).toList();
    }

    public String name() {
        return nameOf(condition);
    }

    public Alert cleared(Instant time) {
        return new Alert(source, condition, since, updatedAt, firing, Optional.of(time), notified);
    }
}
