package org.skep.image.updates;

import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.skep.api.swarm.ResourceType;

/**
 * The stored state of a followed tag. The resource has the name of the service.
 *
 * @param running the service's digest; empty if the service has none
 * @param newest the digest that the last successful check has found
 * @param rejected the digests that a rollback or a user has replaced, newest first
 */
public record TagState(
        String tag, String running, String newest, List<String> rejected, Instant checkedAt, String error) {

    static final ResourceType<TagState> TYPE = ResourceType.of("tag", TagState.class);

    private static final int MAX_REJECTED = 10;

    static TagState initial(String tag, String running) {
        return new TagState(tag, running, "", List.of(), Instant.EPOCH, "");
    }

    /** Records a change of the service's digest that this plug-in has not made. */
    TagState observe(String digest) {
        if (digest.equals(running)) {
            return this;
        }
        List<String> replaced = Stream.concat(Stream.of(running), rejected.stream())
                .filter(old -> !old.isEmpty() && !old.equals(digest))
                .distinct()
                .limit(MAX_REJECTED)
                .toList();
        // The service's digest may be newer than the last check, which must then not cause an update.
        return new TagState(tag, digest, "", replaced, checkedAt, error);
    }

    TagState found(String digest, Instant now) {
        return new TagState(tag, running, digest, rejected, now, "");
    }

    TagState failed(String cause, Instant now) {
        return new TagState(tag, running, newest, rejected, now, cause);
    }

    TagState applied() {
        return new TagState(tag, newest, newest, rejected, checkedAt, error);
    }

    boolean isOutdated() {
        return !newest.isEmpty() && !newest.equals(running);
    }

    boolean isNewestRejected() {
        return rejected.contains(newest);
    }
}
