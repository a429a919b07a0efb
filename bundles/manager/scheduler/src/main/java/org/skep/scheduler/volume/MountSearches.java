package org.skep.scheduler.volume;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.skep.protocol.Task;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.store.View;
import org.skep.store.placement.MountSearch;
import org.skep.store.volume.MountSource;
import org.skep.store.volume.MountSources;

/** Keeps the {@link MountSearch} of each task that waits. Tasks that begin to wait together share one search. */
public final class MountSearches {

    /** Nothing reports that a user has copied a directory, so the search for a waiting task is repeated. */
    private static final Duration MAX_AGE = Duration.ofSeconds(10);

    private record Entry(MountSearch search, Instant start) {}

    private final NodeRequestBroker broker;
    private final Map<String, Entry> byTaskId = new HashMap<>();
    private final Map<Set<MountSource>, Entry> startedInPass = new HashMap<>();
    private Instant now = Instant.MIN;
    private boolean awaitsResponse;

    public MountSearches(NodeRequestBroker broker) {
        this.broker = broker;
    }

    public void beginPass(Instant time) {
        now = time;
        startedInPass.clear();
        byTaskId.values().stream().filter(this::isExpired).forEach(entry -> entry.search()
                .close());
        byTaskId.values().removeIf(this::isExpired);
    }

    private boolean isExpired(Entry entry) {
        return Duration.between(entry.start(), now).abs().compareTo(MAX_AGE) >= 0;
    }

    /** Returns empty while nodes have yet to respond. */
    Optional<MountSearch> find(Task task, View view) {
        Entry entry = byTaskId.computeIfAbsent(
                task.getId(),
                id -> startedInPass.computeIfAbsent(
                        Set.copyOf(new MountSources(view).of(task)),
                        sources -> new Entry(new MountSearch(broker, view, sources, now), now)));
        boolean done = entry.search().isDone(now);
        awaitsResponse |= !done;
        return Optional.of(entry.search()).filter(any -> done);
    }

    /** Makes the next call for the task begin a new search. */
    void forget(Task task) {
        byTaskId.remove(task.getId());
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
