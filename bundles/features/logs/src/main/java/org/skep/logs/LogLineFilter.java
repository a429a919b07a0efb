package org.skep.logs;

import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;
import org.skep.api.SkepException;
import org.skep.api.text.Search;
import org.skep.control.Logs;
import org.skep.protocol.LogMessage;
import org.skep.protocol.LogNotes;
import org.skep.protocol.Times;

/** Applies the log filters that nodes do not apply themselves: the end time and the search pattern. */
final class LogLineFilter implements Predicate<LogMessage> {

    private final Instant until;
    private final Optional<Search> pattern;

    /** @throws SkepException {@code PATTERN_INVALID} */
    LogLineFilter(Logs.Query query) {
        until = query.until();
        pattern = query.grep().isEmpty() ? Optional.empty() : Optional.of(Search.of(query.grep()));
    }

    /** @throws SkepException {@code PATTERN_TOO_COSTLY} if matching this line takes too long */
    @Override
    public boolean test(LogMessage line) {
        // Always pass a note, which is a line in which a node reports why it cannot read a log.
        return LogNotes.isNote(line)
                || !Times.instant(line.getTimestamp()).isAfter(until)
                        && pattern.map(search -> matches(search, line)).orElse(true);
    }

    private static boolean matches(Search search, LogMessage line) {
        String text = line.getData().toStringUtf8();
        int end = text.length();
        while (end > 0 && (text.charAt(end - 1) == '\n' || text.charAt(end - 1) == '\r')) {
            end--;
        }
        return search.finds(text.substring(0, end));
    }
}
