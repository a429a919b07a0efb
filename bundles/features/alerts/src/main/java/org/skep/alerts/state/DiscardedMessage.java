package org.skep.alerts.state;

import java.time.Instant;
import org.skep.api.swarm.ResourceType;

/** The last message that a notifier has discarded. The name of the resource is the notifier's ID. */
public record DiscardedMessage(String alertName, String reason, Instant time) {

    public static final ResourceType<DiscardedMessage> TYPE = ResourceType.of("discarded", DiscardedMessage.class);

    public String describe() {
        return "discarded a message of " + alertName + ": " + reason;
    }
}
