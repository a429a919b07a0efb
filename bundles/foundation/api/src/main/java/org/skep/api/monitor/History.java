package org.skep.api.monitor;

import java.time.Duration;
import java.util.List;
import org.osgi.annotation.versioning.ProviderType;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.text.Durations;

/** This manager's copy of the series of the last 24 hours. Reads do not contact other nodes. Thread-safe. */
@ProviderType
public interface History {

    Duration MAX_RANGE = Duration.ofHours(24);

    /**
     * Returns a series up to now: in steps of ten seconds for a range of up to an hour, and otherwise as averages of
     * five minutes. All values of an unknown series are missing.
     */
    Series read(SeriesKey key, Duration range);

    /** Returns the series of a subject, sorted by measure. */
    List<SeriesKey> keys(String kind, String subject);

    /** Parses the value of a command's {@code --range} flag. */
    static Duration parseRange(String text) {
        Duration range = Durations.parse("--range", text);
        if (range.toMinutes() < 1 || range.compareTo(MAX_RANGE) > 0) {
            throw SkepException.user("INVALID_ARGUMENT", "invalid --range: " + text, "use a value from 1m to 24h");
        }
        return range;
    }

    /** @param history an optional reference, which is null while the service is missing */
    static History require(History history) {
        if (history == null) {
            throw SkepException.state(
                    ErrorCodes.BUNDLE_STOPPED,
                    "cannot read the history: the plugin history is disabled, or is stopped on this node",
                    "run \"plugin enable history\" or \"bundle start org.skep.history\"");
        }
        return history;
    }
}
