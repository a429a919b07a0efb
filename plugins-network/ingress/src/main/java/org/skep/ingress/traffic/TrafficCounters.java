package org.skep.ingress.traffic;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * This node's counts: the totals since the daemon started, and the last minute in short periods. The tasks of updates
 * also have long periods for a longer time. Thread-safe.
 */
final class TrafficCounters {

    static final long PERIOD_MILLIS = 2_000;
    private static final long MAX_WINDOW_MILLIS = 60_000;
    static final long LONG_PERIOD_MILLIS = 10_000;
    private static final long LONG_WINDOW_MILLIS = Duration.ofMinutes(30).toMillis();

    /** Removes the totals of removed routes and replaced tasks. */
    private static final long IDLE_MILLIS = Duration.ofHours(6).toMillis();

    private final LongSupplier clock;
    private final long startedAt;
    private final Deque<Period> periods = new ArrayDeque<>();
    private final Map<Key, Counter> totals = new HashMap<>();
    private final Map<Key, Long> lastUsed = new HashMap<>();
    private final Deque<Period> longPeriods = new ArrayDeque<>();

    /** When the long periods of each task were last requested. */
    private final Map<String, Long> watched = new HashMap<>();

    /** @param task {@link Request#NONE} for the total of the route */
    record Key(String route, String task) {}

    /** Receives the counts of one task on one route. The age of the current period is 0. */
    interface PeriodVisitor {
        void visit(long age, String task, Counter counter);
    }

    private record Period(long start, Map<Key, Counter> counters) {}

    /** @param clock returns milliseconds, and never goes back */
    TrafficCounters(LongSupplier clock) {
        this.clock = clock;
        startedAt = clock.getAsLong();
    }

    synchronized void add(Request.Observed observed) {
        long now = clock.getAsLong();
        long start = periodStart(now);
        if (periods.isEmpty() || periods.getLast().start() != start) {
            expire(now);
            periods.addLast(new Period(start, new HashMap<>()));
        }
        Key key = new Key(observed.request().route(), observed.request().task());
        periods.getLast().counters().computeIfAbsent(key, any -> new Counter()).add(observed);
        if (watched.containsKey(key.task())) {
            if (longPeriods.isEmpty() || now - longPeriods.getLast().start() >= LONG_PERIOD_MILLIS) {
                longPeriods.addLast(new Period(now, new HashMap<>()));
            }
            longPeriods
                    .getLast()
                    .counters()
                    .computeIfAbsent(key, any -> new Counter())
                    .add(observed);
        }
    }

    private static long periodStart(long time) {
        return time - Math.floorMod(time, PERIOD_MILLIS);
    }

    /** Moves old periods to the totals, so that a request updates only one counter. */
    private void expire(long now) {
        while (!periods.isEmpty() && periods.getFirst().start() < periodStart(now - MAX_WINDOW_MILLIS)) {
            Period old = periods.removeFirst();
            addTo(totals, old);
            old.counters().keySet().forEach(key -> {
                lastUsed.put(key, now);
                lastUsed.put(new Key(key.route(), Request.NONE), now);
            });
        }
        lastUsed.values().removeIf(time -> now - time > IDLE_MILLIS);
        totals.keySet().retainAll(lastUsed.keySet());
        watched.values().removeIf(time -> now - time > MAX_WINDOW_MILLIS);
        longPeriods.removeIf(period -> now - period.start() > LONG_WINDOW_MILLIS);
    }

    private static void addTo(Map<Key, Counter> sums, Period period) {
        period.counters().forEach((key, counter) -> {
            Counts counts = counter.counts();
            for (Key target : new HashSet<>(List.of(key, new Key(key.route(), Request.NONE)))) {
                sums.computeIfAbsent(target, any -> new Counter()).add(counts);
            }
        });
    }

    synchronized Map<Key, Counts> totals() {
        expire(clock.getAsLong());
        Map<Key, Counter> sums = new HashMap<>();
        totals.forEach((key, counter) ->
                sums.computeIfAbsent(key, any -> new Counter()).add(counter.counts()));
        periods.forEach(period -> addTo(sums, period));
        return sums.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, sum -> sum.getValue().counts()));
    }

    /** Returns the counts of each route in a window of up to a minute, which is extended to whole periods. */
    synchronized TrafficQuery.Response recent(Duration window) {
        long now = clock.getAsLong();
        long start = periodStart(now - Math.min(window.toMillis(), MAX_WINDOW_MILLIS));
        Map<String, Counter> sums = new HashMap<>();
        periods.stream()
                .filter(period -> period.start() >= start)
                .forEach(period -> period.counters()
                        .forEach((key, counter) -> sums.computeIfAbsent(key.route(), any -> new Counter())
                                .add(counter.counts())));
        return new TrafficQuery.Response(
                Duration.ofMillis(Math.max(PERIOD_MILLIS, now - Math.max(start, startedAt))),
                sums.entrySet().stream()
                        .collect(Collectors.toMap(
                                Map.Entry::getKey, sum -> sum.getValue().counts())));
    }

    /** Visits the periods of the last minute. */
    synchronized void forEachPeriod(PeriodVisitor visitor) {
        long now = clock.getAsLong();
        expire(now);
        for (Period period : periods) {
            long age = (periodStart(now) - period.start()) / PERIOD_MILLIS;
            period.counters().forEach((key, counter) -> visitor.visit(age, key.task(), counter));
        }
    }

    /** Visits the long periods, and counts the next requests of these tasks in such periods. */
    synchronized void forEachLongPeriod(Collection<String> tasks, PeriodVisitor visitor) {
        long now = clock.getAsLong();
        tasks.forEach(task -> watched.put(task, now));
        for (Period period : longPeriods) {
            long age = (now - period.start()) / LONG_PERIOD_MILLIS;
            period.counters().forEach((key, counter) -> visitor.visit(age, key.task(), counter));
        }
    }
}
