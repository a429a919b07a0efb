package org.skep.api.testing;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.skep.api.runtime.ExecSink;
import org.skep.api.runtime.LogSink;

/** Records the output and the result of an exec command. */
public final class RecordingExec implements ExecSink {

    private final ByteArrayOutputStream stdout = new ByteArrayOutputStream();
    private final ByteArrayOutputStream stderr = new ByteArrayOutputStream();
    private final CompletableFuture<String> end = new CompletableFuture<>();

    @Override
    public void output(LogSink.Stream stream, byte[] data) {
        if (end.isDone()) {
            throw new IllegalStateException("output after the end");
        }
        ByteArrayOutputStream bytes = of(stream);
        synchronized (bytes) {
            bytes.writeBytes(data);
        }
    }

    @Override
    public void ended(int exitCode) {
        end("exit " + exitCode);
    }

    @Override
    public void failed(String problem) {
        end("failed: " + problem);
    }

    private void end(String result) {
        if (!end.complete(result)) {
            throw new IllegalStateException("a second end");
        }
    }

    public String text(LogSink.Stream stream) {
        ByteArrayOutputStream bytes = of(stream);
        synchronized (bytes) {
            return bytes.toString(StandardCharsets.UTF_8);
        }
    }

    private ByteArrayOutputStream of(LogSink.Stream stream) {
        return stream == LogSink.Stream.STDOUT ? stdout : stderr;
    }

    public boolean isFinished() {
        return end.isDone();
    }

    /** {@code exit CODE} or {@code failed: PROBLEM}. */
    public String awaitEnd(Duration timeout) {
        try {
            return end.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (Exception e) {
            throw new AssertionError(
                    "the command did not end; its output was " + text(LogSink.Stream.STDOUT)
                            + text(LogSink.Stream.STDERR),
                    e);
        }
    }
}
