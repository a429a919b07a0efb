package org.skep.command.support.log;

import java.io.PrintStream;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.skep.api.command.Session;
import org.skep.command.support.listing.TableText;
import org.skep.protocol.LogContext;
import org.skep.protocol.LogMessage;
import org.skep.protocol.LogStream;
import org.skep.protocol.Times;

/**
 * Prints log lines as they arrive. A task's standard error goes to the session's standard error. A long line arrives in
 * several messages, and only the last message ends with a line feed. The line is printed whole unless another task's
 * output interrupts the line.
 */
public final class LogPrinter {

    private final Session session;
    private final Function<LogContext, String> prefix;
    private final boolean timestamps;
    private final boolean details;

    /** For each stream whose last line is unfinished, the ID of the task that wrote the line. */
    private final Map<LogStream, String> unfinishedLineTaskIds = new EnumMap<>(LogStream.class);

    public LogPrinter(Session session, Function<LogContext, String> prefix, boolean timestamps, boolean details) {
        this.session = session;
        this.prefix = prefix;
        this.timestamps = timestamps;
        this.details = details;
    }

    public synchronized void warn(String warning) {
        endLine(LogStream.LOG_STREAM_STDERR);
        session.err().println("warning: " + warning);
        session.err().flush();
    }

    public synchronized void print(LogMessage message) {
        LogStream stream = message.getStream();
        String taskId = message.getContext().getTaskId();
        PrintStream out = output(stream);
        if (!taskId.equals(unfinishedLineTaskIds.get(stream))) {
            endLine(stream);
            out.print(header(message));
        }
        byte[] data = message.getData().toByteArray();
        out.write(data, 0, data.length);
        if (data.length > 0 && data[data.length - 1] == '\n') {
            unfinishedLineTaskIds.remove(stream);
        } else {
            unfinishedLineTaskIds.put(stream, taskId);
        }
        out.flush();
    }

    /** Adds the line feed that the last line of a stream may lack. */
    public synchronized void endLines() {
        List.copyOf(unfinishedLineTaskIds.keySet()).forEach(this::endLine);
    }

    private void endLine(LogStream stream) {
        if (unfinishedLineTaskIds.remove(stream) != null) {
            output(stream).write('\n');
            output(stream).flush();
        }
    }

    private PrintStream output(LogStream stream) {
        return stream == LogStream.LOG_STREAM_STDERR ? session.err() : session.out();
    }

    private String header(LogMessage message) {
        StringBuilder header = new StringBuilder();
        if (timestamps) {
            header.append(TableText.timestamp(Times.instant(message.getTimestamp())))
                    .append(' ');
        }
        header.append(prefix.apply(message.getContext()));
        if (details) {
            header.append(message.getAttrsList().stream()
                            .map(attr -> attr.getKey() + "=" + attr.getValue())
                            .collect(Collectors.joining(",")))
                    .append(' ');
        }
        return header.toString();
    }
}
