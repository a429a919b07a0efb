package org.skep.ingress.release;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.swarm.NodeQueries;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.TaskInfo;
import org.skep.api.swarm.UpdateInfo;
import org.skep.ingress.traffic.OpenRequests;
import org.skep.ingress.traffic.RequestResult;
import org.skep.ingress.traffic.RevisionTrafficQuery;
import org.skep.ingress.traffic.RevisionTrafficQuery.Details;
import org.skep.ingress.traffic.RevisionTrafficQuery.Period;
import org.skep.ingress.traffic.RevisionTrafficQuery.Traffic;
import org.skep.ingress.traffic.SwarmTraffic;

/**
 * The requests of an update's old and new tasks on all nodes. Decides whether the new tasks fail.
 *
 * @param complete whether all nodes have responded
 */
record RevisionTraffic(RevisionTrafficQuery.Update tasks, List<Traffic> nodes, boolean complete) {

    /** A new revision may reject some more requests on purpose. */
    private static final double MIN_REJECTED_MARGIN = 50;

    /** Requests below ten seconds, which are not slow, keep less than this percentage of a minute's requests open. */
    private static final double OPEN_MARGIN = 20;

    /** Returns the traffic by service ID. Each service must have a checked update. */
    static Map<String, RevisionTraffic> collect(
            NodeQueries queries, SwarmView view, List<ServiceInfo> services, Instant now) throws InterruptedException {
        Map<String, RevisionTrafficQuery.Update> updates = new HashMap<>();
        services.forEach(service -> updates.put(service.id(), tasksOf(service, view, now)));
        NodeQueries.Responses<RevisionTrafficQuery.Response> responses = queries.send(
                RevisionTrafficQuery.QUERY, new RevisionTrafficQuery.Arguments(updates), SwarmTraffic.proxyNodes(view));
        Map<String, RevisionTraffic> traffic = new HashMap<>();
        updates.forEach((id, tasks) -> traffic.put(
                id,
                new RevisionTraffic(
                        tasks,
                        responses.values().values().stream()
                                .map(response -> response.updates().get(id))
                                .toList(),
                        responses.errors().isEmpty())));
        return traffic;
    }

    /** No old task stops for a canary, so an outdated task that has stopped may be the canary of an earlier update. */
    private static RevisionTrafficQuery.Update tasksOf(ServiceInfo service, SwarmView view, Instant now) {
        UpdateInfo update = service.checkedUpdate().orElseThrow();
        boolean canaries = update.stage() != UpdateInfo.Stage.ROLLING;
        List<TaskInfo> tasks = view.tasks(service.id());
        return new RevisionTrafficQuery.Update(
                tasks.stream()
                        .filter(task -> task.outdated() && !(canaries && task.stopping()))
                        .map(TaskInfo::id)
                        .toList(),
                tasks.stream()
                        .filter(task -> !task.outdated())
                        .map(TaskInfo::id)
                        .toList(),
                Duration.between(update.startedAt(), now));
    }

    /** Each kind of failure has its own comparison, so that a frequent, harmless kind cannot hide another kind. */
    Optional<String> findFailure(double margin) {
        return compare(RequestResult.ERROR, margin, "failed")
                .map(text -> text
                        + worstPath().map(path -> "; most errors at " + path).orElse(""))
                .or(() -> compare(RequestResult.ABANDONED, margin, "lost the client in"))
                .or(() -> compare(RequestResult.REJECTED, Math.max(margin, MIN_REJECTED_MARGIN), "rejected"))
                .or(() -> compareOverdue(margin));
    }

    /** The last minute shows a sudden failure, and the long periods show a failure of a site with few requests. */
    private Optional<String> compare(RequestResult result, double margin, String verb) {
        return Stream.of(recent(result), overlapping(series(result, /* longTerm= */ true)))
                .map(ErrorComparison::of)
                // Open requests may still succeed, so they count in the decision. The message has only known results.
                .filter(comparison -> comparison.withOpen(newOpen().waiting()).exceeds(margin))
                .findFirst()
                .map(comparison -> comparison.describe(verb));
    }

    /** Without requests to the old tasks at the same time, an outage cannot be distinguished from a bad revision. */
    private static List<Period> overlapping(List<Period> periods) {
        Set<Long> ages = periods.stream()
                .filter(period -> period.oldRequests() > 0)
                .map(Period::age)
                .collect(Collectors.toSet());
        return periods.stream().filter(period -> ages.contains(period.age())).toList();
    }

    /** Finds a revision that hangs while its clients wait. Long polling and outages also affect the old tasks. */
    private Optional<String> compareOverdue(double margin) {
        Period total = total(RequestResult.ERROR);
        long overdue = newOpen().overdue();
        long oldWaiting = oldOpen().waiting();
        long oldRequests = total.oldRequests() + oldWaiting;
        double oldSlow = (double) details().mapToLong(Details::oldSlow).sum() + oldWaiting;
        return Optional.of(new ErrorComparison(
                        total.newRequests() + overdue,
                        overdue,
                        oldRequests,
                        Math.min(1, oldSlow / Math.max(1, oldRequests))))
                .filter(comparison -> oldOpen().overdue() == 0 && oldWaiting < overdue && comparison.exceeds(margin))
                .map(comparison -> comparison.describe("did not respond to"));
    }

