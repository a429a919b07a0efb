package org.skep.api.swarm;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Lets a controller or a condition source process only the objects that have changed or are due:
 *
 * <pre>{@code
 * private final WorkQueue queue = new WorkQueue(SwarmChanges::serviceIds);
 *
 * public Optional<Duration> reconcile(Swarm swarm) throws InterruptedException {
 *     return queue.process(swarm.localView(), swarm.now(), id -> reconcileService(swarm, id));
 * }
 * }</pre>
 *
 * <p>The first call processes all keys. A key stays pending until its work has returned, so the queue remains valid
 * after failures and leader changes. The queue can miss the removal of an object if the changes are {@linkplain
 * SwarmChanges#complete complete}, so also return the names of the resources that you store for each key. Not thread-safe.
 */
public final class WorkQueue {

    /** The work for one key. The key's object may no longer exist. */
    @FunctionalInterface
    public interface Work<E extends Exception> {

        /** @return when to process the key again; empty to wait for a change */
        Optional<Instant> process(String key) throws E;
    }

    private record Timer(Instant time, String key) {}

    private final Function<SwarmChanges, ? extends Collection<String>> affectedKeys;
    private final Set<String> pending = new TreeSet<>();
    private final Map<String, Timer> timersByKey = new HashMap<>();
    private final TreeSet<Timer> timers =
            new TreeSet<>(Comparator.comparing(Timer::time).thenComparing(Timer::key));
    private Optional<SwarmChanges.Position> position = Optional.empty();
    private Instant lastCall = Instant.MIN;

    /** @param affectedKeys returns the keys that changes affect, such as the IDs of services */
    public WorkQueue(Function<SwarmChanges, ? extends Collection<String>> affectedKeys) {
        this.affectedKeys = affectedKeys;
    }

    /**
     * Processes each {@linkplain #pending pending} key.
     *
     * @return the time until the next key is due
     */
    public <E extends Exception> Optional<Duration> process(SwarmView view, Instant now, Work<E> work) throws E {
        for (String key : pending(view, now)) {
            done(key, work.process(key));
        }
        return timers.stream()
                .findFirst()
                .map(next -> next.time().isAfter(now) ? Duration.between(now, next.time()) : Duration.ZERO);
    }

    /** Returns the keys that have changed or are due, sorted, for work that handles several keys together. */
    public List<String> pending(SwarmView view, Instant now) {
        // If the clock was set back, the times of all keys may be wrong.
        SwarmChanges changes = view.changesSince(position.filter(any -> !now.isBefore(lastCall)));
        pending.addAll(affectedKeys.apply(changes));
        position = Optional.of(changes.position());
        lastCall = now;
        timers.stream()
                .takeWhile(timer -> changes.complete() || !timer.time().isAfter(now))
                .forEach(timer -> pending.add(timer.key()));
        return List.copyOf(pending);
    }

    /** @param next when to process the key again; empty to wait for a change */
    public void done(String key, Optional<Instant> next) {
        pending.remove(key);
        Optional.ofNullable(timersByKey.remove(key)).ifPresent(timers::remove);
        next.map(time -> new Timer(time, key)).ifPresent(timer -> {
            timersByKey.put(key, timer);
            timers.add(timer);
        });
    }
}
