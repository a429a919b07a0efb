package org.skep.logs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.skep.control.server.ManagerFixture.assertRefused;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.skep.api.SkepException;
import org.skep.protocol.LogContext;
import org.skep.protocol.LogMessage;
import org.skep.protocol.Times;

class LogMergerTest {

    private static final long MAX_TOTAL_BYTES = 64 << 20;

    private final AtomicLong freeBytes = new AtomicLong(MAX_TOTAL_BYTES);

    private static LogMessage line(String task, long second, String text) {
        return LogMessage.newBuilder()
                .setContext(LogContext.newBuilder().setTaskId(task))
                .setTimestamp(Times.timestamp(Instant.ofEpochSecond(second)))
                .setData(ByteString.copyFromUtf8(text))
                .build();
    }

    private static LogMessage take(LogMerger merge) throws InterruptedException {
        return merge.take(warning -> {
            throw new AssertionError(warning);
        });
    }

    private static List<String> all(LogMerger merge) throws InterruptedException {
        List<String> texts = new ArrayList<>();
        for (LogMessage line = take(merge); line != null; line = take(merge)) {
            texts.add(line.getData().toStringUtf8());
        }
        return texts;
    }

    @Test
    void linesOfAllTasksComeInOrderOfTime() throws Exception {
        LogMerger merge = new LogMerger(freeBytes, false, Duration.ZERO);
        merge.put(line("a", 1, "a1"));
        merge.put(line("a", 4, "a4"));
        merge.put(line("b", 2, "b2"));
        merge.put(line("b", 4, "b4"));
        merge.put(line("c", 3, "c3"));
        merge.end(List.of("gone"));

        assertThat(all(merge)).containsExactly("a1", "b2", "c3", "a4", "b4");
        assertThat(merge.endWarnings()).containsExactly("gone");
    }

    @Test
    void batchEndsBeforeALineThatIsNotDue() throws Exception {
        LogMerger merge = new LogMerger(new AtomicLong(), false, Duration.ZERO);
        for (int second = 1; second <= 4; second++) {
            merge.put(line("a", second, "x".repeat(32 << 10)));
        }

        // A full buffer releases its older half.
        assertThat(merge.takeBatch(_ -> {})).hasSize(2);
    }

    @Test
    void batchHasTheLinesBeforeAFailure() throws Exception {
        LogMerger merge = new LogMerger(freeBytes, false, Duration.ZERO);
        merge.put(line("a", 1, "a1"));
        merge.put(line("a", 2, "a2"));
        merge.fail(SkepException.state("NO_LEADER", "no leader", ""));

        assertThat(merge.takeBatch(_ -> {})).containsExactly(line("a", 1, "a1"), line("a", 2, "a2"));
        assertRefused("NO_LEADER", "no leader", () -> merge.takeBatch(_ -> {}));
    }

    @Test
    void aTaskWhoseClockGoesBackKeepsItsOrder() throws Exception {
        LogMerger merge = new LogMerger(freeBytes, false, Duration.ZERO);
        merge.put(line("a", 5, "first"));
        merge.put(line("a", 1, "second"));
        merge.put(line("b", 3, "b"));
        merge.end(List.of());

        assertThat(all(merge)).containsExactly("b", "first", "second");
    }

    @Test
    void delaysLinesByWindowWhenFollowing() throws Exception {
        LogMerger merge = new LogMerger(freeBytes, true, Duration.ofMillis(200));
        long start = System.nanoTime();
        merge.put(line("a", 2, "later"));
        merge.put(line("b", 1, "earlier"));

        assertThat(take(merge).getData().toStringUtf8()).isEqualTo("earlier");
        assertThat(take(merge).getData().toStringUtf8()).isEqualTo("later");
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(Duration.ofMillis(200));
    }

    @Test
    void deliversBufferedLinesBeforeFailure() throws Exception {
        LogMerger merge = new LogMerger(freeBytes, false, Duration.ZERO);
        merge.put(line("a", 1, "a1"));
        merge.fail(SkepException.state("NO_LEADER", "no leader", ""));
        merge.end(List.of("too late"));

        assertThat(take(merge).getData().toStringUtf8()).isEqualTo("a1");
        assertRefused("NO_LEADER", "no leader", () -> take(merge));
    }

