package org.skep.agent.state;

import com.google.protobuf.InvalidProtocolBufferException;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.skep.agent.support.BootId;
import org.skep.api.file.DirectoryTree;
import org.skep.api.file.DurableFile;
import org.skep.api.node.SwarmMembership;
import org.skep.protocol.worker.WorkerTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores task state across daemon restarts, in one small file per task under {@code worker/NODE_ID}. A host crash ends
 * the tasks, so only files with anonymous volumes, which outlive their task, are synced. A write error is only logged:
 * at worst, the task is not adopted after the next restart.
 */
public final class TaskStateStore {

    private static final Logger LOG = LoggerFactory.getLogger(TaskStateStore.class);
    private static final String ROOT_DIRECTORY_NAME = "worker";
    private static final String TEMP_SUFFIX = ".new";
    private static final String NETWORKS_FILE_NAME = "networks";

    private final Path directory;
    private final String bootId = BootId.read();

    /** Opens the state for this swarm membership, and deletes the state of earlier memberships. */
    public TaskStateStore(Path stateDir, SwarmMembership membership) {
        Path root = stateDir.resolve(ROOT_DIRECTORY_NAME);
        directory = root.resolve(membership.nodeId());
        try {
            // Only the daemon's user may read the directory, because the environment of a task may contain passwords.
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(root)) {
                for (Path entry : entries) {
                    if (!entry.equals(directory)) {
                        DirectoryTree.delete(entry);
                    }
                }
            }
        } catch (IOException e) {
            LOG.warn("cannot store task state in {}", directory, e);
        }
    }

    /** The file that caches the network topology. It is deleted together with the task state. */
    public static Path networksFile(Path stateDir, SwarmMembership membership) {
        return stateDir.resolve(ROOT_DIRECTORY_NAME)
                .resolve(membership.nodeId())
                .resolve(NETWORKS_FILE_NAME);
    }

    /** The kernel's boot ID, which changes with each boot. Empty if the kernel does not provide a boot ID. */
    String bootId() {
        return bootId;
    }

    /** Loads the stored tasks under every node ID, including the IDs that this node had in earlier swarms. */
    public static List<WorkerTask> loadAll(Path stateDir) {
        List<WorkerTask> tasks = new ArrayList<>();
        try (DirectoryStream<Path> memberships = Files.newDirectoryStream(stateDir.resolve(ROOT_DIRECTORY_NAME))) {
            memberships.forEach(directory -> tasks.addAll(load(directory)));
        } catch (NoSuchFileException e) {
            LOG.debug("no task state is stored yet", e);
        } catch (IOException e) {
            LOG.warn("cannot read the state of tasks from {}", stateDir, e);
        }
        return tasks;
    }

    public List<WorkerTask> load() {
        return load(directory);
    }

    private static List<WorkerTask> load(Path directory) {
        List<WorkerTask> tasks = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                String name = file.getFileName().toString();
                if (!name.endsWith(TEMP_SUFFIX) && !name.equals(NETWORKS_FILE_NAME)) {
                    read(file, tasks);
                }
            }
        } catch (IOException e) {
            LOG.warn("cannot read the state of tasks from {}", directory, e);
        }
        return tasks;
    }

    public void save(WorkerTask task) {
        Path file = file(task.getTask().getId());
        try {
            byte[] content = TaskRegistryAuth.withoutAuth(task).toByteArray();
            if (task.getAnonymousVolumesCount() > 0) {
                writeSynced(file, content);
            } else {
                DurableFile.writeWithoutSync(file, content);
            }
        } catch (IOException e) {
            LOG.warn("cannot write the state of a task to {}: {}", file, e.toString());
        }
    }

    private static void writeSynced(Path file, byte[] content) throws IOException {
        try {
            DurableFile.write(file, content);
        } catch (ClosedByInterruptException e) {
            // The task's action was cancelled. The next change of the task's status syncs the file.
            DurableFile.writeWithoutSync(file, content);
        }
    }

    void delete(String taskId) {
        try {
            Files.deleteIfExists(file(taskId));
        } catch (IOException e) {
            LOG.warn("cannot delete the state of a task in {}", file(taskId), e);
        }
    }

    /** Deletes all state when the node leaves its swarm. */
    public void clear() {
        try {
            DirectoryTree.delete(directory);
        } catch (IOException e) {
            LOG.warn("cannot delete {}", directory, e);
        }
    }

    private Path file(String taskId) {
        return directory.resolve(taskId);
    }

    private static void read(Path file, List<WorkerTask> tasks) throws IOException {
        try {
            WorkerTask task = WorkerTask.parseFrom(Files.readAllBytes(file));
            if (task.getTask().getId().equals(file.getFileName().toString())) {
                tasks.add(task);
            } else {
                LOG.warn("{} is not the state of a task; it is ignored", file);
            }
        } catch (InvalidProtocolBufferException e) {
            LOG.warn("{} is corrupt; the task is treated as a new assignment", file);
        } catch (NoSuchFileException e) {
            LOG.debug("{} is gone", file);
        }
    }
}
