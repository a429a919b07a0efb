package org.skep.shell.commands.log;

import java.time.Instant;
import org.skep.api.command.Session;
import org.skep.command.support.log.LogPrinter;
import org.skep.command.support.log.LogQueryOptions;
import org.skep.control.Control;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Mixin with the flags that select and format log lines. */
public final class LogFlags {

    @Mixin
    private LogQueryOptions queryOptions = new LogQueryOptions();

    @Option(
            names = {"-t", "--timestamps"},
            description = "Show timestamps")
    private boolean timestamps;

    @Option(names = "--raw", description = "Print log lines without the task prefix")
    private boolean raw;

    @Option(names = "--no-task-ids", description = "Do not include task IDs in output")
    private boolean noTaskIds;

    @Option(names = "--no-trunc", description = "Do not truncate output")
    private boolean noTrunc;

    @Option(names = "--no-resolve", description = "Do not map IDs to names in output")
    private boolean noResolve;

    @Option(names = "--details", description = "Show extra details provided to logs")
    private boolean details;

    boolean follow() {
        return queryOptions.follow();
    }

    /** Prints log lines as they arrive, until the stream ends. */
    void print(String source, Control control, Session session, Instant now) throws InterruptedException {
        LogPrefix prefix = new LogPrefix(control, !noTaskIds, noTrunc, !noResolve);
        LogPrinter printer = new LogPrinter(session, raw ? task -> "" : prefix::of, timestamps, details);
        control.logs().read(source, queryOptions.query(session, now).withArchive(), printer::print, printer::warn);
        if (!raw) {
            printer.endLines();
        }
    }
}