    @Test
    void deliversWarningImmediately() throws Exception {
        LogMerger merge = new LogMerger(freeBytes, true, Duration.ofMinutes(1));
        List<String> warnings = new ArrayList<>();
        merge.put(line("a", 1, "held back"));
        merge.warn("node beta is down");

        LogMessage last = merge.take(warning -> {
            warnings.add(warning);
            merge.end(List.of());
        });

        assertThat(warnings).containsExactly("node beta is down");
        assertThat(last.getData().toStringUtf8()).isEqualTo("held back");
        assertThat(take(merge)).isNull();
    }

    @Test
    void fullBufferReleasesLinesAndBlocksPublisher() throws Exception {
        LogMerger merge = new LogMerger(freeBytes, false, Duration.ZERO);
        String megabyte = "x".repeat(1 << 20);
        CompletableFuture<Void> publisher = CompletableFuture.runAsync(() -> {
            for (int second = 1; second <= 40; second++) {
                merge.put(line("a", second, megabyte));
            }
            merge.end(List.of());
        });

        int lines = 0;
        long before = 0;
        for (LogMessage line = take(merge); line != null; line = take(merge)) {
            assertThat(line.getTimestamp().getSeconds()).isGreaterThan(before);
            before = line.getTimestamp().getSeconds();
            lines++;
        }
        assertThat(lines).isEqualTo(40);
        publisher.get(60, TimeUnit.SECONDS);
    }

    /** Otherwise the reader and the publisher would alternate for each line, which is slow. */
    @Test
    void drainsHalfOfBufferBeforeUnblocking() throws Exception {
        LogMerger merge = new LogMerger(freeBytes, false, Duration.ZERO);
        for (int second = 1; second <= 16; second++) {
            merge.put(line("a", second, "x".repeat(1 << 20)));
        }

        CompletableFuture<Void> reader = CompletableFuture.runAsync(() -> {
            for (int i = 0; i < 8; i++) {
                assertThatCode(() -> take(merge)).doesNotThrowAnyException();
            }
        });

        reader.get(60, TimeUnit.SECONDS);
    }

    @Test
    @Timeout(60)
    void stalledReadersShrinkOtherBuffersUntilTheyClose() throws Exception {
        String megabyte = "x".repeat(1 << 20);
        List<LogMerger> stalled = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            LogMerger reader = new LogMerger(freeBytes, false, Duration.ZERO);
            stalled.add(reader);
            for (int second = 1; second <= 16; second++) {
                reader.put(line("a", second, megabyte));
            }
        }
        LogMerger merge = new LogMerger(freeBytes, false, Duration.ZERO);

        // Before the end of the stream, only a full buffer releases a line.
        merge.put(line("a", 7, megabyte));
        assertThat(take(merge).getTimestamp().getSeconds()).isEqualTo(7);

        stalled.forEach(LogMerger::close);
        assertThat(freeBytes.get()).isEqualTo(MAX_TOTAL_BYTES);
    }

    @Test
    void keepsNoTimestampForTaskWithoutBufferedLines() throws Exception {
        LogMerger merge = new LogMerger(freeBytes, true, Duration.ZERO);
        merge.put(line("a", 5, "first"));
        take(merge);
        merge.put(line("b", 3, "b"));
        merge.put(line("a", 1, "second"));
        merge.end(List.of());
        assertThat(all(merge)).containsExactly("second", "b");
    }

    @Test
    void keepsOneCopyOfAnUnreadWarning() throws Exception {
        LogMerger merge = new LogMerger(freeBytes, true, Duration.ZERO);
        List<String> warnings = new ArrayList<>();
        merge.warn("node beta is down");
        merge.warn("node beta is down");
        merge.end(List.of());
        assertThat(merge.take(warnings::add)).isNull();
        assertThat(warnings).containsExactly("node beta is down");
    }

    @Test
    void closedReaderUnblocksPublisher() throws Exception {
        LogMerger merge = new LogMerger(freeBytes, true, Duration.ofMinutes(1));
        CompletableFuture<Void> publisher = CompletableFuture.runAsync(() -> {
            for (int second = 1; second <= 40; second++) {
                merge.put(line("a", second, "x".repeat(1 << 20)));
            }
        });

        take(merge);
        merge.close();

        publisher.get(60, TimeUnit.SECONDS);
    }
}
