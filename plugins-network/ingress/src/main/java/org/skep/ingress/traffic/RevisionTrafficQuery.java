package org.skep.ingress.traffic;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.swarm.NodeQuery;
import org.skep.api.swarm.NodeQueryHandler;

/** Sends this node's counts for the old and the new tasks of updates to the leader. */
@Component
public final class RevisionTrafficQuery
        implements NodeQueryHandler<RevisionTrafficQuery.Arguments, RevisionTrafficQuery.Response> {
    public static final NodeQuery<Arguments, Response> QUERY =
            new NodeQuery<>("revision-traffic", Arguments.class, Response.class);

    private static final int SLOW_MILLIS = 5_000;

    private final NodeTraffic traffic;

    /** @param updates by service ID */
    public record Arguments(Map<String, Update> updates) {}

    /** @param age the time since the update began; earlier requests to the new tasks do not count */
    public record Update(List<String> oldTasks, List<String> newTasks, Duration age) {}

    /** @param updates by service ID */
    public record Response(Map<String, Traffic> updates) {}

    /**
     * @param periods the periods of the last minute that had requests
     * @param failedPaths the number of the new tasks' errors by path
     */
    public record Traffic(List<Period> periods, Map<String, Long> failedPaths, Details details) {}

    /**
     * @param series further counts, in which other results take the place of errors, or whose periods are long
     * @param oldSlow the requests of the last minute to which an old task responded only after five seconds
     */
    public record Details(List<Series> series, OpenRequests oldOpen, OpenRequests newOpen, long oldSlow) {}

    /** @param longTerm whether the periods cover up to 30 minutes of the update, and not the last minute */
    public record Series(RequestResult result, boolean longTerm, List<Period> periods) {}

    /** @param age 0 for the current period, 1 for the period before, and so on */
    public record Period(long age, long oldRequests, long oldErrors, long newRequests, long newErrors) {
        public Period plus(Period other) {
            return new Period(
                    age,
                    oldRequests + other.oldRequests,
                    oldErrors + other.oldErrors,
                    newRequests + other.newRequests,
                    newErrors + other.newErrors);
        }
    }

    @Activate
    public RevisionTrafficQuery(@Reference NodeTraffic traffic) {
        this.traffic = traffic;
    }

    @Override
    public NodeQuery<Arguments, Response> query() {
        return QUERY;
    }

    @Override
    public Response handle(Arguments arguments) {
        Map<String, Traffic> updates = new HashMap<>();
        arguments.updates().forEach((id, update) -> updates.put(id, count(update)));
        return new Response(updates);
    }

    private Traffic count(Update update) {
        Tally recent = new Tally(update, TrafficCounters.PERIOD_MILLIS);
        traffic.counters().forEachPeriod(recent);
        Tally longTerm = new Tally(update, TrafficCounters.LONG_PERIOD_MILLIS);
        traffic.counters()
                .forEachLongPeriod(
                        Stream.concat(update.oldTasks().stream(), update.newTasks().stream())
                                .toList(),
                        longTerm);
        List<Series> series = new ArrayList<>();
        for (RequestResult result : RequestResult.FAILURES) {
            series.add(new Series(result, /* longTerm= */ true, longTerm.periods(result)));
            if (result != RequestResult.ERROR) {
                series.add(new Series(result, /* longTerm= */ false, recent.periods(result)));
            }
        }
        Details details = new Details(
                series,
                traffic.openRequests().total(update.oldTasks()),
                traffic.openRequests().total(update.newTasks()),
                recent.oldSlow);
        return new Traffic(recent.periods(RequestResult.ERROR), recent.paths, details);
    }

    /** Adds up the periods of an update's tasks. */
    private static final class Tally implements TrafficCounters.PeriodVisitor {
        private final Set<String> oldTasks;
        private final Set<String> newTasks;
        private final long maxAge;
        private final Map<RequestResult, Map<Long, Period>> periods = new EnumMap<>(RequestResult.class);
        private final Map<String, Long> paths = new HashMap<>();
        private long oldSlow;

        Tally(Update update, long periodMillis) {
            oldTasks = Set.copyOf(update.oldTasks());
            newTasks = Set.copyOf(update.newTasks());
            // The long period in which an update was resumed may have the errors of the earlier attempt.
            maxAge = update.age().toMillis() / periodMillis - (periodMillis == TrafficCounters.PERIOD_MILLIS ? 0 : 1);
            RequestResult.FAILURES.forEach(result -> periods.put(result, new HashMap<>()));
        }

        @Override
        public void visit(long age, String task, Counter counter) {
            if (oldTasks.contains(task)) {
                periods.forEach((result, byAge) -> byAge.merge(
                        age, new Period(age, counter.requests(), counter.count(result), 0, 0), Period::plus));
                oldSlow += counter.counts().slowerThan(SLOW_MILLIS);
            } else if (newTasks.contains(task) && age <= maxAge) {
                periods.forEach((result, byAge) -> byAge.merge(
                        age, new Period(age, 0, 0, counter.requests(), counter.count(result)), Period::plus));
                counter.failedPaths().forEach((path, errors) -> paths.merge(path, errors, Long::sum));
            }
        }

        List<Period> periods(RequestResult result) {
            return List.copyOf(periods.get(result).values());
        }
    }
}
