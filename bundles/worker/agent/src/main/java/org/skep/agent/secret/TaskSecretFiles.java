package org.skep.agent.secret;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.skep.agent.state.TaskRecord;
import org.skep.agent.support.DependencyUnavailableException;
import org.skep.agent.support.DriverRegistry;
import org.skep.api.SkepException;
import org.skep.api.file.DirectoryTree;
import org.skep.api.file.IoReasons;
import org.skep.api.runtime.FileOwner;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.runtime.TaskFile;
import org.skep.protocol.HostAccess.Namespace;
import org.skep.protocol.Task;
import org.skep.protocol.worker.WorkerTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the secrets and configs of a task to the task's tmpfs directory for the runtime to mount. The files exist from
 * before the task is prepared until the task terminates. All methods may block.
 */
public final class TaskSecretFiles {

    private static final Logger LOG = LoggerFactory.getLogger(TaskSecretFiles.class);
    private static final String TEMP_SUFFIX = ".new";
    private static final int WORLD_READABLE = 0444;

    private final SecretsDirectory secretsDirectory;
    private final DriverRegistry drivers;
    private final SecretRenderer renderer;

    public TaskSecretFiles(SecretsDirectory secretsDirectory, DriverRegistry drivers, SecretRenderer renderer) {
        this.secretsDirectory = secretsDirectory;
        this.drivers = drivers;
        this.renderer = renderer;
    }

    /** Lists the files that were created for a task. On the host, each file is named by its index in the list. */
    public static List<TaskFile> of(WorkerTask record) {
        List<TaskFile> files = new ArrayList<>();
        if (!record.getFiles().isEmpty()) {
            Path directory = Path.of(record.getFiles());
            for (SecretOrConfigReference reference :
                    SecretOrConfigReference.of(record.getTask().getSpec().getContainer())) {
                files.add(new TaskFile(directory.resolve(Integer.toString(files.size())), reference.target()));
            }
        }
        return files;
    }

    /**
     * Creates all files of a task, including those of {@link SecretVariables}. Idempotent.
     *
     * @return whether this call created the files
     * @throws DependencyUnavailableException if no runtime is available, or no manager has sent the content yet
     * @throws SkepException if a file cannot be created
     */
    public boolean provide(TaskRecord record) throws InterruptedException {
        List<SecretOrConfigReference> references =
                SecretOrConfigReference.of(record.task().getSpec().getContainer());
        if (references.isEmpty()
                && SecretOrConfigReference.variables(record.task().getSpec().getContainer())
                        .isEmpty()) {
            return false;
        }
        try {
            Path directory = secretsDirectory.open().resolve(record.task().getId());
            // Record the directory first, so that it is cleaned up even if the daemon crashes.
            record.update(builder -> builder.setFiles(directory.toString()));
            if (Files.isDirectory(directory)) {
                return false;
            }
            createFiles(directory, references, record.task());
            return true;
        } catch (IOException e) {
            throw SkepException.resource(
                    "TASK_FILES_FAILED", "cannot keep secrets and configs in memory: " + IoReasons.of(e), "", e);
        }
    }

    private void createFiles(Path directory, List<SecretOrConfigReference> references, Task task) throws IOException {
        RuntimeDriver runtime = drivers.runtime()
                .orElseThrow(() -> new DependencyUnavailableException(drivers.missingRuntimeMessage()))
                .driver();
        boolean hostUserNamespace =
                task.getSpec().getContainer().getHost().getNamespacesList().contains(Namespace.USER);
        // Map each distinct owner to its host IDs only once, because each mapping is a request to the engine.
        Map<FileOwner, FileOwner> hostOwners = references.stream()
                .map(TaskSecretFiles::owner)
                .distinct()
                .collect(Collectors.toMap(
                        Function.identity(), owner -> hostUserNamespace ? owner : runtime.onHost(owner)));
        Path temporary = temporary(directory);
        DirectoryTree.delete(temporary);
        Files.createDirectory(temporary, mode("rwx------"));
        for (int i = 0; i < references.size(); i++) {
            SecretOrConfigReference reference = references.get(i);
            Path file = temporary.resolve(Integer.toString(i));
            write(file, renderer.content(reference, task));
            chown(file, reference, hostOwners.get(owner(reference)));
            Files.setAttribute(file, "unix:mode", reference.file().getMode() & 0777);
        }
        for (SecretOrConfigReference variable :
                SecretOrConfigReference.variables(task.getSpec().getContainer())) {
            write(
                    SecretVariables.file(temporary, variable),
                    SecretVariables.value(variable, renderer.content(variable, task)));
        }
        Files.move(temporary, directory, StandardCopyOption.ATOMIC_MOVE);
    }

