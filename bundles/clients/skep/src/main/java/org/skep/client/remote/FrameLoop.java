package org.skep.client.remote;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jline.utils.Signals;
import org.skep.api.file.IoReasons;
import org.skep.client.terminal.UserInput;
import org.skep.client.terminal.UserTerminal;
import org.skep.shell.frames.Frames;
import org.skep.shell.remote.ClientCall;

/** Handles the daemon's frames until the exit status arrives. */
final class FrameLoop {

    /** 128 + SIGINT. */
    private static final int INTERRUPTED_STATUS = 130;

    /** 128 + SIGPIPE. */
    private static final int BROKEN_PIPE_STATUS = 141;

    private final NodeConnection connection;
    private final UserTerminal terminal;
    private final UserInput input;
    private final CallHandler calls;
    private final Consumer<byte[]> inputObserver;
    private volatile Optional<IOException> inputFailure = Optional.empty();

    FrameLoop(
            NodeConnection connection,
            UserTerminal terminal,
            UserInput input,
            CallHandler calls,
            Consumer<byte[]> inputObserver) {
        this.connection = connection;
        this.terminal = terminal;
        this.input = input;
        this.calls = calls;
        this.inputObserver = inputObserver;
    }

    int run(boolean isPrompt) throws IOException {
        // The daemon reports the state of the interrupted command. A second interrupt exits.
        Signals.register("INT", () -> {
            Signals.register("INT", () -> System.exit(INTERRUPTED_STATUS));
            connection.send(Frames.SIGNAL, "INT");
        });
        while (true) {
            Frames.Frame frame = read();
            switch (frame.kind()) {
                case Frames.OUTPUT, Frames.ERRORS -> {
                    if (!print(frame)) {
                        return BROKEN_PIPE_STATUS;
                    }
                }
                case Frames.INPUT -> input.request(this::sendInput, this::onInputFailure);
                case Frames.TERMINAL -> terminal.setMode(mode(text(frame)));
                case Frames.CALL ->
                    connection.send(
                            Frames.CALL,
                            calls.handle(ClientCall.decode(frame.content())).encode());
                case Frames.EXIT -> {
                    int status = Integer.parseInt(text(frame));
                    if (status == 0 && !isPrompt && calls.isForwarding()) {
                        awaitInterrupt();
                    }
                    return status;
                }
                default -> {
                    // Only the local client uses the other frames.
                }
            }
        }
    }

    private static String text(Frames.Frame frame) {
        return new String(frame.content(), StandardCharsets.US_ASCII);
    }

    private static UserTerminal.Mode mode(String name) {
        return switch (name) {
            case "raw" -> UserTerminal.Mode.RAW;
            case "hidden" -> UserTerminal.Mode.HIDDEN;
            default -> UserTerminal.Mode.NORMAL;
        };
    }

    private Frames.Frame read() throws IOException {
        try {
            return connection.read();
        } catch (IOException e) {
            terminal.setMode(UserTerminal.Mode.NORMAL);
            terminal.printError(connection.lastError());
            throw inputFailure.orElseGet(
                    () -> new IOException("the connection to skepd was lost before the command finished", e));
        }
    }

    /** Returns false if the reader has closed the pipe, as {@code head} does. */
    private boolean print(Frames.Frame frame) throws IOException {
        try {
            if (frame.kind() == Frames.OUTPUT) {
                terminal.print(frame.content());
            } else {
                terminal.printError(frame.content());
            }
            return true;
        } catch (IOException e) {
            if (IoReasons.of(e).contains("pipe")) {
                return false;
            }
            throw new IOException("cannot write the output: " + IoReasons.of(e), e);
        }
    }

    private void sendInput(byte[] bytes) {
        inputObserver.accept(bytes);
        connection.send(Frames.INPUT, bytes);
    }

    /** Disconnects, because the daemon would take the end of the input for complete input. */
    private void onInputFailure(IOException cause) {
        inputFailure = Optional.of(new IOException("cannot read the input: " + IoReasons.of(cause), cause));
        connection.close();
    }

    private void awaitInterrupt() throws IOException {
        CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
        Signals.register("INT", () -> interrupted.complete(true));
        connection.onClose(() -> interrupted.complete(false));
        terminal.printError("The dashboard is open until you press Ctrl-C.\n".getBytes(StandardCharsets.UTF_8));
        if (!interrupted.join()) {
            throw new IOException("the connection to skepd was lost, so the dashboard is closed");
        }
    }
}
