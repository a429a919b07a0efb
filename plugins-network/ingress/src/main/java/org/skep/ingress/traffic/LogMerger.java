package org.skep.ingress.traffic;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.skep.api.swarm.NodeQueries;

/** Merges the access logs of nodes by time, with at most one page of each node in memory. Not thread-safe. */
public final class LogMerger {

    private final NodeQueries queries;
    private final LogFilter filter;
    private final BiConsumer<String, Request> output;
    private final Consumer<String> warnings;

    /** By node ID. */
    private final Map<String, LogQuery.Position> positions = new HashMap<>();

    private final Set<String> failing = new HashSet<>();
    private final Set<String> tailed = new HashSet<>();

    /** For the nodes that have sent no tail. */
    private LogFilter laterFilter;

    private Optional<BiPredicate<String, Request>> selection = Optional.empty();

    /** @param output receives each request with the ID of its node */
    public LogMerger(
            NodeQueries queries, LogFilter filter, BiConsumer<String, Request> output, Consumer<String> warnings) {
        this.queries = queries;
        this.filter = filter;
        this.output = output;
        this.warnings = warnings;
        laterFilter = filter;
    }

    /** Adds a condition that this manager tests. The nodes cannot, so a tail then reads their whole logs. */
    public void select(BiPredicate<String, Request> condition) {
        selection = Optional.of(condition);
    }

    /** Whether all nodes have responded to their last query. */
    public boolean isComplete() {
        return failing.isEmpty();
    }

    /** Prints the last requests. A node that responds only later contributes its requests from {@code now} on. */
    public void printTail(List<String> nodeIds, int count, Instant now) throws InterruptedException {
        List<Map.Entry<String, Request>> all = new ArrayList<>();
        if (selection.isPresent()) {
            Deque<Map.Entry<String, Request>> last = new ArrayDeque<>();
            readNew(nodeIds, (id, request) -> {
                last.add(Map.entry(id, request));
                if (last.size() > count) {
                    last.removeFirst();
                }
            });
            all.addAll(last);
        } else {
            fetch(nodeIds, id -> new LogQuery.Arguments(filter, Optional.empty(), count))
                    .forEach((id, page) -> page.requests().forEach(request -> all.add(Map.entry(id, request))));
        }
        laterFilter = new LogFilter(filter.target(), now, filter.statuses());
        tailed.addAll(positions.keySet());
        all.sort(Comparator.comparingLong(entry -> entry.getValue().time()));
        all.subList(Math.max(0, all.size() - count), all.size())
                .forEach(entry -> output.accept(entry.getKey(), entry.getValue()));
    }

    /** Prints the requests since the last call, or since the start of the logs. */
    public void printNew(List<String> nodeIds) throws InterruptedException {
        readNew(nodeIds, output);
    }

    private void readNew(List<String> nodeIds, BiConsumer<String, Request> consumer) throws InterruptedException {
        Map<String, Deque<Request>> buffers = new HashMap<>();
        Set<String> unfinished = new HashSet<>(nodeIds);
        while (!unfinished.isEmpty()) {
            List<String> empty =
                    unfinished.stream().filter(id -> !buffers.containsKey(id)).toList();
            unfinished.removeAll(empty);
            fetch(empty, this::nextPage).forEach((id, page) -> {
                if (page.more()) {
                    unfinished.add(id);
                }
                if (!page.requests().isEmpty()) {
                    // The proxy's threads can report parallel requests out of order.
                    buffers.put(
                            id,
                            page.requests().stream()
                                    .sorted(Comparator.comparingLong(Request::time))
                                    .collect(Collectors.toCollection(ArrayDeque::new)));
                }
            });
            // The next page of a node without buffered requests may have earlier requests.
            while (!buffers.isEmpty() && buffers.keySet().containsAll(unfinished)) {
                String id = Collections.min(
                        buffers.keySet(),
                        Comparator.comparingLong(
                                node -> buffers.get(node).getFirst().time()));
                Request request = buffers.get(id).removeFirst();
                if (selection.isEmpty() || selection.get().test(id, request)) {
                    consumer.accept(id, request);
                }
                if (buffers.get(id).isEmpty()) {
                    buffers.remove(id);
                }
            }
        }
    }

    private LogQuery.Arguments nextPage(String nodeId) {
        LogQuery.Position position = positions.getOrDefault(nodeId, LogQuery.Position.START);
        return new LogQuery.Arguments(tailed.contains(nodeId) ? filter : laterFilter, Optional.of(position), 0);
    }

    private Map<String, LogQuery.Page> fetch(List<String> nodeIds, Function<String, LogQuery.Arguments> arguments)
            throws InterruptedException {
        NodeQueries.Responses<LogQuery.Page> responses =
                queries.send(LogQuery.QUERY, nodeIds.stream().collect(Collectors.toMap(id -> id, arguments)));
        responses.errors().forEach((id, error) -> {
            if (failing.add(id)) {
                warnings.accept("requests are missing: " + error);
            }
        });
        failing.removeAll(responses.values().keySet());
        responses.values().forEach((id, page) -> positions.put(id, page.end()));
        return responses.values();
    }
}
