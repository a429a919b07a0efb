package org.skep.store.testing;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.PriorityQueue;
import org.skep.store.loop.Loop;
import org.skep.store.loop.Loops;

/** Loops without threads: work runs when the test calls {@link #settle}, time passes when it calls {@link #advance}. */
public final class ManualLoops implements Loops {
    private static final int MAX_WORK_WITHOUT_DELAY = 100_000;

    private final Deque<Runnable> ready = new ArrayDeque<>();
    private final PriorityQueue<ScheduledWork> scheduled =
            new PriorityQueue<>(Comparator.comparing(ScheduledWork::due).thenComparingLong(ScheduledWork::order));
    private Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private Duration clockOffset = Duration.ZERO;
    private long order;

    private record ScheduledWork(Instant due, long order, Runnable work) {}

    /** Returns a clock with this simulated time, for the store's timestamps. */
    public Clock clock() {
        return new Clock() {
            @Override
            public ZoneId getZone() {
                return ZoneOffset.UTC;
            }

            @Override
            public Clock withZone(ZoneId zone) {
                return this;
            }

            @Override
            public Instant instant() {
                return now();
            }
        };
    }

    public synchronized Instant now() {
        return now.minus(clockOffset);
    }

    /** Sets the clock back without delaying scheduled work. */
    public synchronized void setBack(Duration duration) {
        clockOffset = clockOffset.plus(duration);
    }

    private synchronized Instant in(Duration duration) {
        return now.plus(duration);
    }

    /** Runs everything that is ready, and what becomes ready meanwhile. */
    public void settle() {
        int count = 0;
        for (Runnable work = next(); work != null; work = next()) {
            if (++count > MAX_WORK_WITHOUT_DELAY) {
                throw new AssertionError("the loops keep reacting to their own changes");
            }
            work.run();
        }
    }

    /** Advances time, running scheduled work at its due time. */
    public void advance(Duration duration) {
        Instant end = in(duration);
        settle();
        for (ScheduledWork due = due(end); due != null; due = due(end)) {
            due.work().run();
            settle();
        }
        synchronized (this) {
            // Work may have advanced the time further.
            now = end.isAfter(now) ? end : now;
        }
    }

    /** Advances time without running any loop, so scheduled work becomes overdue. */
    public synchronized void stall(Duration duration) {
        now = now.plus(duration);
    }

    private synchronized Runnable next() {
        return ready.poll();
    }

    private synchronized ScheduledWork due(Instant end) {
        ScheduledWork first = scheduled.peek();
        if (first == null || first.due().isAfter(end)) {
            return null;
        }
        scheduled.poll();
        if (first.due().isAfter(now)) {
            now = first.due();
        }
        return first;
    }

    @Override
    public Loop open(String name) {
        return new ManualLoop();
    }

    private final class ManualLoop implements Loop {

        private volatile boolean closed;

        @Override
        public Instant now() {
            return ManualLoops.this.now();
        }

        @Override
        public void execute(Runnable work) {
            synchronized (ManualLoops.this) {
                ready.add(unlessClosed(work));
            }
        }

        @Override
        public Timer after(Duration delay, Runnable work) {
            synchronized (ManualLoops.this) {
                if (delay.isZero() || delay.isNegative()) {
                    Runnable now = unlessClosed(work);
                    ready.add(now);
                    return () -> {
                        synchronized (ManualLoops.this) {
                            ready.remove(now);
                        }
                    };
                }
                ScheduledWork appointment = new ScheduledWork(now.plus(delay), order++, unlessClosed(work));
                scheduled.add(appointment);
                return () -> {
                    synchronized (ManualLoops.this) {
                        scheduled.remove(appointment);
                    }
                };
            }
        }

        private Runnable unlessClosed(Runnable work) {
            return () -> {
                if (!closed) {
                    work.run();
                }
            };
        }

        @Override
        public void close() {
            closed = true;
        }
    }
}
