package org.skep.ingress.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.swarm.NodeQueries;
import org.skep.testkit.FakeNodeQueries;

class AccessLogTest {

    private static final LogFilter ALL = new LogFilter("", Instant.EPOCH, List.of());

    @TempDir
    Path directory;

    /** In the past, because the log skips the files whose real modification time is before a query's start. */
    private Instant now = Instant.parse("2025-01-01T00:00:00Z");

    private final Map<String, AccessLog> logs = new HashMap<>();
    private final List<Request> printed = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final Set<String> unreachable = new HashSet<>();

    private AccessLog log(String node) {
        return logs.computeIfAbsent(node, name -> new AccessLog(directory.resolve(name), () -> now));
    }

    private Request add(String node, String host, int status) {
        now = now.plusMillis(1);
        Request request = new Request(
                now.toEpochMilli(), "::1", "GET", host, "/" + "x".repeat(400), status, 1, "*.test", "t", "");
        log(node).append(request);
        return request;
    }

    private LogMerger merger(LogFilter filter) {
        NodeQueries queries = new FakeNodeQueries(
                node -> unreachable.contains(node) ? Optional.empty() : Optional.of(new LogQuery(log(node))));
        return new LogMerger(queries, filter, (node, request) -> printed.add(request), warnings::add);
    }

    @Test
    void tailCountsOnlySelectedRequests() throws Exception {
        List<Request> selected = List.of(add("a", "a.test", 500), add("b", "a.test", 500), add("a", "a.test", 500));
        add("a", "a.test", 200);
        add("b", "a.test", 200);
        LogMerger merger = merger(ALL);
        merger.select((node, request) -> request.status() == 500);

        merger.printTail(List.of("a", "b"), 2, now);
        add("a", "a.test", 200);
        Request later = add("b", "a.test", 500);
        merger.printNew(List.of("a", "b"));

        assertThat(printed).containsExactly(selected.get(1), selected.get(2), later);
    }

    @Test
    void sortsRequestsThatTheProxyReportedOutOfOrder() throws Exception {
        Request later = add("a", "a.test", 200);
        now = now.minusMillis(5);
        Request earlier = add("a", "a.test", 200);

        merger(ALL).printNew(List.of("a"));

        assertThat(printed).containsExactly(earlier, later);
    }

    @Test
    void mergesManyPagesByTime() throws Exception {
        Random random = new Random(1);
        List<Request> expected = new ArrayList<>();
        for (int i = 0; i < 12_000; i++) {
            // Node b has whole pages without a match.
            String node = random.nextInt(3) == 0 ? "a" : "b";
            Request request = add(node, "a.test", node.equals("a") || i % 3_000 < 10 ? 502 : 200);
            if (request.status() == 502) {
                expected.add(request);
            }
            if (i % 1_000 == 0) {
                log(node).flush();
            }
        }

        merger(new LogFilter("", Instant.EPOCH, List.of("5xx"))).printNew(List.of("a", "b"));

        assertThat(printed).isEqualTo(expected);
    }

    @Test
    void followsFromTheTailThroughARestartAndAnOutage() throws Exception {
        add("a", "a.test", 200);
        add("c", "a.test", 200);
        List<Request> expected = new ArrayList<>(List.of(add("b", "a.test", 200), add("a", "a.test", 200)));
        add("a", "other.test", 200);
        List<String> nodes = List.of("a", "b", "c");
        LogMerger merger = merger(new LogFilter("a.test", Instant.EPOCH, List.of()));
        unreachable.add("c");
        merger.printTail(nodes, 2, now);
        assertThat(merger.isComplete()).isFalse();

        // A crash has cut a line.
        try (Stream<Path> files = Files.list(directory.resolve("a"))) {
            Files.writeString(files.findFirst().orElseThrow(), "17 cut", StandardOpenOption.APPEND);
        }
        logs.remove("a");
        expected.add(add("a", "a.test", 200));
        merger.printNew(nodes);
        unreachable.clear();
        expected.add(add("c", "a.test", 200));
        merger.printNew(nodes);
        merger.printNew(nodes);

        assertThat(printed).isEqualTo(expected);
        assertThat(warnings).containsExactly("requests are missing: node c is unreachable");
        assertThat(merger.isComplete()).isTrue();
    }

    private long bytes() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("a"))) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        }
    }

    @Test
    void keepsToItsSizeAndAgeLimits() throws Exception {
        for (int i = 0; i < 160_000; i++) {
            add("a", "a.test", 200);
            if (i % 2_000 == 0) {
                log("a").flush();
            }
        }
        Request last = add("a", "a.test", 404);
        assertThat(log("a").tail(ALL, 1).requests()).containsExactly(last);
        assertThat(bytes()).isBetween(AccessLog.MAX_BYTES * 9 / 10, AccessLog.MAX_BYTES);

        now = now.plus(AccessLog.MAX_AGE).plusSeconds(1);
        log("a").flush();
        assertThat(bytes()).isZero();
        assertThat(log("a").dropped()).isZero();
    }

    @Test
    void countsTheLinesThatItCannotWrite() throws Exception {
        Files.createFile(directory.resolve("a"));
        add("a", "a.test", 200);
        log("a").flush();
        assertThat(log("a").dropped()).isEqualTo(1);

        Files.delete(directory.resolve("a"));
        Request later = add("a", "a.test", 200);
        assertThat(log("a").tail(ALL, 5).requests()).containsExactly(later);
    }
}
