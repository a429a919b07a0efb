package org.skep.command.support.log;

import java.time.Instant;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.command.support.value.NumberParser;
import org.skep.command.support.value.TimeArgument;
import org.skep.command.support.value.TimeConverter;
import org.skep.control.Logs;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;

/** Mixin with the flags that select log lines. */
public final class LogQueryOptions {

    @Option(
            names = {"-f", "--follow"},
            description = "Follow log output")
    private boolean follow;

    @Recorded
    @Option(
            names = {"-n", "--tail"},
            paramLabel = "N",
            description = "Number of lines to show from the end of the logs of each task (default all)",
            converter = TailConverter.class)
    private long tail = -1;

    @Recorded
    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "Show logs since a timestamp (2026-01-02T15:04:05Z) or relative (42m for 42 minutes)",
            converter = TimeConverter.class)
    private TimeArgument since;

    @Recorded
    @Option(
            names = "--until",
            paramLabel = "TIME",
            description = "Show logs before a timestamp (2026-01-02T15:04:05Z) or relative (42m for 42 minutes)",
            converter = TimeConverter.class)
    private TimeArgument until;

    @Option(names = "--grep", paramLabel = "PATTERN", description = "Show only lines that match a regular expression")
    private String grep = "";

    public Logs.Query query(Session session, Instant now) {
        return new Logs.Query(
                follow,
                tail,
                since == null ? Instant.MIN : since.resolve(now, session),
                until == null ? Instant.MAX : until.resolve(now, session),
                grep);
    }

    public boolean follow() {
        return follow;
    }

    /** Parses the value of {@code --tail}. */
    public static final class TailConverter implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return NumberParser.tail(text);
        }
    }
}
