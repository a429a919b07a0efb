package org.skep.image.updates;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.swarm.ServiceDefinition;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.ServiceOption;
import org.skep.api.swarm.SwarmChanges;
import org.skep.api.swarm.SwarmView;
import org.skep.api.text.Durations;

/** A service that follows the tag of its image. */
record FollowedTag(ServiceInfo service, Duration interval, TagState state) {

    static final ServiceOption CHECK = ServiceOption.value(
            "image.check", "DURATION", "Check the image's tag at this interval, and update when its digest changes");
    static final ServiceOption NOTIFY_ONLY =
            ServiceOption.toggle("image.notify-only", "With --image-check, raise an alert instead of updating");

    /** Registries limit the number of queries. */
    private static final Duration MIN_INTERVAL = Duration.ofMinutes(5);

    private static final Duration MAX_RETRY_DELAY = Duration.ofHours(1);

    /** Returns the names of the services whose definition or tag state have changed. */
    static List<String> changed(SwarmChanges changes) {
        return Stream.concat(changes.serviceNames().stream(), changes.resourceNames(TagState.TYPE).stream())
                .toList();
    }

    static Optional<FollowedTag> find(SwarmView view, String idOrName) {
        return view.service(idOrName).flatMap(service -> of(service, view));
    }

    private static Optional<FollowedTag> of(ServiceInfo service, SwarmView view) {
        try {
            return interval(service.definition())
                    .map(interval -> new FollowedTag(service, interval, state(service, view)));
        } catch (SkepException e) {
            // Labels are not validated while the plug-in is stopped. "service explain" shows the error.
            return Optional.empty();
        }
    }

    private static TagState state(ServiceInfo service, SwarmView view) {
        String[] image = service.definition().image().split("@", 2);
        String digest = image.length > 1 ? image[1] : "";
        return view.get(TagState.TYPE, service.name())
                .filter(stored -> stored.tag().equals(image[0]))
                .map(stored -> stored.observe(digest))
                .orElseGet(() -> TagState.initial(image[0], digest));
    }

    /** @throws SkepException if the options are invalid */
    static Optional<Duration> interval(ServiceDefinition service) {
        if (service.option(CHECK).isEmpty()) {
            if (service.option(NOTIFY_ONLY).isPresent()) {
                throw invalid(NOTIFY_ONLY.flag() + " requires " + CHECK.flag(), "");
            }
            return Optional.empty();
        }
        String text = service.option(CHECK).orElseThrow();
        Duration interval = Durations.parse(CHECK.flag(), text);
        if (interval.compareTo(MIN_INTERVAL) < 0) {
            throw invalid(
                    "invalid " + CHECK.flag() + ": " + text + " is less than " + MIN_INTERVAL.toMinutes() + "m",
                    "registries limit queries");
        }
        boolean onlyDigest = service.image().matches("(.*/)?[^:/]*@.*");
        if (onlyDigest
                || service.labels().getOrDefault("com.docker.stack.image", "").contains("@")) {
            throw invalid(
                    "service " + service.name() + " cannot follow a tag, because its image has a fixed digest",
                    "remove the digest from the image");
        }
        return Optional.of(interval);
    }

    private static SkepException invalid(String message, String hint) {
        return SkepException.user("INVALID_ARGUMENT", message, hint);
    }

    String name() {
        return service.name();
    }

    boolean notifiesOnly() {
        return service.definition().option(NOTIFY_ONLY).isPresent();
    }

    /** Returns zero if a check is due. */
    Duration untilCheck(Instant now) {
        // More queries would also use up the limit for the node's pulls.
        boolean rateLimited = state.error().matches("(?i).*too ?many ?requests.*");
        boolean retriesSooner = !state.error().isEmpty() && interval.compareTo(MAX_RETRY_DELAY) > 0;
        Duration wait = rateLimited || retriesSooner ? MAX_RETRY_DELAY : interval;
        Duration remaining = Duration.between(now, state.checkedAt().plus(wait));
        return remaining.isNegative() || now.isBefore(state.checkedAt()) ? Duration.ZERO : remaining;
    }

    /** An update that is in progress, such as an update with canaries, ends first. */
    boolean shouldUpdate() {
        return state.isOutdated()
                && state.error().isEmpty()
                && !state.isNewestRejected()
                && !notifiesOnly()
                && service.updateState() != ServiceInfo.UpdateState.UPDATING;
    }

    /** Describes a newer digest that Skep does not apply. */
    Optional<String> availableUpdate() {
        if (!state.isOutdated() || !(notifiesOnly() || state.isNewestRejected())) {
            return Optional.empty();
        }
        return Optional.of(state.tag() + " has the new digest " + state.newest()
                + (state.isNewestRejected() ? ", which was rolled back" : "")
                + "; to apply it, run \"service update --image " + state.tag() + " " + name() + "\"");
    }
}
