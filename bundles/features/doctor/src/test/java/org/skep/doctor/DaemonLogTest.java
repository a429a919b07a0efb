package org.skep.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.doctor.DaemonLog.Request;

class DaemonLogTest {

    @TempDir
    Path directory;

    private Request request;

    private static String line(int second) {
        return "2026-01-02T04:00:%02d.000+01:00 INFO line\n".formatted(second);
    }

    private void write(String file, String text) throws IOException {
        Files.writeString(directory.resolve(file), text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    private String read(Instant since, long tail) throws IOException {
        request = Request.first(since, tail);
        return follow();
    }

    private String follow() throws IOException {
        StringBuilder text = new StringBuilder();
        DaemonLog.Chunk chunk;
        do {
            chunk = new DaemonLog(directory).handle(request);
            text.append(chunk.text());
            request = request.after(chunk);
        } while (chunk.more());
        return text.toString();
    }

    @Test
    void selectsLinesAcrossRotatedFiles() throws IOException {
        String trace = "\tat Main\n";
        write("skepd.log.2", line(1));
        write("skepd.log.1", line(2) + trace + line(3) + trace);
        write("skepd.log", line(4));
        write("audit.log", line(5));

        assertThat(read(Instant.EPOCH, -1)).isEqualTo(line(1) + line(2) + trace + line(3) + trace + line(4));
        assertThat(read(Instant.EPOCH, 2)).isEqualTo(trace + line(4));
        assertThat(read(Instant.EPOCH, 0)).isEmpty();
        assertThat(read(Instant.parse("2026-01-02T03:00:03Z"), -1)).isEqualTo(line(3) + trace + line(4));
        assertThat(read(Instant.parse("2026-01-02T03:00:09Z"), -1)).isEmpty();
    }

    @Test
    void followsThroughARotationWithoutSplittingLines() throws IOException {
        write("skepd.log", line(1));
        assertThat(read(Instant.EPOCH, -1)).isEqualTo(line(1));
        write("skepd.log", "half");
        assertThat(follow()).isEmpty();

        write("skepd.log", " a line\n");
        Files.move(directory.resolve("skepd.log"), directory.resolve("skepd.log.1"));
        String large = "größe \u001b[2J\n".repeat(100_000);
        write("skepd.log", large);
        assertThat(follow()).isEqualTo("half a line\n" + large.replace('\u001b', '?'));
    }
}
