package org.skep.agent.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StagingDirectoryTest {
    @TempDir
    Path root;

    private StagingDirectory staging() throws IOException {
        StagingDirectory staging = StagingDirectory.forMove(Files.createDirectory(root.resolve("_data")));
        staging.reset("the volume", 0);
        return staging;
    }

    @Test
    void invalidatesOnlyFilesThatChangedDuringTheCopy() throws IOException {
        StagingDirectory staging = staging();
        Instant start = Instant.parse("2026-01-01T00:00:00Z");
        FileTime earlier = FileTime.from(start.minusSeconds(60));
        Path idle = Files.setLastModifiedTime(Files.createFile(staging.path().resolve("idle")), earlier);
        Path busy = Files.setLastModifiedTime(Files.createFile(staging.path().resolve("busy")), FileTime.from(start));

        staging.invalidateFilesModifiedSince(start);

        assertThat(Files.getLastModifiedTime(idle)).isEqualTo(earlier);
        assertThat(Files.getLastModifiedTime(busy).toMillis()).isZero();
    }

    @Test
    void neverReplacesData() throws IOException {
        StagingDirectory staging = staging();
        Path file = Files.writeString(staging.volume().resolve("file"), "precious");

        assertThatThrownBy(staging::install).isInstanceOf(IOException.class);
        assertThat(file).hasContent("precious");
    }
}
