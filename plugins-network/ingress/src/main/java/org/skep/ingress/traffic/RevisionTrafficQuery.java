package org.skep.ingress.traffic;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
    public record Traffic(List<Period> periods, Map<String, Long> failedPaths) {}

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
        Set<String> oldTasks = Set.copyOf(update.oldTasks());
        Set<String> newTasks = Set.copyOf(update.newTasks());
        Map<Long, Period> periods = new HashMap<>();
        Map<String, Long> paths = new HashMap<>();
        traffic.counters().forEachPeriod((age, task, counter) -> {
            if (oldTasks.contains(task)) {
                Counts counts = counter.counts();
                periods.merge(age, new Period(age, counts.requests(), counts.errors(), 0, 0), Period::plus);
            } else if (newTasks.contains(task)
                    && age * TrafficCounters.PERIOD_MILLIS <= update.age().toMillis()) {
                Counts counts = counter.counts();
                periods.merge(age, new Period(age, 0, 0, counts.requests(), counts.errors()), Period::plus);
                counter.failedPaths().forEach((path, errors) -> paths.merge(path, errors, Long::sum));
            }
        });
        return new Traffic(List.copyOf(periods.values()), paths);
    }
}
