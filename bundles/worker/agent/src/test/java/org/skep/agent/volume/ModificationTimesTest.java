package org.skep.agent.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.file.DirectoryTree;

class ModificationTimesTest {

    private final Instant future = Instant.now().plus(Duration.ofHours(1)).truncatedTo(ChronoUnit.SECONDS);

    @TempDir
    Path volume;

    /** Only the time of its directory shows that a file was deleted or renamed. */
    @Test
    void includesTheTimesOfDirectories() throws Exception {
        Path directory = Files.createDirectories(volume.resolve("base/1"));
        Files.createFile(directory.resolve("rows"));
        Files.setLastModifiedTime(directory, FileTime.from(future));

        assertThat(ModificationTimes.newest(volume)).isEqualTo(future);
    }

    @Test
    void followsNoLinks(@TempDir Path outside) throws Exception {
        Path file = Files.setLastModifiedTime(Files.createFile(outside.resolve("rows")), FileTime.from(future));
        Files.createSymbolicLink(volume.resolve("file"), file);
        Files.createSymbolicLink(volume.resolve("directory"), outside);
        Files.createSymbolicLink(volume.resolve("loop"), volume);
        Files.createSymbolicLink(volume.resolve("dangling"), outside.resolve("missing"));

        assertThat(ModificationTimes.newest(volume)).isBefore(future);
    }

    @Test
    void toleratesEntriesThatAreDeletedDuringTheWalk() throws Exception {
        Files.setLastModifiedTime(Files.createFile(volume.resolve("rows")), FileTime.from(future));
        FutureTask<Void> writer = new FutureTask<>(this::createAndDeleteFiles, null);
        new Thread(writer).start();
        try {
            do {
                assertThat(ModificationTimes.newest(volume)).isEqualTo(future);
            } while (!writer.isDone());
        } finally {
            writer.get();
        }
    }

    private void createAndDeleteFiles() {
        try {
            for (int round = 0; round < 50; round++) {
                Path directory = Files.createDirectory(volume.resolve("temporary"));
                for (int file = 0; file < 50; file++) {
                    Files.createFile(directory.resolve("file" + file));
                }
                DirectoryTree.delete(directory);
            }
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void failsForMissingDirectory() {
        assertThatThrownBy(() -> ModificationTimes.newest(volume.resolve("missing")))
                .isInstanceOf(NoSuchFileException.class);
    }

    @Test
    void interruptGivesNoPartialResult() {
        Thread.currentThread().interrupt();
        try {
            assertThatThrownBy(() -> ModificationTimes.newest(volume)).isInstanceOf(InterruptedException.class);
        } finally {
            Thread.interrupted();
        }
    }
}
