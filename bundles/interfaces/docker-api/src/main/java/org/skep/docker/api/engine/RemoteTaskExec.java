package org.skep.docker.api.engine;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.skep.api.SkepException;
import org.skep.api.text.FailureText;
import org.skep.control.TaskAccess;
import org.skep.docker.api.http.DisconnectWatcher;
import org.skep.docker.json.Tree;
import org.skep.http.Connection;
import org.skep.http.Exchange;
import org.skep.http.client.AnswerHead;
import org.skep.protocol.reach.ExecInput;
import org.skep.protocol.reach.ExecOutput;
import org.skep.protocol.reach.ExecPlace;
import org.skep.protocol.reach.ExecStart;
import org.skep.protocol.reach.WindowSize;
import org.skep.protocol.revision.Requester;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An exec instance in a task. A client creates and starts the instance, and then inspects the instance for the exit
 * status.
 */
final class RemoteTaskExec {

    private static final Logger LOG = LoggerFactory.getLogger(RemoteTaskExec.class);

    private static final int BUFFER_SIZE = 256 * 1024;
    private static final int FRAME_HEADER_SIZE = 8;
    private static final byte STDOUT = 1;
    private static final byte STDERR = 2;

    /** The exit statuses that the engine reports for a command that cannot start. */
    private static final int EXIT_NOT_FOUND = 127;

    private static final int EXIT_NOT_EXECUTABLE = 126;

    private final String id;
    private final String containerId;
    private final ExecStart command;
    private final Streams streams;
    /** The user who created the exec instance. */
    private final Requester requester;

    private final DisconnectWatcher disconnectWatcher;

    // Guarded by this.
    private Stage stage = Stage.CREATED;
    private long idleSince = System.nanoTime();
    private int exitCode;
    private Optional<WindowSize> size = Optional.empty();
    private Optional<TaskAccess.Input> input = Optional.empty();
    private CompletionStage<Void> lastSend = CompletableFuture.completedStage(null);

    private enum Stage {
        CREATED,
        RUNNING,
        ENDED
    }

    /** The output that the client has requested. */
    record Streams(boolean out, boolean err) {}

    RemoteTaskExec(
            String id,
            String containerId,
            ExecStart command,
            Streams streams,
            Requester requester,
            DisconnectWatcher disconnectWatcher) {
        this.id = id;
        this.containerId = containerId;
        this.command = command;
        this.streams = streams;
        this.requester = requester;
        this.disconnectWatcher = disconnectWatcher;
    }

    boolean isOwnedBy(String user) {
        return requester.getUser().equals(user);
    }

    /** Returns whether the instance is not running and has been unchanged for the given time. */
    synchronized boolean isIdleFor(long nanos) {
        return stage != Stage.RUNNING && System.nanoTime() - idleSince > nanos;
    }

    /**
     * Runs the command and returns when it exits.
     *
     * @param supportsMultiplexedType whether the client supports the content type for multiplexed streams
     */
    void run(TaskAccess taskAccess, Exchange exchange, boolean supportsMultiplexedType) {
        begin();
        String streamType = supportsMultiplexedType && !command.getTerminal() ? "multiplexed" : "raw";
        run(taskAccess, new AttachedConsole(exchange, "application/vnd.docker." + streamType + "-stream"));
    }

    /** Runs the command in the background and discards its output. */
    void detach(TaskAccess taskAccess) {
        begin();
        disconnectWatcher.runAsync(() -> run(taskAccess, new DetachedConsole()));
    }

    private synchronized void begin() {
        if (stage != Stage.CREATED) {
            throw SkepException.state(
                    "EXEC_STARTED", "exec " + id + " has already been started", "create a new exec instance");
        }
        stage = Stage.RUNNING;
    }

    private synchronized void markEnded(int status) {
        stage = Stage.ENDED;
        idleSince = System.nanoTime();
        exitCode = status;
        input = Optional.empty();
    }

