package org.skep.agent.volume;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskUsageCacheTest {

    @TempDir
    private Path volume;

    private Path file;
    private Instant now;
    private int measurements;
    private final DiskUsageCache cache = new DiskUsageCache(_ -> OptionalLong.of(++measurements), () -> now);

    /** Sets the clock to the first moment at which the file's blocks count as allocated. */
    @BeforeEach
    void createFile() throws IOException {
        file = Files.writeString(Files.createDirectory(volume.resolve("nested")).resolve("file"), "old");
        now = changeTime().plus(Duration.ofMinutes(1)).plusNanos(1);
    }

    private Instant changeTime() throws IOException {
        return ((FileTime) Files.getAttribute(file, "unix:ctime")).toInstant();
    }

    @Test
    void measuresAnUnchangedDirectoryEverySixHours() throws InterruptedException {
        assertThat(cache.get(volume)).hasValue(1);

        now = now.plus(Duration.ofHours(5));
        assertThat(cache.get(volume)).hasValue(1);

        now = now.plus(Duration.ofHours(1));
        assertThat(cache.get(volume)).hasValue(2);
    }

    @Test
    void measuresAgainAfterAWriteThatKeepsTheModificationTime() throws Exception {
        assertThat(cache.get(volume)).hasValue(1);
        Instant created = changeTime();

        // The kernel's clock for files advances in steps.
        while (changeTime().equals(created)) {
            Files.setLastModifiedTime(Files.writeString(file, "new"), FileTime.fromMillis(0));
        }

        assertThat(cache.get(volume)).hasValue(2);
    }

    @Test
    void doesNotKeepAMeasurementFromShortlyAfterAWrite() throws InterruptedException {
        now = now.minusSeconds(30);
        assertThat(cache.get(volume)).hasValue(1);

        now = now.plusSeconds(30);
        assertThat(cache.get(volume)).hasValue(2);
        assertThat(cache.get(volume)).hasValue(2);
    }

    @Test
    void measuresAgainAfterTheClockIsSetBack() throws InterruptedException {
        assertThat(cache.get(volume)).hasValue(1);

        now = now.minusSeconds(1);

        assertThat(cache.get(volume)).hasValue(2);
    }
}
