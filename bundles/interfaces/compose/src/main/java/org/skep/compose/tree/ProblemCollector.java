package org.skep.compose.tree;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.skep.protocol.value.ValueException;

/**
 * Collects errors and warnings. A problem in a value that several services share through a YAML alias is reported once.
 */
public final class ProblemCollector {

    /** An error or warning at a position. */
    public record Entry(SourcePosition position, boolean fatal, String message) {}

    private record DeduplicationKey(String file, int line, int column, String message) {}

    private final Map<DeduplicationKey, Entry> entries = new LinkedHashMap<>();
    private final Set<String> reportedOnce = new HashSet<>();

    public void error(SourcePosition position, String message) {
        error(position, "", message);
    }

    /** @param prefix the text before the message, usually the key path; it is ignored when detecting duplicates */
    public void error(SourcePosition position, String prefix, String message) {
        add(position, message, new Entry(position, /* fatal= */ true, prefix + message));
    }

    public void warn(SourcePosition position, String prefix, String message) {
        add(position, message, new Entry(position, /* fatal= */ false, prefix + message));
    }

    /** As {@link #warn}, but reports each message only at its first position. */
    public void warnOnce(SourcePosition position, String message) {
        if (reportedOnce.add(message)) {
            warn(position, "", message);
        }
    }

    private void add(SourcePosition position, String message, Entry entry) {
        entries.putIfAbsent(
                new DeduplicationKey(position.origin().file(), position.line(), position.column(), message), entry);
    }

    public List<Entry> entries() {
        return List.copyOf(entries.values());
    }

    /** Quotes text from a file for use in a one-line message. */
    public static String quote(String text) {
        return "'" + ValueException.shown(text) + "'";
    }
}
