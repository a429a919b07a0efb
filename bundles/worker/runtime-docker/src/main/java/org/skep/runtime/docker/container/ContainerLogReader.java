package org.skep.runtime.docker.container;

import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.command.LogContainerCmd;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Frame;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.skep.api.SkepException;
import org.skep.api.runtime.LogFollower;
import org.skep.api.runtime.LogOptions;
import org.skep.api.runtime.LogSink;
import org.skep.runtime.docker.client.EngineErrors;
import org.skep.runtime.docker.client.EngineGateway;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the log of a container. When following, it resumes at the same position after an engine outage. */
public final class ContainerLogReader implements LogFollower {

    private static final Logger LOG = LoggerFactory.getLogger(ContainerLogReader.class);
    private static final long MIN_RETRY_MILLIS = 250;
    private static final long MAX_RETRY_MILLIS = 5_000;

    private final EngineGateway engine;
    private final String containerId;
    private final LogOptions options;
    private final LogSink sink;
    private final BooleanSupplier taskEnded;
    private final Consumer<ContainerLogReader> onDone;
    private final AtomicBoolean done = new AtomicBoolean();

    /** The time at which to resume after an interruption. */
    private volatile Instant from;

    /** Whether the existing lines that the tail option selects have been delivered. */
    private volatile boolean tailDelivered;

    /**
     * The delay before reconnecting. It grows while the container has no output, because the container may never start.
     */
    private volatile long retryMillis = MIN_RETRY_MILLIS;

    private volatile LogConnection stream;

    public ContainerLogReader(
            EngineGateway engine,
            String containerId,
            LogOptions options,
            LogSink sink,
            BooleanSupplier taskEnded,
            Consumer<ContainerLogReader> onDone) {
        this.engine = engine;
        this.containerId = containerId;
        this.options = options;
        this.sink = sink;
        this.taskEnded = taskEnded;
        this.onDone = onDone;
        this.from = options.since();
    }

    public void open() {
        if (done.get()) {
            return;
        }
        if (!options.stdout() && !options.stderr()) {
            finish("");
            return;
        }
        // The engine cannot apply the tail option in two cases, so this reader first reads the existing lines into a
        // TailBuffer. With a tail of 0, the timestamp of the last existing line is needed to find where new lines start
        // by the engine's clock. With only stdout or only stderr, the engine would count the lines of both streams.
        boolean tailLocally = !tailDelivered && (options.tail() == 0 || options.tail() > 0 && !bothStreams());
        LogConnection next =
                new LogConnection(tailLocally ? new TailBuffer(clampToInt(options.tail()), from) : this::deliver);
        stream = next;
        try {
            command(tailLocally).exec(next);
        } catch (SkepException | UncheckedIOException e) {
            next.onError(e);
        }
    }

    private LogContainerCmd command(boolean tailLocally) {
        LogContainerCmd command = engine.client()
                .logContainerCmd(containerId)
                .withTimestamps(true)
                .withStdOut(options.stdout())
                .withStdErr(options.stderr())
                .withFollowStream(options.follow() && !tailLocally);
        if (from.getEpochSecond() > 0) {
            command.withSince((int) Math.min(Integer.MAX_VALUE, from.getEpochSecond()));
        }
        return tailDelivered || options.tail() < 0 || tailLocally && !bothStreams()
                ? command.withTailAll()
                : command.withTail(Math.max(1, clampToInt(options.tail())));
    }

    private boolean bothStreams() {
        return options.stdout() && options.stderr();
    }

    private static int clampToInt(long number) {
        return (int) Math.min(Integer.MAX_VALUE, number);
    }

    private void deliver(Line line) {
        tailDelivered = true;
        retryMillis = MIN_RETRY_MILLIS;
        from = advancePast(from, line);
        if (!done.get()) {
            sink.line(line.time(), line.stream(), line.data());
        }
    }

    /** Stops reading. The sink receives no further calls. */
    @Override
    public void close() {
        if (done.compareAndSet(false, true)) {
            onDone.accept(this);
        }
        LogConnection open = stream;
        if (open != null) {
            open.close();
        }
    }

