package org.skep.logs;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.skep.api.SkepException;
import org.skep.protocol.LogMessage;
import org.skep.protocol.Times;

/**
 * Merges the log lines of many tasks by timestamp, between the broker and a reader that may be slow. The lines of one
 * task keep their order, regardless of timestamps.
 *
 * <p>When following, each line is delayed briefly so that older lines can arrive. Otherwise all lines are buffered
 * until the end. If the buffer is full, the oldest lines are released early and the publisher blocks. The buffer
 * is full sooner if the buffers of all readers together have reached their limit.
 */
final class LogMerger {

    private static final long MAX_BUFFERED_BYTES = 16 << 20;
    /** A reader may always buffer this much, so that stalled readers cannot block it. */
    private static final long MIN_BUFFERED_BYTES = 128 << 10;
    /** The lines of a batch no longer count toward the buffer limits, so a batch must be small. */
    private static final long MAX_BATCH_BYTES = 128 << 10;
    /** The estimated memory of a line with its timestamp and IDs, excluding its text. */
    private static final long LINE_OVERHEAD_BYTES = 500;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    /** The buffered lines of each task that has any. */
    private final Map<String, Deque<BufferedLine>> linesByTask = new HashMap<>();

    /** The first buffered line of each task. */
    private final Queue<BufferedLine> firstLines =
            new PriorityQueue<>(Comparator.comparing(BufferedLine::time).thenComparingLong(BufferedLine::number));

    private final AtomicLong freeBytes;
    private final boolean following;
    private final long window;
    private final long deadline;
    private long latestArrival = System.nanoTime();
    private long number;
    private long bufferedBytes;

    /**
     * Set when the buffer is full. Publishers then block until the reader has drained half of the buffer, because
     * switching threads for each line would be slow.
     */
    private boolean full;

    private long resumeAtBytes;

    /** Warnings that arrived before the end and have not been read. */
    private final Queue<String> pendingWarnings = new ArrayDeque<>();

    /** The warnings that the stream ended with; null until the stream has ended. */
    private List<String> endWarnings;

    private SkepException failure;
    private boolean closed;

    private record BufferedLine(LogMessage line, Instant time, long number, long arrived) {
        long size() {
            return line.getData().size() + LINE_OVERHEAD_BYTES;
        }
    }

    /**
     * @param freeBytes the room that is left for the buffers of all readers, which share this counter
     * @param window how long a line is delayed when following
     */
    LogMerger(AtomicLong freeBytes, boolean following, Duration window) {
        this(freeBytes, following, window, Duration.ofNanos(Long.MAX_VALUE));
    }

    /** @param limit after this time, the stream ends as soon as no line arrives for one window */
    LogMerger(AtomicLong freeBytes, boolean following, Duration window, Duration limit) {
        this.freeBytes = freeBytes;
        this.following = following;
        this.window = window.toNanos();
        this.deadline = System.nanoTime() + limit.toNanos();
    }