    /** Whether the new tasks have had requests, none of which has succeeded, while the old tasks have had successes. */
    boolean lacksSuccess() {
        Period requests = total(RequestResult.ERROR);
        Period failures = RequestResult.FAILURES.stream()
                .map(this::total)
                .reduce(Period::plus)
                .orElseThrow();
        return requests.newRequests() + newOpen().waiting() > 0
                && failures.newErrors() == requests.newRequests()
                && failures.oldErrors() < requests.oldRequests();
    }

    /** Whether the new tasks have had requests other than streams, and have completed none, unlike the old tasks. */
    boolean completesNothing() {
        List<Period> totals = incompleteTotals();
        boolean oldUnused = oldOpen().unfinished() == 0 && totals.stream().allMatch(total -> total.oldRequests() == 0);
        return newCompletedNothing()
                && (oldUnused
                        ? hasUnanswered()
                        : totals.stream().anyMatch(total -> total.oldErrors() < total.oldRequests()));
    }

    private boolean hasUnanswered() {
        long abandoned = Math.max(
                total(RequestResult.ABANDONED).newErrors(),
                series(RequestResult.ABANDONED, /* longTerm= */ true).stream()
                        .mapToLong(Period::newErrors)
                        .sum());
        return newOpen().unfinished() > 0 || abandoned > newOpen().endedStreams();
    }

    private boolean newCompletedNothing() {
        List<Period> totals = incompleteTotals();
        return (hasUnanswered() || newIncomplete() >= ErrorComparison.MIN_ERRORS)
                && totals.stream().allMatch(total -> total.newErrors() == total.newRequests());
    }

    /**
     * Whether the new tasks leave requests incomplete, and neither chance nor the service's long requests explain that.
     *
     * @param hungBefore whether the last result was true; the old tasks' counts may have expired since
     */
    boolean hangs(boolean hungBefore) {
        long oldLong =
                oldOpen().unfinished() + details().mapToLong(Details::oldSlow).sum();
        // A few responses that have begun may be downloads.
        long stuck = newOpen().unfinished() >= ErrorComparison.MIN_ERRORS
                ? newOpen().unfinished()
                : newOpen().waiting();
        return (hungBefore ? newCompletedNothing() : completesNothing())
                        && (stuck > oldLong || newIncomplete() >= ErrorComparison.MIN_ERRORS)
                || accumulatesRequests(oldLong);
    }

    /** Finds new tasks that complete some requests, such as health checks, while other requests stay open. */
    private boolean accumulatesRequests(long oldLong) {
        Period ended = total(RequestResult.ERROR);
        long open = newOpen().unfinished();
        long oldRequests = ended.oldRequests() + oldOpen().unfinished();
        return new ErrorComparison(
                        ended.newRequests() + open,
                        open,
                        oldRequests,
                        Math.min(1, (double) oldLong / Math.max(1, oldRequests)))
                .exceeds(OPEN_MARGIN);
    }

    private long newIncomplete() {
        long ended =
                incompleteTotals().stream().mapToLong(Period::newErrors).max().orElseThrow();
        return Math.max(0, ended - newOpen().endedStreams());
    }

    /** The last minute is not enough, because the old tasks get no requests while all clients wait for a new task. */
    private List<Period> incompleteTotals() {
        return List.of(
                incomplete(recent(RequestResult.ERROR), recent(RequestResult.ABANDONED)),
                incomplete(
                        series(RequestResult.ERROR, /* longTerm= */ true),
                        series(RequestResult.ABANDONED, /* longTerm= */ true)));
    }

    /** Returns the total, with the abandoned requests as further errors. */
    private static Period incomplete(List<Period> errors, List<Period> abandoned) {
        return Stream.concat(
                        errors.stream(),
                        abandoned.stream().map(period -> new Period(0, 0, period.oldErrors(), 0, period.newErrors())))
                .reduce(new Period(0, 0, 0, 0, 0), Period::plus);
    }

    /** Returns the requests of the last minute, with the given result as the errors. */
    Period total(RequestResult result) {
        return recent(result).stream().reduce(new Period(0, 0, 0, 0, 0), Period::plus);
    }

    OpenRequests oldOpen() {
        return details().map(Details::oldOpen).reduce(OpenRequests.NONE, OpenRequests::plus);
    }

    OpenRequests newOpen() {
        return details().map(Details::newOpen).reduce(OpenRequests.NONE, OpenRequests::plus);
    }

    /** Returns the path at which the new tasks have the most errors. */
    Optional<String> worstPath() {
        Map<String, Long> paths = new TreeMap<>();
        nodes.forEach(node -> node.failedPaths().forEach((path, errors) -> paths.merge(path, errors, Long::sum)));
        return paths.entrySet().stream().max(Map.Entry.comparingByValue()).map(Map.Entry::getKey);
    }

    private List<Period> recent(RequestResult result) {
        return result == RequestResult.ERROR
                ? nodes.stream().flatMap(node -> node.periods().stream()).toList()
                : series(result, /* longTerm= */ false);
    }

    private List<Period> series(RequestResult result, boolean longTerm) {
        return details()
                .flatMap(details -> details.series().stream())
                .filter(series -> series.result() == result && series.longTerm() == longTerm)
                .flatMap(series -> series.periods().stream())
                .toList();
    }

    private Stream<Details> details() {
        return nodes.stream().map(node -> node.details());
    }
}
