package org.skep.command.support.log;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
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

    /** Collects the lines of a batch, because a write to the session costs more than a line. */
    private final ByteArrayOutputStream buffer = new ByteArrayOutputStream();

    private LogStream bufferedStream = LogStream.LOG_STREAM_STDOUT;

    public LogPrinter(Session session, Function<LogContext, String> prefix, boolean timestamps, boolean details) {
        this.session = session;
        this.prefix = prefix;
        this.timestamps = timestamps;
        this.details = details;
    }

    public synchronized void warn(String warning) {
        endLine(LogStream.LOG_STREAM_STDERR);
        flush();
        session.err().println("warning: " + warning);
        session.err().flush();
    }

    public synchronized void print(List<LogMessage> messages) {
        messages.forEach(this::add);
        flush();
    }

    private void add(LogMessage message) {
        LogStream stream = message.getStream();
        String taskId = message.getContext().getTaskId();
        if (!taskId.equals(unfinishedLineTaskIds.get(stream))) {
            endLine(stream);
            buffer(stream).writeBytes(header(message).getBytes(StandardCharsets.UTF_8));
        }
        byte[] data = message.getData().toByteArray();
        buffer(stream).writeBytes(data);
        if (data.length > 0 && data[data.length - 1] == '\n') {
            unfinishedLineTaskIds.remove(stream);
        } else {
            unfinishedLineTaskIds.put(stream, taskId);
        }
    }

    /** Adds the line feed that the last line of a stream may lack. */
    public synchronized void endLines() {
        List.copyOf(unfinishedLineTaskIds.keySet()).forEach(this::endLine);
        flush();
    }

    private void endLine(LogStream stream) {
        if (unfinishedLineTaskIds.remove(stream) != null) {
            buffer(stream).write('\n');
        }
    }

    /** Keeps the order of the two streams. */
    private ByteArrayOutputStream buffer(LogStream stream) {
        if (stream != bufferedStream) {
            flush();
            bufferedStream = stream;
        }
        return buffer;
    }

    private void flush() {
        if (buffer.size() > 0) {
            PrintStream out = bufferedStream == LogStream.LOG_STREAM_STDERR ? session.err() : session.out();
            out.write(buffer.toByteArray(), 0, buffer.size());
            out.flush();
            buffer.reset();
        }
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
