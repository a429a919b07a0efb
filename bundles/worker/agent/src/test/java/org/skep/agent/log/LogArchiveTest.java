package org.skep.agent.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.agent.log.LogArchive.Limits;
import org.skep.api.runtime.LogFollower;
import org.skep.api.runtime.LogOptions;
import org.skep.api.runtime.LogSink;
import org.skep.protocol.LogSelector;
import org.skep.protocol.LogSubscriptionOptions;
import org.skep.protocol.Task;
import org.skep.protocol.Times;
import org.skep.protocol.worker.TaskLogInfo;

class LogArchiveTest {

    private static final Duration WEEK = Duration.ofDays(7);
    private static final Limits LIMITS = new Limits(WEEK, 4, 3, 1 << 20, 0);

    @TempDir
    Path stateDir;

    private Instant now = Instant.parse("2030-01-01T00:00:00Z");
    private LogArchive archive;

    @BeforeEach
    void open() {
        open(LIMITS);
    }

    private void open(Limits limits) {
        archive = new LogArchive(stateDir, "node1", () -> now, limits);
    }

    @Test
    void readsLogsAfterRestart() throws Exception {
        add(task("t1", "web", 1), "one", "two");
        add(task("t2", "db", 1), "other");

        open();

        assertThat(taskIds()).containsExactly("t1", "t2");
        assertThat(read("web")).containsExactly("one", "two");
    }

    @Test
    void tasksOfOneSlotShareTheTail() throws Exception {
        add(task("t1", "web", 1), "a1", "a2");
        add(task("t2", "web", 2), "b1", "b2", "b3", "b4");
        add(task("t3", "web", 1), "c1", "c2");

        assertThat(read("web", options().setTail(-4))).containsExactly("a2", "b2", "b3", "b4", "c1", "c2");
        assertThat(read("web", options().setTail(-1))).isEmpty();
    }

    @Test
    void filtersByTime() throws Exception {
        Instant start = now;
        add(task("t1", "web", 1), "one");
        add(task("t2", "web", 1), "two", "three");

        assertThat(read("web", options().setSince(Times.timestamp(start.plusSeconds(3)))))
                .containsExactly("three");
    }

    @Test
    void keepsTheEndOfLargeLog() throws Exception {
        String large = "x".repeat(LogArchiver.MAX_BYTES / 2);
        add(task("t1", "web", 1), "first", large, large, "last");

        assertThat(read("web").stream().map(String::length).toList()).containsExactly(large.length(), 4);
    }

    @Test
    void deletesOldestLogsOfServiceThenOfNode() throws Exception {
        add(task("db1", "db", 1), "line");
        for (int i = 1; i <= 5; i++) {
            add(task("web" + i, "web", 1), "line");
        }
        assertThat(taskIds()).containsExactly("db1", "web3", "web4", "web5");

        add(task("api1", "api", 1), "line");

        assertThat(taskIds()).containsExactly("web3", "web4", "web5", "api1");
        assertThat(file("db1")).doesNotExist();
    }

    @Test
    void deletesOldestLogsAboveSizeLimit() throws Exception {
        add(task("t1", "web", 1), "line");
        add(task("t2", "web", 1), "line");

        open(new Limits(WEEK, 4, 3, Files.size(file("t2")), 0));

        assertThat(taskIds()).containsExactly("t2");
    }

    @Test
    void deletesExpiredLogs() throws Exception {
        add(task("t1", "web", 1), "line");
        add(task("t2", "web", 1), "line");

        now = now.plus(WEEK).minusMillis(1);
        archive.prune();

        assertThat(file("t1")).doesNotExist();
        assertThat(file("t2")).exists();
    }

    @Test
    void deletesLeftoversAndReportsDamagedLog() throws Exception {
        add(task("t1", "web", 1), "line");
        byte[] content = Files.readAllBytes(file("t1"));
        Files.write(file("t1.new"), content);
        Files.write(file("t1"), Arrays.copyOf(content, content.length - 12));
        Files.write(file("empty"), new byte[0]);
        Path otherSwarm = Files.createDirectory(stateDir.resolve("log-archive/node0"));

        open();

        assertThat(read("web")).hasSize(1).allMatch(line -> line.startsWith("this log cannot be read: "));
        assertThat(List.of(file("t1.new"), file("empty"), otherSwarm)).noneMatch(Files::exists);
    }