    private void finish(String problem) {
        if (done.compareAndSet(false, true)) {
            onDone.accept(this);
            sink.end(problem);
        }
    }

    private void onStreamEnd(Throwable failure, Consumer<Line> lines) {
        if (failure == null && lines instanceof TailBuffer buffer) {
            buffer.lines.forEach(this::deliver);
            from = buffer.resumeTime;
            tailDelivered = true;
            if (options.follow()) {
                open();
                return;
            }
        }
        if (failure == null && !tailDelivered) {
            // The log was empty, so all later lines are new. Do not apply the tail again when reconnecting.
            tailDelivered = true;
        }
        // The engine rejects log requests while it removes a container.
        boolean containerGone = failure instanceof NotFoundException || failure instanceof ConflictException;
        boolean permanentFailure =
                failure != null && !(failure.getCause() instanceof IOException) && !(failure instanceof IOException);
        if (containerGone || failure == null && (!options.follow() || taskEnded.getAsBoolean())) {
            finish("");
        } else if (!options.follow() || permanentFailure) {
            finish(EngineErrors.toLine(failure));
        } else {
            LOG.debug("The log stream of container {} was interrupted", containerId, failure);
            CompletableFuture.delayedExecutor(retryMillis, TimeUnit.MILLISECONDS)
                    .execute(this::open);
            retryMillis = failure == null ? Math.min(MAX_RETRY_MILLIS, 2 * retryMillis) : MIN_RETRY_MILLIS;
        }
    }

    private static Instant advancePast(Instant from, Line line) {
        // Never move the position backwards, because lines of stdout and stderr may arrive out of order.
        Instant next = line.time().plusNanos(1);
        return next.isAfter(from) ? next : from;
    }

    private record Line(Instant time, LogSink.Stream stream, byte[] data) {}

    /** Keeps the last lines of one stream, because the engine's tail option counts both streams. */
    private static final class TailBuffer implements Consumer<Line> {

        private final int maxLines;
        private final Deque<Line> lines = new ArrayDeque<>();
        private Instant resumeTime;

        TailBuffer(int maxLines, Instant from) {
            this.maxLines = maxLines;
            this.resumeTime = from;
        }

        @Override
        public void accept(Line line) {
            resumeTime = advancePast(resumeTime, line);
            lines.addLast(line);
            if (lines.size() > maxLines) {
                lines.removeFirst();
            }
        }
    }

    /** One connection to the log stream. */
    private final class LogConnection implements ResultCallback<Frame> {

        private final Instant startTime = from;
        private final Consumer<Line> lines;
        private final LogLineAssembler out = assembler(LogSink.Stream.STDOUT);
        private final LogLineAssembler err = assembler(LogSink.Stream.STDERR);
        private volatile Closeable stream;
        private Throwable problem;

        LogConnection(Consumer<Line> lines) {
            this.lines = lines;
        }

        private LogLineAssembler assembler(LogSink.Stream kind) {
            return new LogLineAssembler((time, data) -> {
                // Drop lines before the start time, because the engine's since option has a resolution of only one
                // second.
                if (!time.isBefore(startTime)) {
                    lines.accept(new Line(time, kind, data));
                }
            });
        }

        @Override
        public void onStart(Closeable started) {
            stream = started;
            if (done.get()) {
                close();
            }
        }

        @Override
        public void onNext(Frame frame) {
            // With a terminal, the engine has only one stream.
            switch (frame.getStreamType()) {
                case STDERR -> err.add(frame.getPayload());
                default -> out.add(frame.getPayload());
            }
        }

        @Override
        public void onError(Throwable failure) {
            problem = failure;
            // onComplete also follows a read error, but not a failure to open the stream.
            if (stream == null) {
                onStreamEnd(failure, lines);
            }
        }

        @Override
        public void onComplete() {
            if (problem == null) {
                out.flush();
                err.flush();
            }
            onStreamEnd(problem, lines);
        }

        @Override
        public void close() {
            try {
                if (stream != null) {
                    stream.close();
                }
            } catch (IOException e) {
                LOG.debug("Cannot close the log stream of container {}", containerId, e);
            }
        }
    }
}
