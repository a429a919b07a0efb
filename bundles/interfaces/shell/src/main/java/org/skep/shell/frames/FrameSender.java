package org.skep.shell.frames;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Writes frames to the socket on a dedicated thread. Command threads cannot write directly, because Ctrl-C interrupts
 * the command thread, and an interrupt during a write would close the channel. Output that accumulates while the client
 * is busy is sent as one frame.
 */
public final class FrameSender implements Runnable {

    private static final int MAX_QUEUED_BYTES = 64 * 1024;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final WritableByteChannel channel;
    private final Deque<PendingFrame> queue = new ArrayDeque<>();
    private int queuedBytes;
    private boolean writing;
    private boolean closed;

    FrameSender(WritableByteChannel channel) {
        this.channel = channel;
    }

    private record PendingFrame(char kind, ByteArrayOutputStream content) {}

    /** Queues a control frame without blocking. The frame is dropped if the client has disconnected. */
    void send(char kind, String text) {
        send(kind, text.getBytes(StandardCharsets.US_ASCII));
    }

    void send(char kind, byte[] content) {
        lock.lock();
        try {
            enqueue(new PendingFrame(kind, new ByteArrayOutputStream()), content, 0, content.length);
        } finally {
            lock.unlock();
        }
    }

    /** Queues at most {@link #MAX_QUEUED_BYTES} of output. Blocks while the queue is full. */
    private void queueOutput(char kind, byte[] content, int offset, int length) throws IOException {
        lock.lock();
        try {
            while (queuedBytes > MAX_QUEUED_BYTES && !closed) {
                await();
            }
            if (closed) {
                throw new IOException("the client disconnected");
            }
            PendingFrame last = queue.peekLast();
            if (last != null && last.kind() == kind) {
                queue.removeLast();
            } else {
                last = new PendingFrame(kind, new ByteArrayOutputStream());
            }
            enqueue(last, content, offset, length);
        } finally {
            lock.unlock();
        }
    }

    private void enqueue(PendingFrame pending, byte[] content, int offset, int length) {
        pending.content().write(content, offset, length);
        queue.add(pending);
        queuedBytes += length;
        changed.signalAll();
    }

    /** Waits until all frames are written or the client disconnects. */
    void flush() {
        lock.lock();
        try {
            while ((writing || !queue.isEmpty()) && !closed) {
                changed.awaitUninterruptibly();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Stops sending and wakes all waiting threads. */
    void close() {
        lock.lock();
        try {
            closed = true;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void run() {
        try {
            for (PendingFrame pending = takeNext(); pending != null; pending = takeNext()) {
                ByteBuffer frame = Frames.of(
                        pending.kind(),
                        pending.content().toByteArray(),
                        0,
                        pending.content().size());
                while (frame.hasRemaining()) {
                    channel.write(frame);
                }
            }
        } catch (IOException e) {
            // The client has disconnected. After close(), further output fails, and the reader thread closes the
            // connection.
        } finally {
            close();
        }
    }

    private PendingFrame takeNext() {
        lock.lock();
        try {
            writing = false;
            changed.signalAll();
            while (queue.isEmpty() && !closed) {
                changed.awaitUninterruptibly();
            }
            PendingFrame pending = closed ? null : queue.remove();
            if (pending != null) {
                queuedBytes -= pending.content().size();
                writing = true;
            }
            return pending;
        } finally {
            lock.unlock();
        }
    }

    private void await() throws InterruptedIOException {
        try {
            changed.await();
        } catch (InterruptedException e) {
            throw new InterruptedIOException("interrupted while waiting for the client to read");
        }
    }

    /** @param kind {@link Frames#OUTPUT} or {@link Frames#ERRORS} */
    OutputStream stream(char kind) {
        return new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                write(new byte[] {(byte) b}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                for (int done = 0; done < length; done += MAX_QUEUED_BYTES) {
                    queueOutput(kind, bytes, offset + done, Math.min(MAX_QUEUED_BYTES, length - done));
                }
            }
        };
    }
}
