package org.skep.scheduler.volume;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.skep.protocol.Node;
import org.skep.protocol.Task;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.rules.placement.MountSearch;

/** Keeps the {@link MountSearch} of each task that waits. Tasks that begin to wait together share one search. */
public final class MountSearches {
    /** Nothing reports that a user has mounted a disk, so the search for a waiting task is repeated. */
    private static final Duration MAX_AGE = Duration.ofSeconds(10);

    private record Entry(MountSearch search, Instant start) {}

    private record Question(Set<String> names, Set<String> nodeIds) {}

    private final NodeRequestBroker broker;
    private final Map<String, Entry> byTaskId = new HashMap<>();
    private final Map<Question, Entry> startedInPass = new HashMap<>();

    /** The tasks that still wait although their search has ended. */
    private final Set<String> answeredTaskIds = new HashSet<>();

    private Instant now = Instant.MIN;
    private boolean awaitsResponse;

    public MountSearches(NodeRequestBroker broker) {
        this.broker = broker;
    }

    public void beginPass(Instant time) {
        now = time;
        startedInPass.clear();
        byTaskId.values().stream()
                .filter(this::isExpired)
                .forEach(entry -> entry.search().close());
        byTaskId.values().removeIf(this::isExpired);
        answeredTaskIds.retainAll(byTaskId.keySet());
    }

    private boolean isExpired(Entry entry) {
        return Duration.between(entry.start(), now).abs().compareTo(MAX_AGE) >= 0;
    }

    /** Returns empty while nodes have yet to respond. */
    Optional<MountSearch> find(Task task, Collection<Node> nodes, Set<String> names) {
        if (names.isEmpty()) {
            return Optional.of(new MountSearch(broker, List.of(), names, now));
        }
        Entry entry = byTaskId.get(task.getId());
        if (entry == null || !entry.search().covers(nodes, names)) {
            Set<String> all = new HashSet<>(names);
            Optional.ofNullable(entry)
                    .ifPresent(earlier -> all.addAll(earlier.search().names()));
            entry = startedInPass.computeIfAbsent(
                    new Question(all, nodes.stream().map(Node::getId).collect(Collectors.toSet())),
                    any -> new Entry(new MountSearch(broker, nodes, all, now), now));
            byTaskId.put(task.getId(), entry);
            answeredTaskIds.remove(task.getId());
        }
        if (!entry.search().isDone(now)) {
            awaitsResponse = true;
            return Optional.empty();
        }
        answeredTaskIds.add(task.getId());
        return Optional.of(entry.search());
    }

    /** Makes the next call for the task begin a new search. */
    void forget(Task task) {
        byTaskId.remove(task.getId());
    }

    /** A result that is older than a record would show a new directory as missing. */
    public void forgetResults() {
        byTaskId.keySet().removeAll(answeredTaskIds);
    }

    /** Returns when the tasks must be considered again, even if the state does not change. */
    public Optional<Duration> nextPoll() {
        boolean soon = awaitsResponse;
        awaitsResponse = false;
        return soon
                ? Optional.of(MountSearch.POLL_INTERVAL)
                : byTaskId.values().stream()
                        .map(entry -> Duration.between(now, entry.start().plus(MAX_AGE)))
                        .min(Comparator.naturalOrder());
    }

    public void clear() {
        byTaskId.values().forEach(entry -> entry.search().close());
        byTaskId.clear();
    }
}
