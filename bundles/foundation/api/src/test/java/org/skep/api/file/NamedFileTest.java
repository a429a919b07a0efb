package org.skep.api.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.api.testing.Eventually.eventually;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class NamedFileTest {

    @TempDir
    Path directory;

    private Path pipe;

    @BeforeEach
    void makePipe() throws IOException, InterruptedException {
        pipe = directory.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
    }

    @Test
    void readsPipeOnceItHasWriter() throws Exception {
        CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> {
            try {
                Files.writeString(pipe, "text");
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        });

        try (InputStream in = NamedFile.open(pipe)) {
            assertThat(in.readNBytes(100)).asString().isEqualTo("text");
        }
        writer.get(60, TimeUnit.SECONDS);
    }

    @Test
    void openOfPipeWithoutWriterIsInterruptible() {
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> NamedFile.open(pipe)).hasMessageContaining("interrupted while waiting for a writer");

        assertThat(Thread.interrupted()).isTrue();
        eventually(
                "the thread that opens the pipe has ended",
                () -> Thread.getAllStackTraces().keySet().stream()
                        .noneMatch(thread -> thread.getName().equals("skep-pipe")));
    }
}
