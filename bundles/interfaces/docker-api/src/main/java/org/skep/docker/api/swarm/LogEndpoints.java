package org.skep.docker.api.swarm;

import static org.skep.control.access.Permission.READ;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.Set;
import org.skep.api.SkepException;
import org.skep.control.Control;
import org.skep.control.Logs;
import org.skep.docker.api.http.ApiCall;
import org.skep.docker.api.http.ApiRouter;
import org.skep.docker.api.http.DisconnectWatcher;
import org.skep.docker.api.http.Timestamps;
import org.skep.protocol.LogMessage;
import org.skep.protocol.LogStream;
import org.skep.protocol.Task;
import org.skep.protocol.TaskSpec;

/** Handles {@code /services/{id}/logs} and {@code /tasks/{id}/logs}. */
public record LogEndpoints(Control control, DisconnectWatcher disconnectWatcher) {

    private static final int SERVICE_LOGS_VERSION = 25;
    private static final int TASK_LOGS_VERSION = 29;
    private static final int MULTIPLEXED_CONTENT_TYPE_VERSION = 42;

    public void register(ApiRouter routes) {
        routes.add("GET", "/services/{}/logs", SERVICE_LOGS_VERSION, READ, call -> {
                    var service = control.services().get(call.name());
                    streamLogs(call, service.getId(), service.getSpec().getTask());
                })
                .add(
                        "GET",
                        "/tasks/{}/logs",
                        TASK_LOGS_VERSION,
                        READ,
                        call -> streamLogs(call, control.tasks().get(call.name())));
    }

    public void streamLogs(ApiCall call, Task task) throws IOException, InterruptedException {
        streamLogs(call, task.getId(), task.getSpec());
    }

    private void streamLogs(ApiCall call, String id, TaskSpec spec) throws IOException, InterruptedException {
        boolean includeStdout = call.flag("stdout");
        boolean includeStderr = call.flag("stderr");
        if (!includeStdout && !includeStderr) {
            throw SkepException.user(
                    "INVALID_ARGUMENT", "Bad parameters: you must choose at least one stream", "stdout=1 or stderr=1");
        }
        Logs.Query query = new Logs.Query(
                call.flag("follow"),
                tail(call),
                call.query("since").flatMap(Timestamps::parse).orElse(Instant.MIN),
                call.query("until").flatMap(Timestamps::parse).orElse(Instant.MAX),
                "",
                /* includeArchive= */ true);
        boolean terminal = spec.getContainer().getTty();
        LogFrameEncoder encoder = new LogFrameEncoder(!terminal, call.flag("timestamps"), call.flag("details"));
        boolean multiplexedContentType = !terminal && !call.version().isBefore(MULTIPLEXED_CONTENT_TYPE_VERSION);
        String contentType = "application/vnd.docker." + (multiplexedContentType ? "multiplexed" : "raw") + "-stream";
        try (OutputStream stream = call.stream(contentType)) {
            disconnectWatcher.runUntilDisconnect(call.exchange(), () -> {
                // Docker's client stops at the first warning, so warnings wait for the end of the stream.
                Set<String> warnings = new LinkedHashSet<>();
                try {
                    control.logs()
                            .read(
                                    id,
                                    query,
                                    lines -> {
                                        ByteArrayOutputStream frames = new ByteArrayOutputStream();
                                        lines.stream()
                                                .filter(line -> isSelected(line, includeStdout, includeStderr))
                                                .forEach(line -> frames.writeBytes(encoder.encode(line)));
                                        write(stream, frames.toByteArray());
                                    },
                                    warnings::add);
                } catch (SkepException e) {
                    // The status has been sent. Without an error frame, the client would see empty logs.
                    write(stream, encoder.warning(e.line()));
                }
                warnings.forEach(warning -> write(stream, encoder.warning(warning)));
            });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private static boolean isSelected(LogMessage line, boolean includeStdout, boolean includeStderr) {
        return line.getStream() == LogStream.LOG_STREAM_STDERR ? includeStderr : includeStdout;
    }

    private static void write(OutputStream stream, byte[] frame) {
        try {
            stream.write(frame);
            stream.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the number of most recent lines to send, or a negative number for all lines. */
    private static long tail(ApiCall call) {
        String text = call.query("tail").orElse("");
        if (text.isEmpty() || text.equals("all")) {
            return -1;
        }
        if (!text.matches("\\d{1,18}")) {
            throw SkepException.user(
                    "INVALID_ARGUMENT", "invalid tail '" + text + "'", "use \"all\" or a non-negative number");
        }
        return Long.parseLong(text);
    }
}
