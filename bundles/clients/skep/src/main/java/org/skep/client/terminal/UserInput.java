package org.skep.client.terminal;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.skep.api.util.Threads;

/**
 * Reads the input only when the daemon requests it. The answers to the client's own questions take precedence, and
 * never reach the daemon.
 */
public final class UserInput implements Prompter {

    private static final int BUFFER_SIZE = 256 << 10;
    private static final int CTRL_C = 3;
    private static final int CTRL_D = 4;
    private static final int DELETE = 127;

    private final UserTerminal terminal;
    private final Optional<InputStream> batchFile;
    private final ReentrantLock asking = new ReentrantLock();
    private Consumer<byte[]> receiver;
    private Consumer<IOException> onFailure;
    private Question question;
    private Thread reader;

    private record Question(boolean hidden, ByteArrayOutputStream typed, CompletableFuture<Optional<String>> answer) {}

    /** @param batchFile replaces standard input for the daemon */
    public UserInput(UserTerminal terminal, Optional<InputStream> batchFile) {
        this.terminal = terminal;
        this.batchFile = batchFile;
    }

    /** Passes the next bytes to the receiver, on another thread. No bytes mean the end of the input. */
    public synchronized void request(Consumer<byte[]> receiver, Consumer<IOException> onFailure) {
        this.receiver = receiver;
        this.onFailure = onFailure;
        wakeReader();
    }

    @Override
    public boolean hasTerminal() {
        return terminal.canPrompt();
    }

    @Override
    public Optional<String> ask(String text, boolean hidden) {
        if (!terminal.canPrompt()) {
            return Optional.empty();
        }
        asking.lock();
        UserTerminal.Mode previous = terminal.setMode(UserTerminal.Mode.RAW);
        try {
            Question asked = new Question(hidden, new ByteArrayOutputStream(), new CompletableFuture<>());
            synchronized (this) {
                echo(text.replace("\n", "\r\n"));
                question = asked;
                wakeReader();
            }
            return asked.answer().join();
        } finally {
            echo("\r\n");
            terminal.setMode(previous);
            asking.unlock();
        }
    }

    private void wakeReader() {
        if (reader == null) {
            reader = Threads.start("input", this::readOnDemand);
        }
        notifyAll();
    }

    private void readOnDemand() {
        byte[] buffer = new byte[BUFFER_SIZE];
        try {
            while (true) {
                InputStream in = awaitDemand();
                try {
                    byte[] bytes = Arrays.copyOf(buffer, Math.max(0, in.read(buffer)));
                    takeReceiver(in == batchFile.orElse(null) && in != System.in)
                            .accept(bytes);
                } catch (IOException e) {
                    fail(e);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized InputStream awaitDemand() throws InterruptedException {
        while (receiver == null && question == null) {
            wait();
        }
        return question == null && batchFile.isPresent() ? batchFile.get() : terminal.in();
    }

    private synchronized Consumer<byte[]> takeReceiver(boolean fromBatchFile) {
        if (question != null && !fromBatchFile) {
            return this::type;
        }
        Consumer<byte[]> taken = receiver;
        receiver = null;
        return taken;
    }

    private synchronized void fail(IOException cause) {
        if (question != null) {
            finish(Optional.empty());
        } else {
            receiver = null;
            onFailure.accept(cause);
        }
    }

    private synchronized void type(byte[] keys) {
        if (keys.length == 0) {
            finish(Optional.empty());
        }
        for (int i = 0; i < keys.length && question != null; i++) {
            switch (keys[i]) {
                case '\r', '\n' -> finish(Optional.of(question.typed().toString(StandardCharsets.UTF_8)));
                case CTRL_C, CTRL_D -> finish(Optional.empty());
                case '\b', DELETE -> deleteLastCharacter();
                default -> {
                    question.typed().write(keys[i]);
                    echo(question.hidden() || keys[i] < ' ' ? "" : Character.toString(keys[i]));
                }
            }
        }
    }

    private void deleteLastCharacter() {
        String text = question.typed().toString(StandardCharsets.UTF_8);
        question.typed().reset();
        question.typed().writeBytes(text.replaceFirst("(?s).\\z", "").getBytes(StandardCharsets.UTF_8));
        echo(question.hidden() || text.isEmpty() ? "" : "\b \b");
    }

    private void finish(Optional<String> answer) {
        question.answer().complete(answer);
        question = null;
    }

    private void echo(String text) {
        try {
            terminal.printError(text.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