    @Test
    void skipsEmptyLogExcludedLogAndFullDisk() throws Exception {
        Task.Builder excluded = task("t2", "web", 1).toBuilder();
        excluded.getSpecBuilder().getContainerBuilder().putLabels(LogArchiver.LABEL, "false");

        assertThat(add(task("t1", "web", 1))).isFalse();
        assertThat(add(excluded.build(), "line")).isFalse();
        open(new Limits(WEEK, 4, 3, 1 << 20, Long.MAX_VALUE));
        assertThat(add(task("t3", "web", 1), "line")).isFalse();
        assertThat(taskIds()).isEmpty();
    }

    @Test
    void ignoresRuntimeFailure() throws Exception {
        BiFunction<LogOptions, LogSink, LogFollower> failing = (options, sink) -> {
            throw new IllegalStateException("the engine is down");
        };

        assertThat(new LogArchiver(archive).archive(task("t1", "web", 1), failing))
                .isFalse();
    }

    @Test
    void keepsPartialLogAfterTimeout() throws Exception {
        AtomicBoolean closed = new AtomicBoolean();
        BiFunction<LogOptions, LogSink, LogFollower> endless = (options, sink) -> {
            sink.line(now, LogSink.Stream.STDOUT, "one\n".getBytes(StandardCharsets.UTF_8));
            return () -> closed.set(true);
        };

        new LogArchiver(archive, Duration.ZERO).archive(task("t1", "web", 1), endless);

        assertThat(closed).isTrue();
        assertThat(read("web"))
                .containsExactly("one", "this log ends early: the runtime did not send the log within 0 s");
    }

    @ParameterizedTest
    @CsvSource({
        "web, true",
        "web.1, true",
        "web-id, true",
        "abcdefghijkl, true",
        "web.1.abcdefghijkl, true",
        "web.2, false",
        "we, false",
        "abcdefghijk, false",
        "web.1., false"
    })
    void matchesRemovedReference(String reference, boolean expected) {
        TaskLogInfo log = TaskLogMatcher.describe(task("abcdefghijklmnop", "web", 1));

        assertThat(TaskLogMatcher.matches(removed(reference), log)).isEqualTo(expected);
    }

    @Test
    void selectsByStackButNotByIdOfRecreatedService() {
        Task.Builder task = task("t1", "web", 1).toBuilder();
        task.getServiceAnnotationsBuilder().putLabels("com.docker.stack.namespace", "shop");
        TaskLogInfo log = TaskLogMatcher.describe(task.build());
        LogSelector stack = LogSelector.newBuilder().setRemovedStack("shop").build();
        LogSelector recreated = LogSelector.newBuilder().addServiceIds("new-id").build();

        assertThat(TaskLogMatcher.matches(stack, log)).isTrue();
        assertThat(TaskLogMatcher.matches(recreated, log)).isFalse();
    }

    private static Task task(String id, String service, long slot) {
        Task.Builder task = Task.newBuilder().setId(id).setSlot(slot);
        task.getServiceAnnotationsBuilder().setName(service);
        return task.setServiceId(service + "-id").build();
    }

    /** Archives a log whose lines are one second apart. */
    private boolean add(Task task, String... lines) throws InterruptedException {
        return new LogArchiver(archive).archive(task, (options, sink) -> {
            for (String line : lines) {
                now = now.plusSeconds(1);
                sink.line(now, LogSink.Stream.STDOUT, line.getBytes(StandardCharsets.UTF_8));
            }
            sink.end("");
            return () -> {};
        });
    }

    private static LogSubscriptionOptions.Builder options() {
        return LogSubscriptionOptions.newBuilder();
    }

    private static LogSelector removed(String reference) {
        return LogSelector.newBuilder().setRemovedReference(reference).build();
    }

    private List<String> read(String reference) throws InterruptedException {
        return read(reference, options());
    }

    private List<String> read(String reference, LogSubscriptionOptions.Builder options) throws InterruptedException {
        ArchivedLogReader reader = new ArchivedLogReader(archive, "node1");
        List<TaskLogInfo> logs = reader.find(removed(reference), Set.of());
        List<String> lines = new ArrayList<>();
        reader.send(logs, options.build(), line -> {
            lines.add(line.getData().toStringUtf8().strip());
            return true;
        });
        return lines;
    }

    private List<String> taskIds() {
        return archive.list().stream().map(TaskLogInfo::getTaskId).toList();
    }

    private Path file(String name) {
        return stateDir.resolve("log-archive/node1").resolve(name);
    }
}
