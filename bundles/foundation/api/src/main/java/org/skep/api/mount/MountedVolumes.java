package org.skep.api.mount;

import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.skep.api.SkepException;
import org.skep.api.file.IoReasons;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Mounts a volume when the first task needs the volume, and unmounts the volume after the last task's release. Each
 * volume has a directory that contains the mount point {@code data}, and a directory {@code tasks} with an empty file
 * for each task that uses the volume. All state is in these files and the kernel's mount table, so the state survives a
 * restart of the daemon or the driver's bundle.
 */
public final class MountedVolumes {

    private static final Logger LOG = LoggerFactory.getLogger(MountedVolumes.class);

    /** Volume names and task IDs are used as file names, so they must not allow path traversal. */
    private static final Pattern VALID_NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_.-]*");

    private final Path root;
    private final Mounter mounter;

    /** @param root the parent directory of all volumes of one driver */
    public MountedVolumes(Path root, Mounter mounter) {
        this.root = root;
        this.mounter = mounter;
    }

    /**
     * Mounts the volume unless it is mounted, and registers the task as a user of the volume.
     *
     * @param origin the mount source
     * @return the mount point
     */
    public Path mount(String volume, Origin origin, String taskId) throws InterruptedException {
        Path directory = mountPoint(volume);
        try {
            Files.createDirectories(taskMarkerDirectory(volume));
            Optional<String> currentSource = mounter.mounted(directory);
            if (currentSource.isPresent()
                    && !origin.same().test(currentSource.get())
                    && !wasRequested(volume, origin)) {
                unmountOldSource(volume, currentSource.get(), taskId);
                currentSource = Optional.empty();
            }
            if (currentSource.isEmpty()) {
                // Create the mount point only when nothing is mounted, because accessing a mount of an unreachable
                // server would hang.
                Files.createDirectories(directory);
                Files.writeString(sourceFile(volume), origin.source());
                mounter.mount(origin, directory);
            }
            // Register the task last, so that a volume that failed to mount has no users.
            Path marker = taskMarkerDirectory(volume).resolve(requireValidName(taskId, "task"));
            if (!Files.exists(marker)) {
                Files.createFile(marker);
            }
            return directory;
        } catch (Mounter.MountException e) {
            throw SkepException.external(
                    "MOUNT_FAILED",
                    "cannot mount volume '" + volume + "' from " + origin.source() + ": " + e.getMessage(),
                    "",
                    e);
        } catch (IOException e) {
            throw ioFailure(volume, e);
        }
    }

    /**
     * Unmounts the old source of a volume that was recreated with a different source. Fails if other tasks still use
     * the old mount.
     */
    private void unmountOldSource(String volume, String currentSource, String taskId)
            throws IOException, InterruptedException {
        Files.deleteIfExists(taskMarkerDirectory(volume).resolve(requireValidName(taskId, "task")));
        if (isInUse(volume)) {
            throw SkepException.state(
                    "VOLUME_IN_USE",
                    "volume '" + volume + "' is still mounted from " + currentSource + " for other tasks",
                    "wait for them to end, or use another name");
        }
        mounter.unmount(mountPoint(volume));
    }

    /** Unregisters the task, and unmounts the volume if no users remain. */
    public void unmount(String volume, String taskId) {
        try {
            Files.deleteIfExists(taskMarkerDirectory(volume).resolve(requireValidName(taskId, "task")));
            if (!isInUse(volume) && mounter.mounted(mountPoint(volume)).isPresent()) {
                mounter.unmount(mountPoint(volume));
            }
        } catch (Mounter.MountException e) {
            throw unmountFailed(volume, e);
        } catch (IOException e) {
            throw ioFailure(volume, e);
        } catch (InterruptedException e) {
            LOG.warn("volume {} may still be mounted, because its unmount was interrupted", volume);
            Thread.currentThread().interrupt();
        }
    }

    /** Unmounts the volume and deletes its mount point. The volume's data is not deleted. */
    public void remove(String volume) {
        try {
            if (isInUse(volume)) {
                throw SkepException.state("VOLUME_IN_USE", "volume '" + volume + "' is in use on this node", "");
            }
            if (mounter.mounted(mountPoint(volume)).isPresent()) {
                mounter.unmount(mountPoint(volume));
            }
            // Never delete recursively: if the volume were still mounted, that would delete files on the server.
            Files.deleteIfExists(mountPoint(volume));
            Files.deleteIfExists(taskMarkerDirectory(volume));
            Files.deleteIfExists(sourceFile(volume));
            Files.deleteIfExists(volumeDirectory(volume));
        } catch (DirectoryNotEmptyException e) {
            LOG.warn("cannot delete {}: nothing is mounted there, but it is not empty", e.getFile());
        } catch (Mounter.MountException e) {
            throw unmountFailed(volume, e);
        } catch (IOException e) {
            throw ioFailure(volume, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** A mounted volume. */
    public record Use(String volume, String source, Path directory) {}

    /** Lists the volumes that tasks use, without accessing the mounted file systems. */
    public List<Use> inUse() {
        return names(root).stream()
                .filter(VALID_NAME.asMatchPredicate())
                .filter(volume -> !names(taskMarkerDirectory(volume)).isEmpty())
                .flatMap(
                        volume -> mounter
                                .mounted(mountPoint(volume))
                                .map(source -> new Use(volume, source, mountPoint(volume)))
                                .stream())
                .toList();
    }

    private static List<String> names(Path directory) {
        String[] names = directory.toFile().list();
        return names == null ? List.of() : List.of(names);
    }

    /** The mount table can have the server name of another mount, and a path without symbolic links. */
    private boolean wasRequested(String volume, Origin origin) throws IOException {
        return Files.exists(sourceFile(volume))
                && Files.readString(sourceFile(volume)).equals(origin.source());
    }

    private Path sourceFile(String volume) {
        return volumeDirectory(volume).resolve("source");
    }

    private boolean isInUse(String volume) throws IOException {
        if (!Files.isDirectory(taskMarkerDirectory(volume))) {
            return false;
        }
        try (DirectoryStream<Path> users = Files.newDirectoryStream(taskMarkerDirectory(volume))) {
            return users.iterator().hasNext();
        }
    }

    private Path volumeDirectory(String volume) {
        return root.resolve(requireValidName(volume, "volume"));
    }

    private Path mountPoint(String volume) {
        return volumeDirectory(volume).resolve("data");
    }

    private Path taskMarkerDirectory(String volume) {
        return volumeDirectory(volume).resolve("tasks");
    }

    private static String requireValidName(String name, String kind) {
        if (!VALID_NAME.matcher(name).matches()) {
            throw SkepException.user(
                    "VOLUME_NAME_INVALID",
                    "invalid " + kind + " name '" + name + "'",
                    "letters, digits, '_', '.' and '-', beginning with a letter or digit");
        }
        return name;
    }

    private static SkepException unmountFailed(String volume, Mounter.MountException cause) {
        return SkepException.external(
                "UNMOUNT_FAILED", "cannot unmount volume '" + volume + "': " + cause.getMessage(), "", cause);
    }

    private SkepException ioFailure(String volume, IOException cause) {
        return SkepException.resource(
                "VOLUME_FAILED",
                "cannot keep volume '" + volume + "' in " + root + ": " + IoReasons.of(cause),
                "",
                cause);
    }
}
