package org.skep.agent.request;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import org.skep.agent.log.ArchivedLogReader;
import org.skep.agent.log.LogArchive;
import org.skep.agent.log.TaskLogMatcher;
import org.skep.agent.task.TaskManager;
import org.skep.api.runtime.LogFollower;
import org.skep.api.runtime.LogOptions;
import org.skep.api.runtime.LogSink;
import org.skep.protocol.LogContext;
import org.skep.protocol.LogMessage;
import org.skep.protocol.LogNotes;
import org.skep.protocol.LogSelector;
import org.skep.protocol.LogStream;
import org.skep.protocol.LogSubscriptionOptions;
import org.skep.protocol.RemovedLogs;
import org.skep.protocol.SubscriptionMessage;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.Times;
import org.skep.protocol.session.WorkerSession;
import org.skep.protocol.worker.TaskLogInfo;
import org.skep.store.loop.Loop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves log subscriptions for this node's tasks. A {@code --follow} subscription includes tasks as they start, and
 * lasts until it is closed. Any other subscription ends after the last line. Methods must be called on the agent's
 * event loop, unless documented otherwise.
 */
public final class LogSubscriptions {

    private static final Logger LOG = LoggerFactory.getLogger(LogSubscriptions.class);

    private final Loop loop;
    private final ExecutorService blockingExecutor;
    private final String nodeId;
    private final ArchivedLogReader archivedLogs;
    private final Map<String, Subscription> subscriptions = new HashMap<>();

    public LogSubscriptions(Loop loop, ExecutorService blockingExecutor, String nodeId, LogArchive archive) {
        this.loop = loop;
        this.blockingExecutor = blockingExecutor;
        this.nodeId = nodeId;
        this.archivedLogs = new ArchivedLogReader(archive, nodeId);
    }

    public void subscribe(SubscriptionMessage message, WorkerSession session, Collection<TaskManager> tasks) {
        if (message.getClose()) {
            Subscription closed = subscriptions.remove(message.getId());
            if (closed != null) {
                closed.close();
            }
            return;
        }
        if (subscriptions.containsKey(message.getId())) {
            return;
        }
        Subscription subscription = new Subscription(message, session);
        subscriptions.put(message.getId(), subscription);
        tasks.forEach(subscription::offer);
        if (message.getOptions().getIncludeArchive()) {
            subscription.readArchive();
        }
        subscription.endIfDone();
    }

    /**
     * Adds the task to each {@code --follow} subscription that selects the task, provided that the task has progressed
     * far enough to have a log.
     */
    public void offer(TaskManager task) {
        subscriptions.values().stream()
                .filter(subscription -> subscription.options.getFollow())
                .forEach(subscription -> subscription.offer(task));
    }

    /**
     * Closes the task's log streams after its runtime driver is removed. When {@link #offer} is next called for the
     * task, each {@code --follow} subscription resumes after its last sent line.
     */
    public void onRuntimeRemoved(String taskId) {
        subscriptions.values().stream()
                .filter(subscription -> subscription.options.getFollow())
                .forEach(subscription -> subscription.forget(taskId));
        endLogs(taskId, "the runtime driver of its node was replaced");
    }

    public void onTaskRemoved(String taskId) {
        endLogs(taskId, "the task was removed");
    }

    /**
     * Ends the task's log for subscriptions without {@code --follow}. These subscriptions would otherwise wait forever,
     * because a driver is not required to end the log stream when it releases a task.
     */
    private void endLogs(String taskId, String reason) {
        subscriptions.values().stream()
                .filter(subscription -> !subscription.options.getFollow())
                .map(subscription -> subscription.openSinks.get(taskId))
                .filter(Objects::nonNull)
                // Run off the event loop, because the reader may be slow.
                .forEach(sink -> blockingExecutor.execute(() -> sink.end(reason)));
    }

    /** Closes all subscriptions when the session ends. */
    public void closeAll() {
        subscriptions.values().forEach(Subscription::close);
        subscriptions.clear();
    }

    private final class Subscription {
        private final String id;
        private final LogSelector selector;
        private final LogSubscriptionOptions options;
        private final LogPublisher publisher;
        private final Set<String> includedTaskIds = new HashSet<>();
        /** The open sinks, by task ID. */
        private final Map<String, Sink> openSinks = new HashMap<>();
        /** The time of the last line sent, by task ID. */
        private final Map<String, Instant> lastLineTimes = new ConcurrentHashMap<>();

        private boolean readingArchive;
        private volatile boolean closed;

        Subscription(SubscriptionMessage message, WorkerSession session) {
            this.id = message.getId();
            this.selector = message.getSelector();
            this.options = message.getOptions();
            this.publisher = new LogPublisher(message.getId(), session, loop::executeSoon);
        }

        void offer(TaskManager taskManager) {
            Task task = taskManager.task();
            if (closed
                    || !selects(task)
                    || !taskManager.hasLog(options.getFollow())
                    || (options.getIncludeArchive() && taskManager.isLogArchived())
                    || !includedTaskIds.add(task.getId())) {
                return;
            }
            Sink sink = new Sink(task);
            openSinks.put(task.getId(), sink);
            // Run off the event loop, because the driver may call its engine.
            blockingExecutor.execute(() -> {
                try {
                    LogFollower follower = taskManager.controllerHandle().logs(logOptions(task.getId()), sink);
                    loop.execute(() -> attachFollower(sink, follower));
                } catch (RuntimeException | LinkageError e) {
                    sink.end(Objects.requireNonNullElse(e.getMessage(), e.toString()));
                }
            });
        }

