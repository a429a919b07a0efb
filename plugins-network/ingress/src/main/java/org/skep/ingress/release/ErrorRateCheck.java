package org.skep.ingress.release;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.NodeQueries;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmTransaction;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.TaskInfo;
import org.skep.api.swarm.Topic;
import org.skep.api.swarm.UpdateInfo;
import org.skep.ingress.traffic.RevisionTrafficQuery;
import org.skep.ingress.traffic.RevisionTrafficQuery.Traffic;
import org.skep.ingress.traffic.SwarmTraffic;

/**
 * The check {@code --update-max-error-rate}. Compares the revisions throughout an update, and passes a checkpoint after
 * the monitoring period. The counts are on the nodes, so a new leader continues the comparison.
 */
@Component(service = Controller.class)
public final class ErrorRateCheck implements Controller {
    /** A bad revision fails requests for about this long after there is enough evidence. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    private final NodeQueries queries;

    @Activate
    public ErrorRateCheck(@Reference NodeQueries queries) {
        this.queries = queries;
    }

    @Override
    public String name() {
        return "error-rate";
    }

    @Override
    public Set<Topic> topics() {
        return Set.of(Topic.SERVICES);
    }

    @Override
    public Optional<Duration> reconcile(Swarm swarm) throws InterruptedException {
        SwarmView view = swarm.localView();
        Instant now = swarm.now();
        List<ServiceInfo> services = view.services().stream()
                .filter(service -> service.definition()
                        .option(ReleaseOptions.MAX_ERROR_RATE)
                        .isPresent())
                .filter(service -> service.checkedUpdate()
                        .filter(update -> !update.failed())
                        .isPresent())
                .toList();
        if (services.isEmpty()) {
            return Optional.empty();
        }
        Map<String, RevisionTrafficQuery.Update> updates = new HashMap<>();
        services.forEach(service -> updates.put(service.id(), tasksOf(service, view, now)));
        NodeQueries.Responses<RevisionTrafficQuery.Response> responses = queries.send(
                RevisionTrafficQuery.QUERY, new RevisionTrafficQuery.Arguments(updates), SwarmTraffic.proxyNodes(view));
        for (ServiceInfo service : services) {
            UpdateInfo update = service.checkedUpdate().orElseThrow();
            Optional<String> failure = findFailure(
                    service,
                    responses.values().values().stream()
                            .map(response -> response.updates().get(service.id()))
                            .toList());
            // The node that does not respond may be the only node with requests.
            boolean monitored = update.waitsFor(ReleaseOptions.MAX_ERROR_RATE)
                    && (updates.get(service.id()).newTasks().isEmpty()
                            || responses.errors().isEmpty()
                                    && !now.isBefore(
                                            update.checkpoint().orElseThrow().plus(update.monitor())));
            if (failure.isPresent() || monitored) {
                swarm.update(tx -> decide(tx, service, failure));
            }
        }
        return Optional.of(POLL_INTERVAL);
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

    private static Optional<String> findFailure(ServiceInfo service, List<Traffic> ofAllNodes) {
        Optional<Double> margin = ReleaseOptions.percent(service.definition(), ReleaseOptions.MAX_ERROR_RATE);
        if (margin.isEmpty()) {
            return Optional.of("the value of " + ReleaseOptions.MAX_ERROR_RATE.flag() + " is not a percentage");
        }
        ErrorComparison comparison = ErrorComparison.of(ofAllNodes.stream()
                .flatMap(traffic -> traffic.periods().stream())
                .toList());
        if (!comparison.exceeds(margin.get())) {
            return Optional.empty();
        }
        Map<String, Long> paths = new TreeMap<>();
        ofAllNodes.forEach(
                traffic -> traffic.failedPaths().forEach((path, errors) -> paths.merge(path, errors, Long::sum)));
        return Optional.of(comparison.describe()
                + paths.entrySet().stream()
                        .max(Map.Entry.comparingByValue())
                        .map(worst -> "; most errors at " + worst.getKey())
                        .orElse(""));
    }

    /** Does nothing if the update has moved on since the counts were requested. */
    private static void decide(SwarmTransaction tx, ServiceInfo examined, Optional<String> failure) {
        UpdateInfo before = examined.checkedUpdate().orElseThrow();
        Optional<UpdateInfo> current = tx.service(examined.id())
                .flatMap(ServiceInfo::checkedUpdate)
                .filter(update -> update.startedAt().equals(before.startedAt()));
        if (current.isPresent() && failure.isPresent()) {
            tx.failUpdate(examined.id(), failure.get());
        } else if (current.isPresent() && current.get().checkpoint().equals(before.checkpoint())) {
            tx.passCheck(examined.id(), ReleaseOptions.MAX_ERROR_RATE);
        }
    }
}