    private void run(TaskAccess taskAccess, ExecConsole console) {
        int status = EXIT_NOT_EXECUTABLE;
        try (console) {
            try {
                status = taskAccess.exec(startRequest(), requester, console);
            } catch (SkepException e) {
                status = e.code().equals(TaskAccess.COMMAND_NOT_FOUND) ? EXIT_NOT_FOUND : EXIT_NOT_EXECUTABLE;
                console.fail(e);
            } finally {
                // Record the status before closing the connection, because the client inspects it right afterwards.
                markEnded(status);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (UncheckedIOException e) {
            LOG.debug("The client of exec {} disconnected", id, e);
        }
    }

    private synchronized ExecStart startRequest() {
        ExecStart.Builder request = command.toBuilder();
        size.ifPresent(request::setSize);
        return request.build();
    }

    void resize(int width, int height) {
        WindowSize newSize =
                WindowSize.newBuilder().setWidth(width).setHeight(height).build();
        synchronized (this) {
            size = Optional.of(newSize);
        }
        send(ExecInput.newBuilder().setSize(newSize).build());
    }

    /** Sends inputs in order. May be called from any thread. */
    private synchronized CompletionStage<Void> send(ExecInput next) {
        input.ifPresent(current -> lastSend = lastSend.thenCompose(done -> current.send(next)));
        return lastSend;
    }

    synchronized Map<String, Object> toJson() {
        List<String> argv = command.getCommandList();
        return new Tree()
                .put("ID", id)
                .put("Running", stage == Stage.RUNNING)
                .put("ExitCode", stage == Stage.ENDED ? exitCode : null)
                .put(
                        "ProcessConfig",
                        new Tree()
                                .put("tty", command.getTerminal())
                                .put("entrypoint", argv.get(0))
                                .put("arguments", argv.subList(1, argv.size()))
                                .put("privileged", false)
                                .some("user", command.getUser())
                                .build())
                .put("OpenStdin", command.getInput())
                .put("OpenStderr", streams.err())
                .put("OpenStdout", streams.out())
                .put("CanRemove", stage == Stage.ENDED)
                .put("ContainerID", containerId)
                .put("DetachKeys", "")
                .put("Pid", 0)
                .build();
    }

    /** Receives the command's output. */
    private abstract class ExecConsole implements TaskAccess.Console, AutoCloseable {

        @Override
        public void begin(ExecPlace place, TaskAccess.Input execInput) {
            synchronized (RemoteTaskExec.this) {
                input = Optional.of(execInput);
                // Send the terminal size again, because it may have changed while the task was being located.
                size.ifPresent(
                        newSize -> send(ExecInput.newBuilder().setSize(newSize).build()));
            }
        }

        abstract void fail(SkepException e);

        @Override
        public abstract void close();
    }

    private final class DetachedConsole extends ExecConsole {

        @Override
        public void output(ExecOutput output) {
            // The output is discarded.
        }

        @Override
        void fail(SkepException e) {
            LOG.info(
                    "A detached command in container {} failed: {}",
                    containerId,
                    FailureText.describe(e.getMessage(), "events"));
        }

        @Override
        public void close() {
            // There is no connection to close.
        }
    }

    private final class AttachedConsole extends ExecConsole {
        private final Exchange exchange;
        private final String contentType;
        private Optional<Connection> connection = Optional.empty();
        private Future<?> inputReader = CompletableFuture.completedFuture(null);

        AttachedConsole(Exchange exchange, String contentType) {
            this.exchange = exchange;
            this.contentType = contentType;
        }

        @Override
        public void begin(ExecPlace place, TaskAccess.Input execInput) {
            super.begin(place, execInput);
            Map<String, String> headers = new HashMap<>(Map.of("Content-Type", contentType));
            boolean upgrade = exchange.header("Upgrade").isPresent();
            if (upgrade) {
                headers.put("Connection", "Upgrade");
                headers.put("Upgrade", "tcp");
            }
            try {
                Connection client = exchange.takeOver(upgrade ? AnswerHead.SWITCHING : 200, headers);
                connection = Optional.of(client);
                inputReader = disconnectWatcher.runAsync(() -> forwardInput(client));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private void forwardInput(Connection client) {
            byte[] buffer = new byte[BUFFER_SIZE];
            try {
                for (int count = client.read(buffer, 0, BUFFER_SIZE);
                        count >= 0;
                        count = client.read(buffer, 0, BUFFER_SIZE)) {
                    if (command.getInput()) {
                        ByteString data = ByteString.copyFrom(buffer, 0, count);
                        // The input is dropped after the command has ended.
                        send(ExecInput.newBuilder().setData(data).build())
                                .exceptionally(_ -> null)
                                .toCompletableFuture()
                                .get();
                    }
                }
                if (command.getInput()) {
                    send(ExecInput.newBuilder().setEnd(true).build());
                }
            } catch (IOException | ExecutionException e) {
                LOG.debug("The client of exec {} disconnected", id, e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public void output(ExecOutput output) {
            if (output.hasErr() && streams.err()) {
                write(STDERR, output.getErr().toByteArray());
            } else if (!output.hasErr() && streams.out()) {
                write(STDOUT, output.getOut().toByteArray());
            }
        }

        private void write(byte stream, byte[] data) {
            Connection client = connection.orElseThrow();
            byte[] frame = command.getTerminal()
                    ? data
                    : ByteBuffer.allocate(FRAME_HEADER_SIZE + data.length)
                            .put(stream)
                            .put(new byte[3])
                            .putInt(data.length)
                            .put(data)
                            .array();
            try {
                client.write(frame, 0, frame.length);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        void fail(SkepException e) {
            if (connection.isEmpty()) {
                throw e;
            }
            write(STDERR, (e.line() + "\r\n").getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public void close() {
            connection.ifPresent(client -> {
                try (client) {
                    HijackedConnections.endOutput(client, inputReader);
                } catch (IOException e) {
                    LOG.debug("The client of exec {} disconnected", id, e);
                }
            });
        }
    }
}
