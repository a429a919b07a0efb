package org.skep.agent;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import org.skep.store.loop.Loop;

/** A loop with a real thread and a manual clock. */
public final class TestLoop implements Loop {

    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private final List<Scheduled> timers = new ArrayList<>();
    private Duration now = Duration.ZERO;

    private record Scheduled(Duration due, Runnable task) {}

    @Override
    public synchronized Instant now() {
        return Instant.EPOCH.plus(now);
    }

    @Override
    public void execute(Runnable task) {
        try {
            thread.execute(task);
        } catch (RejectedExecutionException e) {
            // The loop is closed, so drop the task.
        }
    }

    @Override
    public synchronized Timer after(Duration delay, Runnable task) {
        Scheduled timer = new Scheduled(now.plus(delay), task);
        timers.add(timer);
        return () -> {
            synchronized (this) {
                timers.remove(timer);
            }
        };
    }

    public synchronized void advance(Duration time) {
        now = now.plus(time);
        List<Scheduled> due = timers.stream()
                .filter(timer -> timer.due().compareTo(now) <= 0)
                .sorted(Comparator.comparing(Scheduled::due))
                .toList();
        timers.removeAll(due);
        due.forEach(timer -> execute(timer.task()));
    }

    /** Time until the timers are due, shortest first. */
    synchronized List<Duration> waits() {
        return timers.stream().map(timer -> timer.due().minus(now)).sorted().toList();
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
