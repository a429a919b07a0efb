package org.skep.agent;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.skep.agent.state.TaskStateStore;
import org.skep.api.file.DurableFile;
import org.skep.api.node.NodeConfig.RuntimeChoice;
import org.skep.protocol.Task;
import org.skep.protocol.worker.WorkerTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores which runtime this node uses, in the file {@code runtime} of the state directory. */
final class RuntimeFile {

    static final String DOCKER = "docker";
    static final String PROCESS = "process";

    private static final Logger LOG = LoggerFactory.getLogger(RuntimeFile.class);

    private final Path stateDir;
    private final Path file;

    RuntimeFile(Path stateDir) {
        this.stateDir = stateDir;
        this.file = stateDir.resolve("runtime");
    }

    /**
     * Returns the configured runtime. For {@code auto}, returns the previous runtime, or Docker on a new node.
     * {@code auto} does not fall back to the process runtime if the engine is unreachable: the engine may only be
     * starting late, and only an operator may allow tasks to run as host processes.
     */
    String choose(RuntimeChoice configured) {
        Optional<String> stored = read();
        Optional<String> previous = stored.or(this::inferFromTasks);
        String choice = switch (configured) {
            case DOCKER -> DOCKER;
            case PROCESS -> PROCESS;
            case AUTO -> previous.orElse(DOCKER);
        };
        if (previous.filter(other -> !other.equals(choice)).isPresent()) {
            LOG.warn(
                    "the runtime of this node changed from {} to {}; its tasks will be replaced",
                    previous.get(),
                    choice);
        }
        if (!stored.equals(Optional.of(choice))) {
            write(choice);
        }
        return choice;
    }

    private Optional<String> read() {
        try {
            String text = Files.readString(file).strip();
            if (text.equals(DOCKER) || text.equals(PROCESS)) {
                return Optional.of(text);
            }
            LOG.warn("{} does not contain a valid runtime name", file);
        } catch (NoSuchFileException e) {
            LOG.debug("no runtime was chosen yet", e);
        } catch (IOException e) {
            LOG.warn("cannot read {}: {}", file, e.toString());
        }
        return Optional.empty();
    }

    /**
     * Infers the runtime from the stored tasks, because Skep 0.1.0 did not write the {@code runtime} file. The process
     * runtime reports the task ID as the container ID, and the Docker runtime does not.
     */
    private Optional<String> inferFromTasks() {
        List<Task> started = TaskStateStore.loadAll(stateDir).stream()
                .map(WorkerTask::getTask)
                .filter(task -> !containerId(task).isEmpty())
                .toList();
        if (started.isEmpty()) {
            return Optional.empty();
        }
        boolean allAreProcesses =
                started.stream().allMatch(task -> containerId(task).equals(task.getId()));
        return Optional.of(allAreProcesses ? PROCESS : DOCKER);
    }

    private static String containerId(Task task) {
        return task.getStatus().getContainer().getContainerId();
    }

    private void write(String choice) {
        try {
            DurableFile.writeWithoutSync(file, (choice + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            LOG.warn("cannot save the runtime name to {}: {}", file, e.toString());
        }
    }
}
