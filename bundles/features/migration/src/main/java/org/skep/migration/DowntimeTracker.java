package org.skep.migration;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Waits until the services run again, and reports how long each service was down. */
final class DowntimeTracker {

    /**
     * The tasks of a service on the side that takes over.
     *
     * @param error the newest error of a task, or empty
     */
    record TaskCount(long running, long expected, String error) {

        boolean isComplete() {
            return running >= expected;
        }

        String describe(String service) {
            return "service " + service + " runs " + running + " of " + expected + " tasks"
                    + (error.isEmpty() ? "" : " (" + error + ")");
        }
    }

    /** Counts the tasks of a service. */
    @FunctionalInterface
    interface Counter {
        TaskCount count(SwarmModeService service) throws InterruptedException;
    }

    private final MigrationContext context;
    private final Counter counter;
    private final Map<String, Duration> untilFirstTask = new TreeMap<>();
    private final Map<String, Duration> untilAllTasks = new HashMap<>();

    DowntimeTracker(MigrationContext context, Counter counter) {
        this.context = context;
        this.counter = counter;
    }

    /** Returns the lines of the report. */
    List<String> await() throws InterruptedException {
        context.poller().await("start all services", Poller.TASK_TIMEOUT, this::pending);
        int width = Stream.concat(Stream.of("SERVICE"), untilFirstTask.keySet().stream())
                .mapToInt(String::length)
                .max()
                .orElseThrow();
        List<String> lines = new ArrayList<>(List.of(row(width, "SERVICE", "DOWNTIME", "ALL TASKS AFTER")));
        untilFirstTask.forEach((service, downtime) ->
                lines.add(row(width, service, seconds(downtime), seconds(untilAllTasks.get(service)))));
        return lines;
    }

    private List<String> pending() throws InterruptedException {
        List<String> pending = new ArrayList<>();
        for (SwarmModeService service : context.plan().source().migratedServices()) {
            if (untilAllTasks.containsKey(service.name())) {
                continue;
            }
            TaskCount count = counter.count(service);
            Duration elapsed = Duration.between(context.journal().stoppedAt(), context.now());
            if (count.running() > 0) {
                untilFirstTask.putIfAbsent(service.name(), elapsed);
            }
            if (count.isComplete()) {
                untilAllTasks.put(service.name(), elapsed);
            } else {
                pending.add(count.describe(service.name()));
            }
        }
        return pending;
    }

    private static String row(int width, String service, String downtime, String allTasks) {
        return service + " ".repeat(width - service.length()) + "   %-10s %s".formatted(downtime, allTasks);
    }

    private static String seconds(Duration duration) {
        return String.format(Locale.ROOT, "%.1fs", duration.toMillis() / 1000.0);
    }
}