    /** Adds a line, or drops it if the reader is closed. */
    void put(LogMessage line) {
        lock.lock();
        try {
            while (full && !closed) {
                changed.awaitUninterruptibly();
            }
            if (closed) {
                return;
            }
            latestArrival = System.nanoTime();
            BufferedLine next = new BufferedLine(line, Times.instant(line.getTimestamp()), number++, latestArrival);
            Deque<BufferedLine> taskLines =
                    linesByTask.computeIfAbsent(line.getContext().getTaskId(), _ -> new ArrayDeque<>());
            if (taskLines.isEmpty()) {
                firstLines.add(next);
            }
            taskLines.add(next);
            bufferedBytes += next.size();
            long limit = freeBytes.addAndGet(-next.size()) > 0 ? MAX_BUFFERED_BYTES : MIN_BUFFERED_BYTES;
            full = bufferedBytes >= limit;
            resumeAtBytes = bufferedBytes / 2;
            if (full || firstLines.peek() == next) {
                changed.signalAll();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Sends a warning to the reader immediately, unless the same warning is still unread. Never blocks. */
    void warn(String warning) {
        lock.lock();
        try {
            if (!pendingWarnings.contains(warning)) {
                pendingWarnings.add(warning);
            }
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Ends the stream. Only the first call to this method or to {@link #fail} has an effect. */
    void end(List<String> withWarnings) {
        end(List.copyOf(withWarnings), null);
    }

    /** Ends the stream with an error, which the reader gets after the buffered lines. */
    void fail(SkepException cause) {
        end(List.of(), cause);
    }

    private void end(List<String> withWarnings, SkepException cause) {
        lock.lock();
        try {
            if (endWarnings == null) {
                endWarnings = withWarnings;
                failure = cause;
                changed.signalAll();
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Returns the next line, or null at the end.
     *
     * @param warningSink receives the warnings from {@link #warn} while the reader waits
     * @throws SkepException after the last line, if the stream failed
     */
    LogMessage take(Consumer<String> warningSink) throws InterruptedException {
        while (true) {
            String warning;
            lock.lockInterruptibly();
            try {
                awaitLineOrWarning();
                warning = pendingWarnings.poll();
                if (warning == null) {
                    return next();
                }
            } finally {
                lock.unlock();
            }
            warningSink.accept(warning);
        }
    }

    /** Like {@link #take}, but adds the following lines that are due. Returns an empty list at the end. */
    List<LogMessage> takeBatch(Consumer<String> warningSink) throws InterruptedException {
        LogMessage first = take(warningSink);
        if (first == null) {
            return List.of();
        }
        List<LogMessage> batch = new ArrayList<>(List.of(first));
        lock.lock();
        try {
            long limit = bufferedBytes - MAX_BATCH_BYTES;
            while (bufferedBytes > limit && !firstLines.isEmpty() && nanosLeft() <= 0) {
                batch.add(next());
            }
        } finally {
            lock.unlock();
        }
        return batch;
    }

    private void awaitLineOrWarning() throws InterruptedException {
        long remaining = nanosLeft();
        while (remaining > 0 && pendingWarnings.isEmpty()) {
            changed.awaitNanos(remaining);
            remaining = nanosLeft();
        }
    }

    private LogMessage next() {
        BufferedLine next = firstLines.poll();
        if (next == null) {
            if (failure != null) {
                throw failure;
            }
            return null;
        }
        String task = next.line().getContext().getTaskId();
        Deque<BufferedLine> taskLines = linesByTask.get(task);
        taskLines.remove();
        if (taskLines.isEmpty()) {
            linesByTask.remove(task);
        } else {
            firstLines.add(taskLines.element());
        }
        bufferedBytes -= next.size();
        freeBytes.addAndGet(next.size());
        if (full && bufferedBytes <= resumeAtBytes) {
            full = false;
            changed.signalAll();
        }
        return next.line();
    }

    /** Returns how long the reader must wait before it checks again. */
    private long nanosLeft() {
        BufferedLine first = firstLines.peek();
        long now = System.nanoTime();
        long untilEnd = Math.max(deadline - now, latestArrival + window - now);
        if (untilEnd <= 0 && endWarnings == null) {
            endWarnings = List.of();
        }
        if (endWarnings != null || full) {
            return 0;
        }
        long maxWait = first != null && following ? first.arrived() + window - now : TimeUnit.MINUTES.toNanos(1);
        return Math.min(maxWait, untilEnd);
    }

    /** Returns the warnings passed to {@link #end}. Valid only after {@link #take} has returned null. */
    List<String> endWarnings() {
        lock.lock();
        try {
            return endWarnings;
        } finally {
            lock.unlock();
        }
    }

    /** Closes the reader and unblocks the publishers. */
    void close() {
        lock.lock();
        try {
            closed = true;
            firstLines.clear();
            linesByTask.clear();
            freeBytes.addAndGet(bufferedBytes);
            bufferedBytes = 0;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
