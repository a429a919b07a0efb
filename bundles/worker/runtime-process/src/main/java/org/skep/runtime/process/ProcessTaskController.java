package org.skep.runtime.process;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.skep.api.SkepException;
import org.skep.api.file.IoReasons;
import org.skep.api.runtime.Exec;
import org.skep.api.runtime.ExecOptions;
import org.skep.api.runtime.ExecSink;
import org.skep.api.runtime.LogFollower;
import org.skep.api.runtime.LogOptions;
import org.skep.api.runtime.LogSink;
import org.skep.api.runtime.ProcessTree;
import org.skep.api.runtime.PublishedPort;
import org.skep.api.runtime.TaskController;
import org.skep.api.runtime.TaskDescription;
import org.skep.api.runtime.TaskExit;
import org.skep.api.runtime.TaskRuntimeStatus;
import org.skep.api.runtime.TaskUsage;
import org.skep.api.text.FailureText;
import org.skep.api.util.Threads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Controls a task that runs as a process. All state is in the task's directory, so a later daemon run can adopt the
 * task.
 */
final class ProcessTaskController implements TaskController {

    private static final Logger LOG = LoggerFactory.getLogger(ProcessTaskController.class);

    /** A killed process exits immediately, unless it is blocked in the kernel. */
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(10);

    private final TaskDescription task;
    private final TaskDirectory directory;
    private final DriverContext context;
    private final Optional<List<String>> healthCommand;
    private final CompletableFuture<TaskExit> exited = new CompletableFuture<>();
    private final Set<LogTailer> tailers = ConcurrentHashMap.newKeySet();
    private final Set<ProcessExec> execs = ConcurrentHashMap.newKeySet();
    private Optional<HealthMonitor> monitor = Optional.empty();
    /** The thread that stops an unhealthy task. */
    private volatile Optional<Thread> stopThread = Optional.empty();

    ProcessTaskController(TaskDescription task, TaskDirectory directory, DriverContext context) {
        ProcessTaskValidator.check(task);
        context.cgroups().check(Cgroups.Limits.of(task));
        this.healthCommand = task.container().healthCheck().flatMap(HealthMonitor::command);
        this.task = task;
        this.directory = directory;
        this.context = context;
        if (isStarted()) {
            if (liveProcess().isPresent()) {
                // Reserve the ports only for a running task. The ports of a finished task may belong to another task by
                // now.
                context.ports().adopt(task.id(), ports());
            }
            watch();
            poll();
            if (!exited.isDone()) {
                monitorHealth();
            }
        }
    }

    @Override
    public boolean adopt() {
        return isStarted();
    }

    @Override
    public void prepare() {
        if (isStarted()) {
            return;
        }
        try {
            directory.create();
            new ProcessSpec(task, directory).linkMounts();
        } catch (IOException e) {
            throw ioFailure(e);
        }
    }

    @Override
    public void start() throws InterruptedException {
        if (!isStarted()) {
            launch();
        }
        awaitHealth();
    }

    private void launch() throws InterruptedException {
        List<PublishedPort> ports = context.ports().claim(task.id(), task.ports());
        try {
            directory.ports(HostPortAllocator.format(ports));
            new ProcessSpec(task, directory)
                    .write(
                            ports,
                            context.ports().address(),
                            context.cgroups().create(task.id(), Cgroups.Limits.of(task)),
                            context.logSize());
            context.supervisor().start(directory);
        } catch (IOException e) {
            context.ports().release(task.id());
            throw ioFailure(e);
        } catch (SkepException e) {
            if (!isStarted()) {
                context.ports().release(task.id());
                context.cgroups().remove(task.id());
                throw e;
            }
            LOG.debug("the task was already started", e);
        }
        watch();
        poll();
        monitorHealth();
    }

