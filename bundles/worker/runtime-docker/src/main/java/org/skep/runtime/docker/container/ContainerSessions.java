package org.skep.runtime.docker.container;

import com.github.dockerjava.api.command.TopContainerResponse;
import com.github.dockerjava.api.exception.DockerException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.runtime.Exec;
import org.skep.api.runtime.ExecOptions;
import org.skep.api.runtime.ExecSink;
import org.skep.api.runtime.LogFollower;
import org.skep.api.runtime.LogOptions;
import org.skep.api.runtime.LogSink;
import org.skep.api.runtime.ProcessTable;
import org.skep.api.runtime.TaskUsage;
import org.skep.runtime.docker.client.EngineErrors;
import org.skep.runtime.docker.client.EngineGateway;
import org.skep.runtime.docker.exec.DockerAttachSession;
import org.skep.runtime.docker.exec.DockerExecSession;

/** Serves the clients of one container: logs, exec, attach, resource usage and the process list. */
final class ContainerSessions {

    private static final int ATTACH_TIMEOUT_SECONDS = 30;

    private final String taskName;
    private final EngineGateway engine;
    private final ContainerLifecycle lifecycle;
    private final Set<ContainerLogReader> logs = ConcurrentHashMap.newKeySet();
    private final Set<DockerExecSession> execs = ConcurrentHashMap.newKeySet();
    private final Set<DockerAttachSession> attachSessions = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> clientAttached = new CompletableFuture<>();
    /**
     * The error if the container cannot be started. Such a container never exits, so attached clients would otherwise
     * wait forever.
     */
    private volatile Optional<String> startFailure = Optional.empty();

    ContainerSessions(String taskName, EngineGateway engine, ContainerLifecycle lifecycle) {
        this.taskName = taskName;
        this.engine = engine;
        this.lifecycle = lifecycle;
    }

    /** The client must attach before the start, or it would miss output. */
    void awaitAttach() throws InterruptedException {
        try {
            clientAttached.get(ATTACH_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw SkepException.state(
                    "NOBODY_ATTACHED", "timed out waiting for a client to attach to task " + taskName, "");
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    void onStarted() {
        attachSessions.forEach(DockerAttachSession::applySize);
    }

    void onStartFailed(String message) {
        startFailure = Optional.of(message);
        attachSessions.forEach(session -> session.abort(message));
    }

    LogFollower logs(Optional<String> id, LogOptions options, LogSink sink) {
        if (id.isEmpty()) {
            sink.end("");
            return () -> {};
        }
        ContainerLogReader log =
                new ContainerLogReader(engine, id.get(), options, sink, lifecycle::hasEnded, logs::remove);
        logs.add(log);
        log.open();
        return log;
    }

    Exec exec(ExecOptions options, ExecSink sink) {
        if (!lifecycle.isRunning()) {
            throw notRunning();
        }
        DockerExecSession exec = new DockerExecSession(engine, lifecycle.containerId(), options, sink, execs::remove);
        execs.add(exec);
        exec.start();
        return exec;
    }

    Exec attach(ExecOptions options, ExecSink sink) {
        if (lifecycle.containerId().isEmpty() || lifecycle.hasEnded()) {
            throw notRunning();
        }
        DockerAttachSession attachment = new DockerAttachSession(
                engine,
                lifecycle.containerId(),
                options,
                sink,
                lifecycle.exited(),
                () -> clientAttached.complete(null),
                attachSessions::remove);
        attachSessions.add(attachment);
        attachment.start();
        startFailure.ifPresent(attachment::abort);
        return attachment;
    }

    Optional<TaskUsage> usage() {
        return lifecycle.isRunning() ? ContainerStats.of(engine, lifecycle.containerId()) : Optional.empty();
    }

    ProcessTable processes(String options) throws InterruptedException {
        if (!lifecycle.isRunning()) {
            throw notRunning();
        }
        try {
            TopContainerResponse top = engine.call(client -> client.topContainerCmd(lifecycle.containerId())
                    .withPsArgs(options)
                    .exec());
            return new ProcessTable(
                    List.of(top.getTitles()),
                    Stream.of(top.getProcesses()).map(List::of).toList());
        } catch (DockerException e) {
            throw EngineErrors.taskFailure("PROCESSES_UNKNOWN", e);
        }
    }

    void close() {
        logs.forEach(ContainerLogReader::close);
        execs.forEach(DockerExecSession::close);
        attachSessions.forEach(DockerAttachSession::close);
    }

    private SkepException notRunning() {
        return SkepException.state("TASK_NOT_RUNNING", "task " + taskName + " is not running", "");
    }
}
