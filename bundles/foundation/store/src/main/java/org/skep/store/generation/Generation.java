package org.skep.store.generation;

import java.time.Instant;
import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies a Raft cluster. {@code swarm init} and {@code swarm restore} start a new origin, and
 * {@code --force-new-cluster} starts a later generation of the same origin. The generations of one origin are totally
 * ordered, so exactly one side of a split remains. A restored copy, such as a rehearsal, never supersedes its original.
 *
 * @param origin the random ID of the first generation
 * @param forcedAt the time of the force in milliseconds since the epoch, or 0 for the first generation
 * @param id a random ID that breaks ties; empty for the first generation
 */
public record Generation(String origin, long forcedAt, String id) {

    /** The generation of a manager that has no Raft configuration yet. */
    public static final Generation NONE = new Generation("", 0, "");

    private static final Pattern FORCED = Pattern.compile("([^/]+)/(\\d{1,18})/([^/]+)");
    private static final Comparator<Generation> ORDER =
            Comparator.comparingLong(Generation::forcedAt).thenComparing(Generation::id);

    public static Generation parse(String text) {
        Matcher forced = FORCED.matcher(text);
        return forced.matches()
                ? new Generation(forced.group(1), Long.parseLong(forced.group(2)), forced.group(3))
                : new Generation(text, 0, "");
    }

    /** Returns the form in the Raft configuration, which managers of earlier versions only compare for equality. */
    public String text() {
        return isForced() ? origin + "/" + forcedAt + "/" + id : origin;
    }

    public boolean isForced() {
        return forcedAt > 0;
    }

    /** Returns a generation that supersedes this generation, even if the clock is behind. */
    public Generation force(Instant now, String randomId) {
        return new Generation(
                origin.isEmpty() ? randomId : origin, Math.max(now.toEpochMilli(), forcedAt + 1), randomId);
    }

    public boolean supersedes(Generation other) {
        return origin.equals(other.origin) && ORDER.compare(this, other) > 0;
    }
}
