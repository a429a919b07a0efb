package org.skep.http.server;

import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.skep.http.Connection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The buffered input of a connection, with an optional read deadline. */
final class ConnectionInput {

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionInput.class);
    private static final int BUFFER_SIZE = 16 * 1024;

    private final Connection connection;
    private final ScheduledExecutorService timer;
    private byte[] buffer = new byte[BUFFER_SIZE];

    /** The unread bytes of the buffer are from {@code start} (inclusive) to {@code end} (exclusive). */
    private int start;

    private int end;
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
        if (start < end) {
            return true;
        }
        if (ended) {
            return false;
        }
        ScheduledFuture<?> timeoutTask = hasDeadline
                ? timer.schedule(this::closeConnection, deadline - System.nanoTime(), TimeUnit.NANOSECONDS)
                : null;
        waitingSince = System.nanoTime();
        try {
            fill();
        } finally {
            waiting = false;
            if (timeoutTask != null) {
                timeoutTask.cancel(false);
            }
        }
        return !ended;
    }

    private void fill() throws IOException {
        Optional<ReadAhead> pending;
        synchronized (this) {
            waiting = true;
            pending = readAhead;
            readAhead = Optional.empty();
        }
        int count = pending.isPresent() ? pending.get().await() : connection.read(buffer, 0, BUFFER_SIZE);
        synchronized (this) {
            buffer = pending.map(ReadAhead::buffer).orElse(buffer);
            start = 0;
            end = Math.max(0, count);
            ended = count < 0;
        }
    }

    /**
     * Returns whether the client has ended its output. If no read is in progress, starts a read-ahead to find out. May
     * be called from any thread.
     */
    synchronized boolean hasEnded() {
        if (waiting || start < end || ended) {
            return ended;
        }
        if (readAhead.isEmpty()) {
            readAhead = Optional.of(ReadAhead.start(connection, new byte[BUFFER_SIZE]));
        }
        return readAhead.get().atEnd();
    }

    int read(byte[] target, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (!await()) {
            return -1;
        }
        int count = Math.min(length, end - start);
        System.arraycopy(buffer, start, target, offset, count);
        start += count;
        return count;
    }

    /**
     * Reads a line and strips its terminator.
     *
     * @throws BadRequestException if the line is too long or does not end with CRLF
     */
    String readLine(int maxLength) throws IOException {
        StringBuilder partial = new StringBuilder(0);
        while (await()) {
            int textStart = start;
            while (start < end && isText(buffer[start])) {
                start++;
            }
            if (partial.length() + start - textStart > maxLength) {
                throw new BadRequestException(
                        431, "the request headers are too long: the limit is " + RequestHead.MAX_SIZE / 1024 + " KiB");
            }
            String text = new String(buffer, textStart, start - textStart, StandardCharsets.ISO_8859_1);
            if (start < end) {
                endLine();
                return partial.isEmpty() ? text : partial.append(text).toString();
            }
            partial.append(text);
        }
        throw new EOFException("the connection ended within a line");
    }

    /** Returns whether the byte may appear within a line. Negative values are the bytes from 0x80 to 0xff. */
    private static boolean isText(byte b) {
        return b >= ' ' && b != 0x7f || b < 0 || b == '\t';
    }

    private void endLine() throws IOException {
        byte control = buffer[start++];
        if (control == '\n') {
            throw new BadRequestException("a line feed is not preceded by a carriage return: lines must end with CRLF");
        }
        if (control != '\r') {
            throw new BadRequestException("a line contains a control character");
        }
        if (!await() || buffer[start++] != '\n') {
            throw new BadRequestException("a carriage return is not followed by a line feed: lines must end with CRLF");
        }
    }

    /** Discards the remaining input. */
    void drain() throws IOException {
        while (await()) {
            start = end;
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