        /** Sends the archived logs, except those of the tasks whose logs are being read from the runtime. */
        void readArchive() {
            readingArchive = true;
            Set<String> runtimeTaskIds = Set.copyOf(includedTaskIds);
            blockingExecutor.execute(() -> {
                try {
                    sendArchivedLogs(runtimeTaskIds);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                } finally {
                    loop.execute(() -> {
                        readingArchive = false;
                        endIfDone();
                    });
                }
            });
        }

        /** Runs off the event loop. */
        private void sendArchivedLogs(Set<String> runtimeTaskIds) throws InterruptedException {
            List<TaskLogInfo> found = archivedLogs.find(selector, runtimeTaskIds);
            boolean matched = !found.isEmpty() || !runtimeTaskIds.isEmpty();
            if (matched && RemovedLogs.areSelectedBy(selector)) {
                publisher.add(RemovedLogs.matchMarker(nodeId));
            }
            archivedLogs.send(found, options, line -> {
                publisher.add(line);
                return !closed;
            });
        }

        private void attachFollower(Sink sink, LogFollower follower) {
            if (openSinks.get(sink.taskId) == sink) {
                sink.follower = follower;
            } else {
                follower.close();
            }
        }

        void forget(String taskId) {
            includedTaskIds.remove(taskId);
            Sink sink = openSinks.remove(taskId);
            if (sink != null) {
                sink.close();
            }
        }

        private boolean selects(Task task) {
            return selector.getTaskIdsList().contains(task.getId())
                    || selector.getServiceIdsList().contains(task.getServiceId())
                    || selector.getNodeIdsList().contains(nodeId)
                    // The tasks of a removed service may still be stopping.
                    || (RemovedLogs.areSelectedBy(selector)
                            && TaskLogMatcher.matches(selector, TaskLogMatcher.describe(task)));
        }

        private LogOptions logOptions(String taskId) {
            Instant lastLineTime = lastLineTimes.get(taskId);
            List<LogStream> streams = options.getStreamsList();
            boolean allStreams = streams.isEmpty();
            return new LogOptions(
                    options.getFollow(),
                    // SwarmKit encodes the tail as 0 for all lines, -1 for none, and -(n+1) for the last n. A positive
                    // value would skip lines from the start, which no runtime supports, so it selects all lines.
                    lastLineTime == null && options.getTail() < 0 ? -(options.getTail() + 1) : -1,
                    lastLineTime == null ? since() : lastLineTime.plusNanos(1),
                    allStreams || streams.contains(LogStream.LOG_STREAM_STDOUT),
                    allStreams || streams.contains(LogStream.LOG_STREAM_STDERR));
        }

        private Instant since() {
            return options.hasSince() ? Times.instant(options.getSince()) : Instant.MIN;
        }

        private void onSinkEnded(Sink sink) {
            if (openSinks.remove(sink.taskId, sink)) {
                sink.close();
            }
            endIfDone();
        }

        void endIfDone() {
            if (!closed && !readingArchive && openSinks.isEmpty() && !options.getFollow()) {
                subscriptions.remove(id);
                publisher.end();
                closeSinks();
            }
        }

        void close() {
            publisher.abort();
            closeSinks();
        }

        private void closeSinks() {
            closed = true;
            openSinks.values().forEach(Sink::close);
            openSinks.clear();
        }

        /** Receives lines from the driver, and blocks the driver while the reader is slow. */
        private final class Sink implements LogSink {
            private final String taskId;
            private final LogContext context;
            private LogFollower follower = () -> {};
            private final AtomicBoolean ended = new AtomicBoolean();
            private volatile boolean stopped;

            Sink(Task task) {
                taskId = task.getId();
                context = LogContext.newBuilder()
                        .setServiceId(task.getServiceId())
                        .setNodeId(nodeId)
                        .setTaskId(task.getId())
                        .setTaskName(RemovedLogs.areSelectedBy(selector) ? TaskNames.of(task) : "")
                        .build();
            }

            @Override
            public void line(Instant time, Stream stream, byte[] data) {
                if (stopped) {
                    return;
                }
                LogStream logStream =
                        stream == Stream.STDOUT ? LogStream.LOG_STREAM_STDOUT : LogStream.LOG_STREAM_STDERR;
                if (send(LogMessage.newBuilder().setStream(logStream), time, ByteString.copyFrom(data))) {
                    lastLineTimes.put(taskId, time);
                }
            }

            private boolean send(LogMessage.Builder line, Instant time, ByteString data) {
                try {
                    publisher.add(line.setContext(context)
                            .setTimestamp(Times.timestamp(time))
                            .setData(data)
                            .build());
                    return true;
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    return false;
                }
            }

            @Override
            public void end(String problem) {
                if (!ended.compareAndSet(false, true)) {
                    return;
                }
                if (!problem.isEmpty()) {
                    LOG.warn("the log of task {} is incomplete: {}", taskId, problem);
                    String prefix =
                            lastLineTimes.containsKey(taskId) ? "this log ends early: " : "this log cannot be read: ";
                    // Report the problem to the reader as a last line, which is marked as a note from Skep.
                    send(LogNotes.note(), Instant.now(), ByteString.copyFromUtf8(prefix + problem + "\n"));
                }
                loop.execute(() -> onSinkEnded(this));
            }

            void close() {
                stopped = true;
                follower.close();
            }
        }
    }
}
