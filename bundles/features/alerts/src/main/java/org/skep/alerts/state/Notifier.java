package org.skep.alerts.state;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.SecretValue;
import org.skep.api.swarm.SwarmView;

/**
 * A receiver of notifications.
 *
 * @param id distinguishes the notifier from an earlier notifier of the same name
 * @param type the type of the notifier's channel
 * @param stack the stack that the notifier is limited to
 * @param disabledReason why the notifier receives no more messages
 * @param releasesSince set if the notifier also receives the releases that succeed after this time
 */
public record Notifier(
        String id,
        String name,
        String type,
        SecretValue url,
        Optional<SecretValue> key,
        Optional<String> stack,
        Optional<String> disabledReason,
        Optional<Instant> releasesSince) {
    public static final ResourceType<Notifier> TYPE = ResourceType.of("notifier", Notifier.class);

    public static List<Notifier> all(SwarmView view) {
        return view.resources(TYPE).stream().map(Resource::value).toList();
    }

    /** @throws SkepException {@code NOT_FOUND} */
    public static Notifier named(SwarmView view, String name) {
        return all(view).stream()
                .filter(notifier -> notifier.name().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        SkepException.user(ErrorCodes.NOT_FOUND, "no such notifier: " + name, "see 'notifier ls'"));
    }

    public boolean enabled() {
        return disabledReason.isEmpty();
    }

    /** Also enables the notifier, because the old credentials may be the reason why it is disabled. */
    public Notifier withCredentials(SecretValue newUrl, Optional<SecretValue> newKey) {
        return new Notifier(id, name, type, newUrl, newKey, stack, Optional.empty(), releasesSince);
    }

    public Notifier disabled(String reason) {
        return new Notifier(id, name, type, url, key, stack, Optional.of(reason), releasesSince);
    }

    public Notifier announcedUntil(Instant time) {
        return new Notifier(id, name, type, url, key, stack, disabledReason, Optional.of(time));
    }
}
