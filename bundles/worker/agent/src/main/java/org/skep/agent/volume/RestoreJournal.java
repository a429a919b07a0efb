package org.skep.agent.volume;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.skep.api.file.DurableFile;
import org.skep.api.file.IoReasons;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the volumes whose data a restore is replacing. A crash between the two renames of a restore leaves the volume
 * without a directory, so the next daemon run must put the previous data back before any task starts.
 *
 * <p>The directory {@code restores} has one file for each volume, with the path of the volume's data.
 */
public record RestoreJournal(Path stateDir) {
    private static final Logger LOG = LoggerFactory.getLogger(RestoreJournal.class);
    private static final String SUFFIX = ".path";

    public void begin(String volume, Path data) throws IOException {
        Files.createDirectories(directory());
        DurableFile.syncDirectory(directory().getParent());
        DurableFile.write(file(volume), data.toAbsolutePath().toString().getBytes(StandardCharsets.UTF_8));
    }

    public void end(String volume) throws IOException {
        DurableFile.delete(file(volume));
    }

    private Path directory() {
        return stateDir.resolve("restores").toAbsolutePath();
    }

    private Path file(String volume) {
        // A volume's name may be as long as the limit for a file name.
        return directory().resolve(UUID.nameUUIDFromBytes(volume.getBytes(StandardCharsets.UTF_8)) + SUFFIX);
    }

    /** A restore that cannot be rolled back stays recorded, for the next daemon run. */
    public void rollBackAll() {
        if (!Files.isDirectory(directory())) {
            return;
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory(), "*" + SUFFIX)) {
            files.forEach(RestoreJournal::rollBack);
        } catch (IOException e) {
            LOG.error("cannot list the interrupted restores in {}: {}", directory(), IoReasons.of(e));
        }
    }

    private static void rollBack(Path file) {
        try {
            StagingDirectory.forRestore(Path.of(Files.readString(file))).rollBack();
            DurableFile.delete(file);
        } catch (IOException e) {
            LOG.error(
                    "cannot roll back the interrupted restore of the directory named in {}: {}", file, IoReasons.of(e));
        }
    }
}
