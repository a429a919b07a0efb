package org.skep.agent.request;

import com.google.protobuf.ByteString;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.skep.agent.task.ControllerHandle;
import org.skep.api.SkepException;
import org.skep.api.runtime.Exec;
import org.skep.api.runtime.ExecOptions;
import org.skep.api.runtime.ExecSink;
import org.skep.api.runtime.LogSink;
import org.skep.protocol.reach.ExecInput;
import org.skep.protocol.reach.ExecOutput;
import org.skep.protocol.reach.ExecStart;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.Problem;
import org.skep.protocol.reach.ToNode;
import org.skep.protocol.reach.WindowSize;
import org.skep.protocol.session.MessageSink;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An exec or attach session in a task, for a remote client that sends the input and receives the output. The command is
 * killed when the client disconnects. Thread-safe.
 */
final class TaskExecSession implements ExecSink, MessageSink<ToNode> {

    private static final Logger LOG = LoggerFactory.getLogger(TaskExecSession.class);

    /** The maximum output per message. Larger output from a driver is split. */
    private static final int MAX_CHUNK_BYTES = 256 << 10;

    private final ExecStart request;
    private final Executor blockingExecutor;
    private final Consumer<TaskExecSession> onClosed;
    private final CompletableFuture<Exec> exec = new CompletableFuture<>();
    private volatile MessageSink<FromNode> responseStream;
    private volatile boolean closed;

    /** @param onClosed called when the session has ended */
    TaskExecSession(ExecStart request, Executor blockingExecutor, Consumer<TaskExecSession> onClosed) {
        this.request = request;
        this.blockingExecutor = blockingExecutor;
        this.onClosed = onClosed;
    }

    String taskId() {
        return request.getTaskId();
    }

    /**
     * Starts the command, or attaches to the task.
     *
     * @param controller the task's controller; empty if the task is not running on this node
     */
    void run(Optional<ControllerHandle> controller, MessageSink<FromNode> responses) {
        responseStream = responses;
        // Run off the event loop, because the driver may call its engine.
        blockingExecutor.execute(() -> {
            if (closed) {
                // The client has already disconnected.
                onClosed.accept(this);
                return;
            }
            try {
                ControllerHandle handle = controller.orElseThrow(() -> SkepException.state(
                        "TASK_NOT_RUNNING", "task " + request.getTaskId() + " is no longer running", ""));
                Exec running = request.getAttach() ? handle.attach(options(), this) : handle.exec(options(), this);
                if (request.hasSize()) {
                    running.resize(
                            request.getSize().getWidth(), request.getSize().getHeight());
                }
                exec.complete(running);
            } catch (RuntimeException | LinkageError e) {
                exec.completeExceptionally(e);
                failed(e);
            }
        });
    }

    private ExecOptions options() {
        return new ExecOptions(
                request.getCommandList(),
                request.getEnvList(),
                request.getUser(),
                request.getWorkdir(),
                request.getInput(),
                request.getTerminal());
    }

    @Override
    public void output(LogSink.Stream stream, byte[] data) {
        for (int from = 0; from < data.length && !closed; from += MAX_CHUNK_BYTES) {
            ByteString chunk = ByteString.copyFrom(data, from, Math.min(MAX_CHUNK_BYTES, data.length - from));
            ExecOutput.Builder output = ExecOutput.newBuilder();
            send(stream == LogSink.Stream.STDOUT ? output.setOut(chunk) : output.setErr(chunk));
        }
    }

    private void send(ExecOutput.Builder output) {
        try {
            responseStream.take(message(output)).toCompletableFuture().get();
        } catch (ExecutionException e) {
            LOG.debug("cannot send the output of a command; closing the session", e);
            close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static FromNode message(ExecOutput.Builder output) {
        return FromNode.newBuilder().setExec(output).build();
    }

    @Override
    public void ended(int exitCode) {
        sendLast(ExecOutput.newBuilder().setExitCode(exitCode));
    }

    /**
     * Reports that the command could not run. Derives the error code from the message, because engines do not use the
     * shell's exit statuses 126 (not executable) and 127 (not found).
     */
    @Override
    public void failed(String problem) {
        String text = problem.toLowerCase(Locale.ROOT);
        boolean commandNotFound = text.contains("not found") || text.contains("no such file");
        String code = commandNotFound ? "COMMAND_NOT_FOUND" : "EXEC_FAILED";
        sendLast(problem(text.contains("permission denied") ? "COMMAND_NOT_EXECUTABLE" : code, problem));
    }

    private void failed(Throwable cause) {
        if (cause instanceof SkepException known) {
            sendLast(problem(known.code(), known.getMessage()));
        } else {
            LOG.warn(
                    "a command in task {} could not be started: {}",
                    request.getTaskId(),
                    cause.getClass().getName());
            sendLast(problem("EXEC_FAILED", "the node could not start the command: " + cause.getMessage()));
        }
    }

    private static ExecOutput.Builder problem(String code, String message) {
        return ExecOutput.newBuilder()
                .setProblem(Problem.newBuilder().setCode(code).setMessage(message));
    }

    private void sendLast(ExecOutput.Builder output) {
        if (!closed) {
            responseStream.take(message(output)).whenComplete((_, failure) -> responseStream.end());
            close();
        }
    }

    /** Receives a message from the client: input data, the end of the input, or a new window size. */
    @Override
    public CompletionStage<Void> take(ToNode message) {
        // Write on a worker thread, because the write blocks if the command does not read its input. Input that arrives
        // after the command has ended is dropped.
        return exec.thenAcceptAsync(running -> input(running, message.getExec()), blockingExecutor)
                .exceptionally(failure -> {
                    LOG.debug("cannot write the input of a command", failure);
                    return null;
                });
    }

    private static void input(Exec running, ExecInput input) {
        try {
            switch (input.getWhatCase()) {
                case DATA -> running.input(input.getData().toByteArray());
                case END -> running.endOfInput();
                case SIZE -> {
                    WindowSize size = input.getSize();
                    running.resize(size.getWidth(), size.getHeight());
                }
                case WHAT_NOT_SET -> LOG.debug("ignoring an input message that this version does not support");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void end() {
        close();
    }

    @Override
    public void fail(RuntimeException cause) {
        close();
    }

    /** Ends the session after the connection to the manager is lost. */
    void abort() {
        close();
        responseStream.fail(SkepException.state("NODE_UNREACHABLE", "the node has lost its manager", ""));
    }

    private void close() {
        closed = true;
        onClosed.accept(this);
        exec.thenAccept(Exec::close);
    }
}