    private void awaitHealth() throws InterruptedException {
        Optional<HealthMonitor> healthMonitor = currentMonitor();
        if (healthMonitor.isEmpty()) {
            return;
        }
        try {
            CompletableFuture.anyOf(healthMonitor.get().healthy(), exited).get();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
        TaskExit exit = exited.getNow(null);
        if (exit != null && !exit.successful() && !healthMonitor.get().healthy().isDone()) {
            String message = exit.reason().isEmpty()
                    ? "unhealthy: the task ended with exit code " + exit.code() + " before it was healthy"
                    : exit.reason();
            throw SkepException.external("UNHEALTHY", message, "", null);
        }
    }

    @Override
    public CompletionStage<TaskExit> exited() {
        return exited.minimalCompletionStage();
    }

    @Override
    public void stop() throws InterruptedException {
        Optional<ProcessIdentity> alive = liveProcess();
        if (alive.isPresent()) {
            stopMonitor();
            // Watch the task directory, in case the start was interrupted before it set up the watch.
            watch();
            poll();
            String signal = ProcessTaskValidator.parseSignal(task.container().stopSignal());
            context.supervisor().signal(signal, Long.toString(alive.get().pid()));
            if (!awaitExit(task.container().stopGracePeriod())) {
                killAndWait();
            }
        } else if (isStarted() && !exited.isDone() && !awaitExit(KILL_TIMEOUT)) {
            LOG.warn("task {} has ended, but its supervisor did not record an exit code", task.id());
        }
    }

    private void killAndWait() throws InterruptedException {
        killProcessGroup();
        if (!awaitExit(KILL_TIMEOUT)) {
            throw SkepException.external(
                    "KILL_FAILED",
                    "process of task " + task.id() + " cannot be killed",
                    "check its state with ps",
                    null);
        }
    }

    @Override
    public void kill() {
        stopMonitor();
        try {
            killProcessGroup();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Kills the process group only while the group leader is alive, because only then is the group known to belong to
     * this task. When the leader has exited, the supervisor kills all remaining descendants.
     */
    private void killProcessGroup() throws InterruptedException {
        Optional<ProcessIdentity> alive = liveProcess();
        if (alive.isPresent()) {
            context.supervisor().signal("KILL", "-" + alive.get().pid());
        }
    }

    @Override
    public void remove() {
        stopMonitor();
        context.watcher().unwatch(directory.path());
        context.cgroups().remove(task.id());
        context.ports().release(task.id());
        try {
            directory.delete();
        } catch (IOException e) {
            throw ioFailure(e);
        } finally {
            exited.complete(new TaskExit(-1, "removed"));
            wakeTailers();
        }
    }

    @Override
    public TaskRuntimeStatus status() {
        if (!directory.exists()) {
            return new TaskRuntimeStatus("", 0, List.of());
        }
        return new TaskRuntimeStatus(
                task.id(), liveProcess().map(ProcessIdentity::pid).orElse(0L), ports());
    }

    @Override
    public LogFollower logs(LogOptions options, LogSink sink) {
        LogTailer tailer = new LogTailer(directory, options, sink, this::isLogComplete, this::onTailerDone);
        tailers.add(tailer);
        if (options.follow() && directory.exists()) {
            watch();
        }
        tailer.start();
        return tailer;
    }

    @Override
    public Exec exec(ExecOptions options, ExecSink sink) {
        if (!options.user().isEmpty()) {
            ProcessTaskValidator.checkUser(options.user());
        }
        byte[] spec = new ExecSpec(options, new ProcessSpec(task, directory)).bytes();
        if (exited.isDone() || liveProcess().isEmpty()) {
            throw SkepException.state("TASK_NOT_RUNNING", "task " + task.name() + " is not running", "");
        }
        ProcessExec exec = new ProcessExec(context.supervisor().exec(directory), sink, execs::remove);
        execs.add(exec);
        exec.start(spec);
        if (exited.isDone()) {
            exec.kill();
        }
        return exec;
    }

    @Override
    public Optional<TaskUsage> usage() {
        return exited.isDone()
                ? Optional.empty()
                : liveProcess()
                        .map(process -> ProcessUsage.of(
                                context.sessions(),
                                process.pid(),
                                context.cgroups().measure(task.id()),
                                task.limits().limitMemoryBytes()));
    }

    @Override
    public Optional<ProcessTree> processTree() {
        try {
            return directory
                    .startedProcesses()
                    .map(TaskDirectory.StartedProcesses::supervisor)
                    .filter(ProcessIdentity::isAlive)
                    .map(supervisor ->
                            new ProcessTree(supervisor.pid(), currentMonitor().map(HealthMonitor::margin)));
        } catch (IOException e) {
            throw ioFailure(e);
        }
    }

    @Override
    public void close() {
        execs.forEach(ProcessExec::close);
        stopMonitor();
        stopThread.ifPresent(Thread::interrupt);
        context.watcher().unwatch(directory.path());
        context.onClosed().accept(this);
        tailers.forEach(LogTailer::close);
    }

    /** Checks whether the task has ended. Called when its directory changes, and periodically. */
    void poll() {
        if (exited.isDone()) {
            return;
        }
        try {
            Optional<Integer> code = directory.exitCode();
            if (code.isEmpty() && isLost()) {
                // Read the exit code again, because the supervisor may have written it just before exiting.
                code = directory.exitCode();
                if (code.isEmpty()) {
                    end(new TaskExit(-1, "the host or the supervisor of the task went down", true));
                    return;
                }
            }
            if (code.isPresent()) {
                end(new TaskExit(code.get(), reason(code.get())));
            }
        } catch (IOException e) {
            LOG.warn("cannot read the state of task {}: {}", task.id(), e.toString());
        }
        wakeTailers();
    }

    private String reason(int code) throws IOException {
        // A task may survive the OOM kill of a child process.
        return code != 0 && context.cgroups().outOfMemory(task.id()) ? "out of memory" : directory.reason();
    }

    private void end(TaskExit exit) {
        stopMonitor();
        context.ports().release(task.id());
        context.watcher().unwatch(directory.path());
        exited.complete(exit);
        execs.forEach(ProcessExec::kill);
    }

    /** Whether both the task and its supervisor have exited, so that no exit code can be written any more. */
    private boolean isLost() throws IOException {
        return directory
                .startedProcesses()
                .filter(running ->
                        !running.task().isAlive() && !running.supervisor().isAlive())
                .isPresent();
    }

    private boolean awaitExit(Duration timeout) throws InterruptedException {
        try {
            exited.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException e) {
            poll();
            return exited.isDone();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    private void onUnhealthy(String reason) {
        LOG.info("stopping task {}: {}", task.id(), FailureText.describe(reason, "task inspect " + task.id()));
        try {
            directory.reason(reason);
        } catch (IOException e) {
            LOG.warn("cannot record why task {} is stopped: {}", task.id(), e.toString());
        }
        // Use a new thread, because the grace period may be long, and the current thread is needed for other health
        // checks.
        Thread thread = Threads.create("process-end-" + task.id(), this::stopUnhealthy);
        stopThread = Optional.of(thread);
        thread.start();
    }

    private void stopUnhealthy() {
        try {
            stop();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (SkepException e) {
            LOG.warn("task {} is unhealthy and cannot be stopped: {}", task.id(), e.line());
        }
    }

    private synchronized void monitorHealth() {
        if (monitor.isEmpty() && healthCommand.isPresent() && !exited.isDone()) {
            monitor = Optional.of(new HealthMonitor(
                    task.container().healthCheck().orElseThrow(),
                    healthCommand.get(),
                    command -> context.supervisor().probe(directory, command),
                    context.timer(),
                    this::onUnhealthy));
            monitor.get().start();
        }
    }

    private synchronized Optional<HealthMonitor> currentMonitor() {
        return monitor;
    }

    private void stopMonitor() {
        currentMonitor().ifPresent(HealthMonitor::close);
    }

    private boolean isStarted() {
        try {
            return directory.startedProcesses().isPresent();
        } catch (IOException e) {
            throw ioFailure(e);
        }
    }

    private Optional<ProcessIdentity> liveProcess() {
        try {
            return directory
                    .startedProcesses()
                    .map(TaskDirectory.StartedProcesses::task)
                    .filter(ProcessIdentity::isAlive);
        } catch (IOException e) {
            throw ioFailure(e);
        }
    }

    private List<PublishedPort> ports() {
        try {
            return directory.ports().map(context.ports()::parse).orElse(List.of());
        } catch (IOException e) {
            throw ioFailure(e);
        }
    }

    private boolean isLogComplete() {
        return exited.isDone() || !directory.exists();
    }

    /** Watches the task directory. Writes are reported only while a client follows the log. */
    private void watch() {
        boolean includeWrites = tailers.stream().anyMatch(LogTailer::follows);
        context.watcher().watch(directory.path(), includeWrites, this::poll);
    }

    private void onTailerDone(LogTailer tailer) {
        tailers.remove(tailer);
        // Register the watch again, so that writes are no longer reported once no client follows the log.
        if (tailer.follows() && directory.exists() && !exited.isDone()) {
            watch();
        }
    }

    private void wakeTailers() {
        tailers.forEach(LogTailer::wake);
    }

    private SkepException ioFailure(IOException cause) {
        return SkepException.resource(
                "TASK_DIRECTORY_FAILED",
                "cannot use the task directory " + directory.path() + ": " + IoReasons.of(cause),
                "",
                cause);
    }
}
