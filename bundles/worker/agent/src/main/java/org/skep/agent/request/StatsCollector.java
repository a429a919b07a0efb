package org.skep.agent.request;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.skep.agent.support.InterruptibleWork;
import org.skep.agent.task.TaskManager;
import org.skep.api.runtime.TaskUsage;
import org.skep.protocol.Times;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ToNode;
import org.skep.protocol.reach.Usage;
import org.skep.protocol.reach.UsageList;
import org.skep.protocol.session.MessageSink;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects resource usage statistics of tasks for one request. Clients poll with short timeouts, so pending queries are
 * cancelled when the client disconnects. Otherwise each request to a hung engine would leak threads.
 */
final class StatsCollector implements MessageSink<ToNode> {

    private static final Logger LOG = LoggerFactory.getLogger(StatsCollector.class);

    private final List<InterruptibleWork<Optional<Usage>>> queries = new ArrayList<>();
    private final List<CompletableFuture<Optional<Usage>>> results = new ArrayList<>();

    StatsCollector(List<TaskManager> tasks) {
        for (TaskManager task : tasks) {
            CompletableFuture<Optional<Usage>> usage = new CompletableFuture<>();
            results.add(usage);
            queries.add(new InterruptibleWork<>(() -> collect(task), Optional.empty(), usage::complete));
        }
    }

    void start(Executor blockingExecutor, MessageSink<FromNode> responseStream) {
        queries.forEach(blockingExecutor::execute);
        CompletableFuture.allOf(results.toArray(CompletableFuture[]::new)).thenRun(() -> {
            UsageList.Builder list = UsageList.newBuilder();
            results.forEach(usage -> usage.join().ifPresent(list::addTasks));
            responseStream
                    .take(FromNode.newBuilder().setUsage(list).build())
                    .whenComplete((done, failure) -> responseStream.end());
        });
    }

    private static Optional<Usage> collect(TaskManager task) {
        String id = task.task().getId();
        try {
            return task.controllerHandle().usage().map(stats -> usage(id, stats));
        } catch (RuntimeException | LinkageError e) {
            LOG.debug("cannot read the resource usage of task {}", id, e);
            return Optional.empty();
        }
    }

    private static Usage usage(String taskId, TaskUsage stats) {
        return Usage.newBuilder()
                .setTaskId(taskId)
                .setTime(Times.timestamp(stats.time()))
                .setCpuNanos(stats.cpuNanos())
                .setMemoryBytes(stats.memoryBytes())
                .setMemoryLimitBytes(stats.memoryLimitBytes())
                .setReceivedBytes(stats.receivedBytes())
                .setSentBytes(stats.sentBytes())
                .setReadBytes(stats.readBytes())
                .setWrittenBytes(stats.writtenBytes())
                .setProcesses(stats.processes())
                .build();
    }

    /** Ignores the message, because a statistics request consists of only its first message. */
    @Override
    public CompletionStage<Void> take(ToNode message) {
        return CompletableFuture.completedStage(null);
    }

    @Override
    public void end() {
        queries.forEach(InterruptibleWork::cancel);
    }

    @Override
    public void fail(RuntimeException cause) {
        end();
    }
}
