package org.skep.agent.secret;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.skep.api.SkepException;
import org.skep.api.file.DirectoryTree;
import org.skep.api.file.IoReasons;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node's tmpfs directory for secrets and configs, with one subdirectory per task. */
public final class SecretsDirectory {

    private static final Logger LOG = LoggerFactory.getLogger(SecretsDirectory.class);

    private final Supplier<Path> tmpfs;
    private final String directoryName;
    private final Optional<UnswappedMount> mount;

    /** @param tmpfs supplies a memory-backed directory, which other daemons may share */
    public SecretsDirectory(Supplier<Path> tmpfs, String nodeId) {
        this(tmpfs, nodeId, Optional.empty());
    }

    public SecretsDirectory(Supplier<Path> tmpfs, String nodeId, Optional<UnswappedMount> mount) {
        this.mount = mount;
        this.tmpfs = tmpfs;
        this.directoryName = "skep-" + nodeId;
    }

    /**
     * Returns the directory, and creates it if necessary.
     *
     * @throws SkepException if there is no tmpfs, or another user created the directory first in a shared location
     */
    synchronized Path open() throws IOException, InterruptedException {
        Path root = tmpfs.get().resolve(directoryName);
        // A mount would hide the files of running tasks.
        boolean isNew = Files.notExists(root, LinkOption.NOFOLLOW_LINKS);
        Files.createDirectories(
                root, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        Object daemonUid = Files.getAttribute(Path.of("/proc/self"), "unix:uid");
        if (!Files.isDirectory(root, LinkOption.NOFOLLOW_LINKS)
                || !daemonUid.equals(Files.getAttribute(root, "unix:uid", LinkOption.NOFOLLOW_LINKS))) {
            throw SkepException.resource("DIRECTORY_TAKEN", root + " is owned by another user", "remove it", null);
        }
        if (isNew && mount.isPresent()) {
            mount.get().mount(root);
        }
        // Other users may traverse the directory to reach their own files, but cannot list the directory.
        Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwx--x--x"));
        return root;
    }

    /** Deletes the files of all tasks except the given ones. */
    public synchronized void retain(Set<String> taskIds) {
        try {
            Path root = tmpfs.get().resolve(directoryName);
            if (!Files.isDirectory(root, LinkOption.NOFOLLOW_LINKS)) {
                return;
            }
            try (DirectoryStream<Path> directories = Files.newDirectoryStream(root)) {
                for (Path directory : directories) {
                    if (!taskIds.contains(directory.getFileName().toString())) {
                        DirectoryTree.delete(directory);
                    }
                }
            }
            if (taskIds.isEmpty()) {
                if (mount.isPresent()) {
                    mount.get().unmount(root);
                }
                Files.delete(root);
            }
        } catch (IOException e) {
            LOG.warn("secrets and configs of old tasks may be left in memory: {}", IoReasons.of(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (SkepException e) {
            LOG.debug("no tmpfs is available, so there are no files to delete", e);
        }
    }
}
