package org.skep.agent.log;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import org.skep.api.file.IoReasons;
import org.skep.api.runtime.LogFollower;
import org.skep.api.runtime.LogOptions;
import org.skep.api.runtime.LogSink;
import org.skep.protocol.LogMessage;
import org.skep.protocol.LogNotes;
import org.skep.protocol.LogStream;
import org.skep.protocol.RemovedLogs;
import org.skep.protocol.Task;
import org.skep.protocol.Times;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the end of a task's log from the runtime to the {@link LogArchive}. The removal of the task waits for the
 * copy, so the copy has a timeout and never fails. Thread-safe.
 */
public final class LogArchiver {

    static final String LABEL = RemovedLogs.ARCHIVE_LABEL;

    static final int MAX_LINES = 10_000;
    static final int MAX_BYTES = 1 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(LogArchiver.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** Limits the memory for buffers when many tasks are removed at once. */
    private static final int MAX_CONCURRENT_COPIES = 16;

    private final LogArchive archive;
    private final Duration timeout;
    private final Semaphore permits = new Semaphore(MAX_CONCURRENT_COPIES, /* fair= */ true);
    private final AtomicReference<String> lastFailure = new AtomicReference<>("");

    public LogArchiver(LogArchive archive) {
        this(archive, TIMEOUT);
    }

    LogArchiver(LogArchive archive, Duration timeout) {
        this.archive = archive;
        this.timeout = timeout;
    }

    /**
     * Archives the log of a task that has ended. An empty log is not archived.
     *
     * @param source opens the task's log
     * @return whether the log was archived
     */
    public boolean archive(Task task, BiFunction<LogOptions, LogSink, LogFollower> source) throws InterruptedException {
        if (task.getSpec().getContainer().getLabelsOrDefault(LABEL, "").equals("false")) {
            return false;
        }
        long deadline = System.nanoTime() + timeout.toNanos();
        if (!permits.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
            warn(task, "too many tasks are being removed at once");
            return false;
        }
        try {
            List<LogMessage> lines = readEnd(task, source, deadline);
            if (lines.isEmpty()) {
                return false;
            }
            archive.add(TaskLogMatcher.describe(task), lines);
            lastFailure.set("");
            return true;
        } catch (IOException e) {
            warn(task, IoReasons.of(e));
            return false;
        } catch (RuntimeException | LinkageError e) {
            warn(task, e.toString());
            return false;
        } finally {
            permits.release();
        }
    }

    private List<LogMessage> readEnd(Task task, BiFunction<LogOptions, LogSink, LogFollower> source, long deadline)
            throws InterruptedException {
        TailBuffer buffer = new TailBuffer();
        LogFollower follower = source.apply(new LogOptions(false, MAX_LINES, Instant.MIN, true, true), buffer);
        try {
            if (!buffer.ended.await(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                String problem = "the runtime did not send the log within " + timeout.toSeconds() + " s";
                warn(task, problem);
                buffer.end(problem);
            }
        } finally {
            follower.close();
        }
        return buffer.toList();
    }

    /** Logs a repeated cause only once, because the cause usually affects all tasks that are being removed. */
    private void warn(Task task, String cause) {
        if (!cause.equals(lastFailure.getAndSet(cause))) {
            LOG.warn("cannot archive the log of task {}: {}", task.getId(), cause);
        }
    }

    /** Keeps the last lines that fit in the limits. */
    private static final class TailBuffer implements LogSink {

        private final CountDownLatch ended = new CountDownLatch(1);
        private final Deque<LogMessage> lines = new ArrayDeque<>();
        private long bytes;
        private String endProblem = "";

        @Override
        public synchronized void line(Instant time, Stream stream, byte[] data) {
            lines.addLast(LogMessage.newBuilder()
                    .setTimestamp(Times.timestamp(time))
                    .setStream(stream == Stream.STDOUT ? LogStream.LOG_STREAM_STDOUT : LogStream.LOG_STREAM_STDERR)
                    .setData(ByteString.copyFrom(data))
                    .build());
            bytes += data.length;
            while (bytes > MAX_BYTES || lines.size() > MAX_LINES) {
                bytes -= lines.removeFirst().getData().size();
            }
        }

        @Override
        public synchronized void end(String problem) {
            if (ended.getCount() > 0) {
                endProblem = problem;
                ended.countDown();
            }
        }

        /** Returns the lines, followed by a note if the log is incomplete. */
        synchronized List<LogMessage> toList() {
            List<LogMessage> all = new ArrayList<>(lines);
            if (!lines.isEmpty() && !endProblem.isEmpty()) {
                all.add(LogNotes.note()
                        .setTimestamp(lines.getLast().getTimestamp())
                        .setData(ByteString.copyFromUtf8("this log ends early: " + endProblem + "\n"))
                        .build());
            }
            return all;
        }
    }
}
