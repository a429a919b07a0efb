package org.skep.runtime.docker.exec;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.api.command.InspectExecResponse;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.runtime.ExecOptions;
import org.skep.api.runtime.ExecSink;
import org.skep.api.runtime.LogSink;
import org.skep.api.util.Threads;
import org.skep.runtime.docker.client.EngineErrors;
import org.skep.runtime.docker.client.EngineGateway;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A command that runs in a container. */
public final class DockerExecSession extends ContainerSession {

    private static final Logger LOG = LoggerFactory.getLogger(DockerExecSession.class);

    /** If a command cannot be started, the engine sends an error with this prefix as its output. */
    private static final byte[] START_ERROR_PREFIX = "OCI runtime exec failed".getBytes(StandardCharsets.US_ASCII);

    /** The exit code is polled, because the engine records it only shortly after the last output. */
    private static final int MAX_EXIT_POLLS = 200;

    private static final long POLL_INTERVAL_MILLIS = 10;

    private final EngineGateway engine;
    private final String containerId;
    private final Consumer<DockerExecSession> onClosed;
    private volatile String execId = "";
    private Optional<String> startError = Optional.empty();
    private boolean hasOutput;

    public DockerExecSession(
            EngineGateway engine,
            String containerId,
            ExecOptions options,
            ExecSink sink,
            Consumer<DockerExecSession> onClosed) {
        super(options, sink, "docker-exec");
        this.engine = engine;
        this.containerId = containerId;
        this.onClosed = onClosed;
    }

    @Override
    void run() {
        try {
            execId = create();
            if (finished.get()) {
                // The client disconnected while the exec was being created, so do not start it.
                return;
            }
            try (ExecConnection execConnection = ExecConnection.start(engine, execId, options.terminal())) {
                applySize();
                inputWriter.open(execConnection);
                if (finished.get()) {
                    return;
                }
                execConnection.read(this::onOutput);
            }
            reportExit(exitCode());
        } catch (ConflictException | NotFoundException e) {
            fail("its task is not running");
        } catch (DockerException e) {
            fail(EngineErrors.toLine(e));
        } catch (SkepException e) {
            fail(e.getMessage());
        } catch (IOException e) {
            fail("the connection to the Docker Engine was lost: " + EngineErrors.toLine(e));
        } catch (InterruptedException e) {
            LOG.debug("The exec session was closed");
        } catch (RuntimeException e) {
            LOG.warn("Cannot run a command in container {}", containerId, e);
            fail(EngineErrors.toLine(e));
        } finally {
            inputWriter.cancel();
            if (finished.get()) {
                kill();
            }
            onClosed.accept(this);
        }
    }

    private String create() throws InterruptedException {
        ObjectNode request = JsonNodeFactory.instance
                .objectNode()
                .put("AttachStdin", options.input())
                .put("AttachStdout", true)
                .put("AttachStderr", true)
                .put("Tty", options.terminal())
                .put("User", options.user())
                .put("WorkingDir", options.workdir())
                .put("DetachKeys", ExecConnection.UNUSED_DETACH_KEYS);
        options.command().forEach(request.putArray("Cmd")::add);
        options.env().forEach(request.putArray("Env")::add);
        return engine.call(client -> engine.raw().post("/containers/" + containerId + "/exec", request))
                .path("Id")
                .asText();
    }

    private void onOutput(LogSink.Stream stream, byte[] data) {
        if (!hasOutput && Arrays.mismatch(data, START_ERROR_PREFIX) == START_ERROR_PREFIX.length) {
            startError = Optional.of(new String(data, StandardCharsets.UTF_8));
        } else if (!finished.get()) {
            sink.output(stream, data);
        }
        hasOutput = true;
    }

    private int exitCode() throws InterruptedException {
        for (int poll = 0; poll < MAX_EXIT_POLLS; poll++) {
            InspectExecResponse exec =
                    engine.call(client -> client.inspectExecCmd(execId).exec());
            if (!exec.isRunning() && exec.getExitCodeLong() != null) {
                return exec.getExitCodeLong().intValue();
            }
            TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MILLIS);
        }
        throw SkepException.external(
                "EXEC_LOST", "the Docker Engine did not report the exit code of the command", "", null);
    }

    private void reportExit(int exitCode) {
        if (startError.isPresent()) {
            fail(EngineErrors.toLine(startError.get()));
        } else if (markFinished()) {
            sink.ended(exitCode);
        }
    }

    /**
     * Also clears the exec ID, so that a command that has exited is not killed. {@link #close} bypasses this override,
     * so that the command is killed when the client disconnects.
     */
    @Override
    boolean markFinished() {
        boolean first = super.markFinished();
        if (first) {
            execId = "";
        }
        return first;
    }

    @Override
    boolean canResize() {
        return inputWriter.isOpen();
    }

    @Override
    void sendResize(int columns, int rows) {
        String currentExecId = execId;
        if (!currentExecId.isEmpty()) {
            engine.client().resizeExecCmd(currentExecId).withSize(rows, columns).exec();
        }
    }

    @Override
    public void close() {
        if (super.markFinished()) {
            // A command that reads the end of its input would treat the incomplete input as complete.
            Threads.create("docker-exec-kill", () -> {
                        kill();
                        inputWriter.close();
                    })
                    .start();
        }
    }

    /** The Docker API cannot kill an exec, so kill its process on this host directly. */
    private void kill() {
        if (execId.isEmpty()) {
            return;
        }
        try {
            InspectExecResponse exec = engine.callUninterruptibly(
                    client -> client.inspectExecCmd(execId).exec());
            if (exec.isRunning() && exec.getPidLong() != null && belongsToContainer(exec.getPidLong())) {
                ProcessHandle.of(exec.getPidLong()).stream()
                        .flatMap(DockerExecSession::inKillOrder)
                        .toList()
                        .forEach(ProcessHandle::destroyForcibly);
            }
        } catch (RuntimeException e) {
            // The command has exited, or the engine was unavailable until this driver closed.
            LOG.debug("Cannot kill the command", e);
        }
    }

    /**
     * A shell ends before its children, because it would run its next command. A shell starts the readers of a pipeline
     * last, and a reader must end before its writer.
     */
    private static Stream<ProcessHandle> inKillOrder(ProcessHandle process) {
        return Stream.concat(
                Stream.of(process),
                process.children().sorted(Comparator.reverseOrder()).flatMap(DockerExecSession::inKillOrder));
    }

    /**
     * Checks the cgroup of the process. If the engine runs on another host or in another PID namespace, the same PID
     * may belong to an unrelated process here.
     */
    private boolean belongsToContainer(long pid) {
        try {
            return engine.address().isLocal()
                    && Files.readString(Path.of("/proc", Long.toString(pid), "cgroup"), StandardCharsets.ISO_8859_1)
                            .contains(containerId);
        } catch (IOException e) {
            return false;
        }
    }
}
