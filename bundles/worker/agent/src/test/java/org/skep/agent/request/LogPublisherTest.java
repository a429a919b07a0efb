package org.skep.agent.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Eventually.eventually;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.skep.protocol.LogMessage;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.PublishLogsMessage;
import org.skep.protocol.UpdateTaskStatusRequest.TaskStatusUpdate;
import org.skep.protocol.file.FilePiece;
import org.skep.protocol.file.FileRequest;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ToNode;
import org.skep.protocol.session.MessageSink;
import org.skep.protocol.session.WorkerSession;

class LogPublisherTest {

    private final List<PublishLogsMessage> sent = new CopyOnWriteArrayList<>();
    private final List<CompletableFuture<Void>> accepted = new CopyOnWriteArrayList<>();
    private final LogPublisher lines = new LogPublisher("s", new Reader(), Runnable::run);

    @Test
    void sendsFirstLineImmediatelyAndBatchesTheRest() throws Exception {
        lines.add(line("a"));
        lines.add(line("b"));
        lines.add(line("c"));
        assertThat(sent).hasSize(1);
        accepted.get(0).complete(null);
        assertThat(sent).hasSize(2);
        assertThat(sent.get(1).getMessagesCount()).isEqualTo(2);
        assertThat(sent).noneMatch(PublishLogsMessage::getClose);
    }

    @Test
    void collectsLinesUntilTheExecutorRuns() throws Exception {
        List<Runnable> scheduled = new ArrayList<>();
        LogPublisher publisher = new LogPublisher("s", new Reader(), scheduled::add);
        publisher.add(line("a"));
        publisher.add(line("b"));
        assertThat(sent).isEmpty();

        assertThat(scheduled).hasSize(1).first().satisfies(Runnable::run);

        assertThat(sent).extracting(PublishLogsMessage::getMessagesCount).containsExactly(2);
    }

    @Test
    void sendsAHalfFullBufferWithoutTheExecutor() throws Exception {
        LogPublisher publisher = new LogPublisher("s", new Reader(), _ -> {});

        publisher.add(line("x".repeat(64 << 10)));

        assertThat(sent).hasSize(1);
    }

    @Test
    void closesStreamAfterAllLines() throws Exception {
        lines.add(line("a"));
        lines.add(line("b"));
        lines.end();
        assertThat(sent).hasSize(1);
        accepted.get(0).complete(null);
        assertThat(sent.get(1).getMessagesCount()).isEqualTo(1);
        assertThat(sent.get(1).getClose()).isTrue();
        accepted.get(1).complete(null);
        lines.add(line("late"));
        assertThat(sent).hasSize(2);
    }

    @Test
    void blocksProducerWhenBufferIsFull() throws Exception {
        AtomicInteger added = new AtomicInteger();
        Thread driver = new Thread(() -> {
            try {
                for (int i = 0; i < 1_000; i++) {
                    lines.add(line("x".repeat(1_024)));
                    added.incrementAndGet();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        driver.start();
        eventually("the driver waits", () -> driver.getState() == Thread.State.WAITING);
        assertThat(added.get()).isBetween(100, 200);
        eventually("all lines are read", () -> {
            accepted.forEach(message -> message.complete(null));
            return !driver.isAlive();
        });
        assertThat(added.get()).isEqualTo(1_000);
    }

    @Test
    void unblocksProducerWhenReaderDisconnects() throws Exception {
        Thread driver = new Thread(() -> {
            try {
                while (sent.size() < 2) {
                    lines.add(line("x".repeat(1_024)));
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        driver.start();
        eventually("the driver waits", () -> driver.getState() == Thread.State.WAITING);
        accepted.get(0).completeExceptionally(new IllegalStateException("gone"));
        sent.add(PublishLogsMessage.getDefaultInstance());
        driver.join(60_000);
        assertThat(driver.isAlive()).isFalse();
    }

    private static LogMessage line(String text) {
        return LogMessage.newBuilder().setData(ByteString.copyFromUtf8(text)).build();
    }

    private final class Reader implements WorkerSession {
        @Override
        public void describe(NodeDescription description) {}

        @Override
        public CompletionStage<Void> updateTaskStatus(List<TaskStatusUpdate> updates) {
            return CompletableFuture.completedStage(null);
        }

        @Override
        public CompletionStage<Void> publishLogs(PublishLogsMessage message) {
            CompletableFuture<Void> future = new CompletableFuture<>();
            accepted.add(future);
            sent.add(message);
            return future;
        }

        @Override
        public MessageSink<FromNode> converse(String requestId, MessageSink<ToNode> more) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<FilePiece> read(FileRequest request) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void sayGoodbye(boolean forGood) {}

        @Override
        public void close() {}
    }
}
