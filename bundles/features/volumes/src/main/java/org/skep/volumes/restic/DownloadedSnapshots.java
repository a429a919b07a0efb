package org.skep.volumes.restic;

import java.io.IOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.stream.Stream;
import org.skep.agent.request.VolumeDirectories;
import org.skep.agent.volume.StagingDirectory;
import org.skep.api.SkepException;
import org.skep.api.file.DirectoryTree;

/**
 * The snapshots that a new host downloads before it restores a swarm. They are in a volume, so that a rename makes a
 * download the data of another volume.
 *
 * @param directory the directory of {@link #VOLUME}
 */
public record DownloadedSnapshots(Path directory) {

    public static final String VOLUME = "skep-restore-downloads";

    public boolean has(String id) {
        return Files.exists(directory.resolve(id));
    }

    public void download(ResticRepository repository, String id) throws IOException, InterruptedException {
        Path incomplete = directory.resolve(id + ".part");
        repository.restore(id, incomplete);
        StagingDirectory.flush(incomplete);
        Files.move(incomplete, directory.resolve(id));
    }

    public void deleteIncomplete() throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.toList()) {
                if (entry.toString().endsWith(".part")) {
                    DirectoryTree.delete(entry);
                }
            }
        }
    }

    /** Makes a download the staging directory. Returns false if the snapshot must be downloaded instead. */
    public static boolean claim(VolumeDirectories volumes, String id, StagingDirectory staging)
            throws IOException, InterruptedException {
        try {
            staging.delete();
            Files.move(volumes.existing(VOLUME).resolve(id), staging.path(), StandardCopyOption.ATOMIC_MOVE);
            return true;
        } catch (SkepException | NoSuchFileException | AtomicMoveNotSupportedException e) {
            return false;
        }
    }
}
