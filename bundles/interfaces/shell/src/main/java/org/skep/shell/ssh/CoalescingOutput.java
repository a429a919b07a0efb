package org.skep.shell.ssh;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.skep.api.util.Threads;

/**
 * Combines a channel's output into few SSH packets, however often it is flushed. A packet has a fixed cost. Output
 * after an idle period is sent immediately; further output is delayed briefly and batched. The order of standard output
 * and standard error is preserved.
 */
final class CoalescingOutput implements AutoCloseable {

    /** The capacity of one packet. */
    private static final int MAX_BATCH_SIZE = 32 * 1024;

    /** Too short for users to notice. */
    private static final Duration BATCH_DELAY = Duration.ofMillis(10);

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final String name;
    private final long delay;
    private final BatchingStream out;
    private final BatchingStream err;
    private BatchingStream current;
    private long lastSentAt;
    private boolean sendScheduled;
    private boolean started;
    private volatile boolean closed;
    private Optional<IOException> failure = Optional.empty();

    /** @param name the name of the thread that sends delayed output */
    CoalescingOutput(String name, OutputStream out, OutputStream err) {
        this(name, out, err, BATCH_DELAY);
    }

    CoalescingOutput(String name, OutputStream out, OutputStream err, Duration delay) {
        this.name = name;
        this.delay = delay.toNanos();
        this.out = new BatchingStream(out);
        this.err = new BatchingStream(err);
        current = this.out;
        lastSentAt = System.nanoTime() - this.delay;
    }

    OutputStream out() {
        return out;
    }

    OutputStream err() {
        return err;
    }

    /** Sends pending output and ends the thread. Later flushes send immediately. */
    @Override
    public void close() throws IOException {
        closed = true;
        acquireLock();
        try {
            changed.signalAll();
            send();
        } finally {
            lock.unlock();
        }
    }

    private void send() throws IOException {
        sendScheduled = false;
        if (failure.isPresent()) {
            current.pending.reset();
            throw failure.get();
        }
        if (current.pending.size() > 0) {
            byte[] bytes = current.pending.toByteArray();
            current.pending.reset();
            current.target.write(bytes);
            current.target.flush();
            lastSentAt = System.nanoTime();
        }
    }

    private void sendSoon() throws IOException {
        if (closed || remainingDelay() <= 0) {
            send();
        } else if (!sendScheduled && current.pending.size() > 0) {
            sendScheduled = true;
            if (started) {
                changed.signalAll();
            } else {
                started = true;
                Thread sender = Threads.create(name, this::sendDelayedOutput);
                sender.setContextClassLoader(CoalescingOutput.class.getClassLoader());
                sender.start();
            }
        }
    }

    private long remainingDelay() {
        return lastSentAt + delay - System.nanoTime();
    }

    private void sendDelayedOutput() {
        lock.lock();
        try {
            while (!closed && failure.isEmpty()) {
                if (!sendScheduled) {
                    changed.await();
                } else if (remainingDelay() > 0) {
                    changed.await(remainingDelay(), TimeUnit.NANOSECONDS);
                } else {
                    send();
                }
            }
        } catch (IOException e) {
            // The next send throws this exception.
            failure = Optional.of(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Locks interruptibly. The sender may hold the lock while the client does not read, and a command must still be
     * able to end.
     */
    private void acquireLock() throws InterruptedIOException {
        if (!lock.tryLock()) {
            try {
                lock.lockInterruptibly();
            } catch (InterruptedException e) {
                throw new InterruptedIOException("interrupted while waiting for the client to read");
            }
        }
    }

    private final class BatchingStream extends OutputStream {

        private final OutputStream target;
        private final ByteArrayOutputStream pending = new ByteArrayOutputStream();

        BatchingStream(OutputStream target) {
            this.target = target;
        }

        @Override
        public void write(int b) throws IOException {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            acquireLock();
            try {
                if (current != this) {
                    send();
                    current = this;
                }
                pending.write(bytes, offset, length);
                if (pending.size() >= MAX_BATCH_SIZE) {
                    send();
                }
            } finally {
                lock.unlock();
            }
        }

        @Override
        public void flush() throws IOException {
            try {
                acquireLock();
                try {
                    sendSoon();
                } finally {
                    lock.unlock();
                }
            } catch (InterruptedIOException e) {
                // PrintStream restores the interrupt after a write, but not after a flush.
                Thread.currentThread().interrupt();
                throw e;
            }
        }

        @Override
        public void close() throws IOException {
            flush();
        }
    }
}
