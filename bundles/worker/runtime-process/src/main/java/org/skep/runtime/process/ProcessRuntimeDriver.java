package org.skep.runtime.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.api.file.DirectoryTree;
import org.skep.api.node.NodeConfig;
import org.skep.api.runtime.DiskConsumer;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.runtime.RuntimeInfo;
import org.skep.api.runtime.TaskController;
import org.skep.api.runtime.TaskDescription;
import org.skep.api.util.Threads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs each task as a host process with its own directory, session and process group, under a small supervisor that
 * outlives the daemon. There is no isolation: tasks use the host's network and files. The image name is ignored, and
 * settings that need a container are rejected.
 */
@Component(property = "skep.driver=process")
public final class ProcessRuntimeDriver implements RuntimeDriver {

    private static final Logger LOG = LoggerFactory.getLogger(ProcessRuntimeDriver.class);

    private static final ProcessSpec.LogSize LOG_SIZE = new ProcessSpec.LogSize(10 << 20, 3);

    /** File events report normal exits. Polling is a fallback, mainly to detect supervisors that were killed. */
    private static final long POLL_INTERVAL_SECONDS = 10;

    private static final Duration MEASURE_TIMEOUT = Duration.ofSeconds(3);
    private static final long CLOSE_TIMEOUT_SECONDS = 2;

    private static final long KILL_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final String version;
    private final Path tasksDirectory;
    private final SupervisorScripts supervisor;
    private final DirectoryWatcher watcher = new DirectoryWatcher();
    private final ScheduledThreadPoolExecutor timer;
    private final DriverContext context;
    private final Set<ProcessTaskController> tasks = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean pollScheduled = new AtomicBoolean();

    @Activate
    public ProcessRuntimeDriver(@Reference NodeConfig config) {
        this(
                config.version(),
                config.stateDir().resolve("tasks"),
                Path.of("/sys/fs/cgroup"),
                LOG_SIZE,
                config.publishAddress());
    }

    ProcessRuntimeDriver(String version, Path tasksDirectory, Path cgroupRoot, ProcessSpec.LogSize logSize) {
        this(version, tasksDirectory, cgroupRoot, logSize, Optional.empty());
    }

    private ProcessRuntimeDriver(
            String version,
            Path tasksDirectory,
            Path cgroupRoot,
            ProcessSpec.LogSize logSize,
            Optional<String> publishAddress) {
        this.version = version;
        this.tasksDirectory = tasksDirectory;
        this.supervisor = new SupervisorScripts(tasksDirectory);
        this.timer = Threads.scheduler("process-timer");
        this.context = new DriverContext(
                supervisor,
                watcher,
                timer,
                new HostPortAllocator(publishAddress),
                new Cgroups(cgroupRoot),
                new SessionIndex(Path.of("/proc"), System::nanoTime),
                logSize,
                tasks::remove);
    }

    @Override
    public boolean joinsNetworks() {
        return false;
    }

    @Override
    public RuntimeInfo info() {
        return new RuntimeInfo(
                version,
                HostInfo.os(),
                HostInfo.architecture(),
                TimeUnit.SECONDS.toNanos(Runtime.getRuntime().availableProcessors()),
                HostInfo.memoryBytes());
    }

    @Override
    public TaskController controller(TaskDescription task) {
        ProcessTaskController controller = new ProcessTaskController(task, directory(task.id()), context);
        tasks.add(controller);
        schedulePoll();
        return controller;
    }

    @Override
    public List<DiskConsumer> diskConsumers() {
        List<DiskConsumer> consumers = new ArrayList<>();
        try (DirectoryStream<Path> directories = Files.newDirectoryStream(tasksDirectory, Files::isDirectory)) {
            List<Path> paths = new ArrayList<>();
            directories.forEach(paths::add);
            for (Path path : paths) {
                TaskDirectory directory = new TaskDirectory(path);
                String id = path.getFileName().toString();
                long logBytes = directory.logs().stream()
                        .mapToLong(log -> log.toFile().length())
                        .sum();
                long fileBytes = DirectoryTree.size(directory.work(), MEASURE_TIMEOUT.dividedBy(paths.size()));
                consumers.add(new DiskConsumer(DiskConsumer.Kind.TASK_LOG, id, tasksDirectory, logBytes));
                consumers.add(new DiskConsumer(DiskConsumer.Kind.TASK_FILES, id, tasksDirectory, fileBytes));
            }
        } catch (IOException e) {
            LOG.warn("cannot measure the tasks in {}: {}", tasksDirectory, e.toString());
        }
        return consumers;
    }

    @Override
    public void retain(Set<String> taskIds) {
        try (DirectoryStream<Path> directories = Files.newDirectoryStream(tasksDirectory, Files::isDirectory)) {
            for (Path path : directories) {
                if (!taskIds.contains(path.getFileName().toString())) {
                    remove(new TaskDirectory(path));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Deactivate
    void close() throws InterruptedException {
        tasks.forEach(ProcessTaskController::close);
        timer.shutdownNow();
        timer.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        watcher.close();
    }

    private TaskDirectory directory(String taskId) {
        Path path = tasksDirectory.resolve(taskId).normalize();
        if (!tasksDirectory.equals(path.getParent())) {
            throw SkepException.user("TASK_ID_INVALID", "invalid task ID '" + taskId + "'", "");
        }
        return new TaskDirectory(path);
    }

    private void remove(TaskDirectory directory) throws IOException {
        LOG.info("removing the leftovers of task {}", directory.path().getFileName());
        Optional<TaskDirectory.StartedProcesses> running = directory.startedProcesses();
        try {
            if (running.isPresent() && running.get().task().isAlive()) {
                supervisor.signal("KILL", "-" + running.get().task().pid());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        }
        // Wait for the supervisor to exit, because it still writes to the task directory.
        long deadline = System.nanoTime() + KILL_TIMEOUT_NANOS;
        while (running.isPresent()
                && running.get().supervisor().isAlive()
                && System.nanoTime() < deadline
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
        context.cgroups().remove(directory.path().getFileName().toString());
        directory.delete();
    }

    private void schedulePoll() {
        if (!tasks.isEmpty() && !timer.isShutdown() && pollScheduled.compareAndSet(false, true)) {
            timer.schedule(this::pollTasks, POLL_INTERVAL_SECONDS, TimeUnit.SECONDS);
        }
    }

    private void pollTasks() {
        pollScheduled.set(false);
        schedulePoll();
        tasks.forEach(ProcessTaskController::poll);
    }
}