    private static void write(Path file, ByteString content) throws IOException {
        Files.createFile(file, mode("rw-------"));
        try (OutputStream out = Files.newOutputStream(file)) {
            content.writeTo(out);
        }
    }

    private static FileOwner owner(SecretOrConfigReference reference) {
        try {
            return new FileOwner(
                    toUnsigned(Integer.parseUnsignedInt(reference.file().getUid())),
                    toUnsigned(Integer.parseUnsignedInt(reference.file().getGid())));
        } catch (NumberFormatException e) {
            throw SkepException.user(
                    "FILE_OWNER_INVALID",
                    reference + " has an invalid owner: user '"
                            + reference.file().getUid() + "' and group '"
                            + reference.file().getGid() + "'",
                    "use a numeric uid and gid");
        }
    }

    /**
     * Changes the file's owner, which fails unless the daemon runs as root. The failure is ignored if the file is
     * world-readable or is meant for the task's root user.
     */
    private static void chown(Path file, SecretOrConfigReference reference, FileOwner owner) throws IOException {
        if (owner.equals(ownerOf(file))) {
            return;
        }
        try {
            Files.setAttribute(file, "unix:uid", (int) owner.uid());
            Files.setAttribute(file, "unix:gid", (int) owner.gid());
        } catch (IOException e) {
            boolean ownerChangeRequired = (reference.file().getMode() & WORLD_READABLE) != WORLD_READABLE
                    && !(reference.file().getUid().equals("0")
                            && reference.file().getGid().equals("0"));
            if (ownerChangeRequired) {
                throw SkepException.resource(
                        "ROOT_REQUIRED",
                        reference + " cannot be given to user "
                                + reference.file().getUid() + " and group "
                                + reference.file().getGid() + ": " + IoReasons.of(e),
                        "start skepd as root, or let all users read it (mode 0444)",
                        e);
            }
            LOG.debug("{} remains owned by the daemon's user", reference, e);
        }
    }

    private static FileOwner ownerOf(Path file) throws IOException {
        return new FileOwner(
                toUnsigned(Files.getAttribute(file, "unix:uid", LinkOption.NOFOLLOW_LINKS)),
                toUnsigned(Files.getAttribute(file, "unix:gid", LinkOption.NOFOLLOW_LINKS)));
    }

    /** User and group IDs are unsigned. */
    private static long toUnsigned(Object id) {
        return Integer.toUnsignedLong((int) id);
    }

    /** Deletes the files of a task. Files that cannot be deleted now are deleted at the next daemon start. */
    public void remove(TaskRecord record) {
        String directory = record.content().getFiles();
        if (!directory.isEmpty()) {
            delete(temporary(Path.of(directory)));
            delete(Path.of(directory));
            record.update(WorkerTask.Builder::clearFiles);
        }
    }

    private static void delete(Path directory) {
        try {
            DirectoryTree.delete(directory);
        } catch (IOException e) {
            LOG.warn("cannot delete the secrets and configs in {}: {}", directory, IoReasons.of(e));
        }
    }

    private static Path temporary(Path directory) {
        return directory.resolveSibling(directory.getFileName() + TEMP_SUFFIX);
    }

    private static FileAttribute<Set<PosixFilePermission>> mode(String permissions) {
        return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions));
    }
}
