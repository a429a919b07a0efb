package org.skep.shell.frames;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.channels.WritableByteChannel;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Writes frames to the socket on a dedicated thread. Command threads cannot write directly, because Ctrl-C interrupts
 * the command thread, and an interrupt during a write would close the channel. Output that accumulates while the client
 * is busy is sent as one frame.
 */
public final class FrameSender implements Runnable {

    private static final int MAX_QUEUED_BYTES = 256 * 1024;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final WritableByteChannel channel;
    private FrameBuffer queue = new FrameBuffer();
    private boolean writing;
    private boolean closed;

    FrameSender(WritableByteChannel channel) {
        this.channel = channel;
    }

    /** Queues a control frame without blocking. The frame is dropped if the client has disconnected. */
    void send(char kind, String text) {
        send(kind, text.getBytes(StandardCharsets.US_ASCII));
    }

    void send(char kind, byte[] content) {
        lock.lock();
        try {
            queue.addFrame(kind, content, 0, content.length);
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Queues at most {@link #MAX_QUEUED_BYTES} of output. Blocks while the queue is full. */
    private void queueOutput(char kind, byte[] content, int offset, int length) throws IOException {
        lock.lock();
        try {
            while (queue.size() > MAX_QUEUED_BYTES && !closed) {
                await();
            }
            if (closed) {
                throw new IOException("the client disconnected");
            }
            queue.addOutput(kind, content, offset, length);
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Waits until all frames are written or the client disconnects. */
    void flush() {
        lock.lock();
        try {
            while ((writing || queue.size() > 0) && !closed) {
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
            for (FrameBuffer frames = swap(new FrameBuffer()); frames != null; frames = swap(frames)) {
                frames.drainTo(channel);
            }
        } catch (IOException e) {
            // The client has disconnected. After close(), further output fails, and the reader thread closes the
            // connection.
        } finally {
            close();
        }
    }

    /** Waits for frames, and replaces the queue with an empty buffer. Returns null if the sender is closed. */
    private FrameBuffer swap(FrameBuffer empty) {
        lock.lock();
        try {
            writing = false;
            changed.signalAll();
            while (queue.size() == 0 && !closed) {
                changed.awaitUninterruptibly();
            }
            if (closed) {
                return null;
            }
            FrameBuffer frames = queue;
            queue = empty;
            writing = true;
            changed.signalAll();
            return frames;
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
