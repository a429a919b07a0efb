package org.skep.runtime.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Eventually.eventually;

import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.runtime.LogOptions;
import org.skep.api.runtime.LogSink;
import org.skep.api.testing.RecordingSink;

class ProcessLogReaderTest {

    @TempDir
    Path directory;

    @BeforeEach
    void write() throws IOException {
        Files.writeString(directory.resolve("log.1"), line("a") + line("b") + line("c"));
        Files.writeString(directory.resolve("log.2"), line("d") + line("e"));
    }

    private static String line(String text) {
        return "2026-01-01T00:00:00Z oF " + text + "\n";
    }

    private void read(long tail, LogSink sink) throws Exception {
        ProcessLogReader log = new ProcessLogReader(
                new TaskDirectory(directory), new LogOptions(false, tail, Instant.MIN, true, true));
        log.readExisting(sink);
        log.close();
    }

    private String tail(long lines) throws Exception {
        RecordingSink sink = new RecordingSink();
        read(lines, sink);
        return String.join("", sink.texts());
    }

    @Test
    void aTailMayBeginInAnyFile() throws Exception {
        assertThat(List.of(tail(0), tail(1), tail(2), tail(4), tail(5), tail(Long.MAX_VALUE)))
                .containsExactly("", "e", "de", "bcde", "abcde", "abcde");
    }

    @Test
    void aLongTailIsNotHeldInMemory() throws Exception {
        List<WeakReference<byte[]>> lines = new ArrayList<>();
        read(Long.MAX_VALUE, new LogSink() {
            @Override
            public void line(Instant time, Stream stream, byte[] data) {
                lines.add(new WeakReference<>(data));
                if (lines.size() == 5) {
                    eventually("the first line is garbage collected", () -> {
                        System.gc();
                        return lines.get(0).get() == null;
                    });
                }
            }

            @Override
            public void end(String problem) {}
        });
        assertThat(lines).hasSize(5);
    }
}
