package org.skep.logs;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.skep.protocol.LogContext;
import org.skep.protocol.LogMessage;
import org.skep.protocol.LogSelector;
import org.skep.protocol.LogSubscriptionOptions;
import org.skep.protocol.Times;
import org.skep.protocol.session.LogBroker;

/** A log broker that publishes the test's lines once a reader has subscribed. */
final class FakeLogBroker implements LogBroker {

    private final CountDownLatch subscribed = new CountDownLatch(1);
    final CountDownLatch closed = new CountDownLatch(1);
    private Consumer<LogMessage> lines;
    private Consumer<List<String>> end;

    @Override
    public Subscription subscribe(
            LogSelector selector,
            LogSubscriptionOptions options,
            Consumer<LogMessage> toLines,
            Consumer<String> toWarnings,
            Consumer<List<String>> toEnd) {
        lines = toLines;
        end = toEnd;
        subscribed.countDown();
        return closed::countDown;
    }

    void publish(long second, String text) throws InterruptedException {
        awaitReader();
        lines.accept(LogMessage.newBuilder()
                .setContext(LogContext.newBuilder().setTaskId("t"))
                .setTimestamp(Times.timestamp(Instant.ofEpochSecond(second)))
                .setData(ByteString.copyFromUtf8(text))
                .build());
    }

    void end(List<String> warnings) throws InterruptedException {
        awaitReader();
        end.accept(warnings);
    }

    void awaitReader() throws InterruptedException {
        if (!subscribed.await(60, TimeUnit.SECONDS)) {
            throw new AssertionError("no reader subscribed");
        }
    }
}
