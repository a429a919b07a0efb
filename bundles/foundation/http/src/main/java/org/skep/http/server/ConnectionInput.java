package org.skep.http.server;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.skep.http.Connection;
import org.skep.http.io.BlockInputStream;
import org.skep.http.io.StrictInputBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The input of a connection, with an optional read deadline. All reads pass through the {@link #buffer}. */
final class ConnectionInput {

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionInput.class);
    private static final int BUFFER_SIZE = 16 * 1024;

    private final Connection connection;
    private final ScheduledExecutorService timer;
    private final StrictInputBuffer buffer = new StrictInputBuffer(BUFFER_SIZE);
    private final InputStream source = new Source();
    private boolean ended;
    private boolean hasDeadline;
    private long deadline;
    private Optional<ReadAhead> readAhead = Optional.empty();
    private volatile boolean waiting;
    private volatile long waitingSince;

    ConnectionInput(Connection connection, ScheduledExecutorService timer) {
        this.connection = connection;
        this.timer = timer;
    }

    /**
     * Sets a deadline until {@link #clearDeadline} is called. A read that blocks past the deadline closes the connection.
     */
    void setDeadline(Duration timeout) {
        hasDeadline = true;
        deadline = System.nanoTime() + timeout.toNanos();
    }

    void clearDeadline() {
        hasDeadline = false;
    }

    /** Returns how long the current read has been blocked, or zero if no read is blocked. */
    Duration waitTime() {
        long since = waitingSince;
        return waiting ? Duration.ofNanos(System.nanoTime() - since) : Duration.ZERO;
    }

    /**
     * Blocks until data is available.
     *
     * @return false at the end of the input
     */
    boolean await() throws IOException {
        return buffer.hasBufferedData() || buffer.fillBuffer(source) >= 0;
    }

    StrictInputBuffer buffer() {
        return buffer;
    }

    /** Returns the stream that fills the {@link #buffer}. */
    InputStream source() {
        return source;
    }

    int read(byte[] target, int offset, int length) throws IOException {
        return length == 0 ? 0 : buffer.read(target, offset, length, source);
    }

    /**
     * Returns whether the client has ended its output. If no read is in progress, starts a read-ahead to find out. May
     * be called from any thread.
     */
    synchronized boolean hasEnded() {
        if (waiting || buffer.hasBufferedData() || ended) {
            return ended;
        }
        if (readAhead.isEmpty()) {
            readAhead = Optional.of(ReadAhead.start(connection));
        }
        return readAhead.get().atEnd();
    }

    /** Discards the remaining input. */
    void drain() throws IOException {
        while (await()) {
            buffer.clear();
        }
    }

    private int receive(byte[] target, int offset, int length) throws IOException {
        Optional<ReadAhead> pending;
        synchronized (this) {
            if (ended) {
                return -1;
            }
            waitingSince = System.nanoTime();
            waiting = true;
            pending = readAhead;
            readAhead = Optional.empty();
        }
        int count = pending.isPresent() ? pending.get().take(target, offset) : connection.read(target, offset, length);
        synchronized (this) {
            ended = count < 0;
        }
        return count;
    }

    private final class Source extends BlockInputStream {
        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            ScheduledFuture<?> timeoutTask = hasDeadline
                    ? timer.schedule(
                            ConnectionInput.this::closeConnection, deadline - System.nanoTime(), TimeUnit.NANOSECONDS)
                    : null;
            try {
                return receive(target, offset, length);
            } finally {
                waiting = false;
                if (timeoutTask != null) {
                    timeoutTask.cancel(false);
                }
            }
        }
    }

    private void closeConnection() {
        try {
            connection.close();
        } catch (IOException e) {
            LOG.debug("Cannot close a connection that timed out", e);
        }
    }
}
