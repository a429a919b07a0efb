package org.skep.command.support.task;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import org.skep.api.util.Threads;
import org.skep.control.TaskAccess;
import org.skep.protocol.reach.ExecInput;
import org.skep.protocol.reach.WindowSize;

/**
 * Forwards the user's input and window size to a command in a task. A dedicated thread reads the input only as fast as
 * the command accepts it.
 */
final class ExecInputPump implements AutoCloseable {

    private static final int CHUNK_SIZE = 256 << 10;
    private static final long JOIN_TIMEOUT_MILLIS = 1_000;

    private final TaskAccess.Input commandInput;
    private final Thread reader;

    // The following fields are guarded by this. Only one message is in flight at a time; sending is true until it
    // completes.
    private boolean sending;
    private boolean closed;
    private Optional<WindowSize> pendingSize = Optional.empty();

    ExecInputPump(InputStream in, TaskAccess.Input commandInput) {
        this.commandInput = commandInput;
        reader = Threads.start(Thread.currentThread().getName() + "-input", () -> read(in));
    }

    private void read(InputStream in) {
        byte[] chunk = new byte[CHUNK_SIZE];
        try {
            for (int count = in.read(chunk); count >= 0; count = in.read(chunk)) {
                if (count > 0) {
                    send(ExecInput.newBuilder().setData(ByteString.copyFrom(chunk, 0, count)));
                }
            }
            send(ExecInput.newBuilder().setEnd(true));
        } catch (IOException | InterruptedException e) {
            // The command has ended, or the user has disconnected, which also cancels the command.
            Thread.currentThread().interrupt();
        }
    }

    private void send(ExecInput.Builder input) throws InterruptedException {
        synchronized (this) {
            while (sending && !closed) {
                wait();
            }
            if (closed) {
                throw new InterruptedException();
            }
            sending = true;
        }
        transmit(input.build());
    }

    /**
     * Sends the window size without blocking. If other input is being sent, only the latest size is sent afterwards.
     */
    void resize(int width, int height) {
        WindowSize size =
                WindowSize.newBuilder().setWidth(width).setHeight(height).build();
        synchronized (this) {
            if (sending) {
                pendingSize = Optional.of(size);
                return;
            }
            sending = true;
        }
        transmit(ExecInput.newBuilder().setSize(size).build());
    }

    private void transmit(ExecInput input) {
        commandInput
                .send(input)
                .whenComplete((result, failure) -> takePendingSize()
                        .ifPresent(size ->
                                transmit(ExecInput.newBuilder().setSize(size).build())));
    }

    private synchronized Optional<WindowSize> takePendingSize() {
        Optional<WindowSize> size = pendingSize;
        pendingSize = Optional.empty();
        sending = size.isPresent();
        notifyAll();
        return size;
    }

    /** Stops reading the input. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            notifyAll();
        }
        reader.interrupt();
        boolean interrupted = Thread.interrupted();
        try {
            reader.join(JOIN_TIMEOUT_MILLIS);
        } catch (InterruptedException e) {
            interrupted = true;
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
