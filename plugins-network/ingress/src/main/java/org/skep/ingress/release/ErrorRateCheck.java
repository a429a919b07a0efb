package org.skep.ingress.release;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.NodeQueries;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmTransaction;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.Topic;
import org.skep.api.swarm.UpdateInfo;
import org.skep.ingress.route.TaskProbe;

/**
 * The check {@code --update-max-error-rate}. Compares the revisions throughout an update, and passes a checkpoint after
 * the monitoring period. The counts are on the nodes, so a new leader continues the comparison. A checkpoint also
 * waits while a new task does not listen or canaries complete no request, until
 * {@link ClosedPortCheck} fails the update.
 */
@Component(service = Controller.class)
public final class ErrorRateCheck implements Controller {
    /** A bad revision fails requests for about this long after there is enough evidence. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    /** How much longer a checkpoint waits for new tasks that have had requests, but no success. */
    private static final Duration FIRST_SUCCESS_TIMEOUT = Duration.ofSeconds(30);

    private final NodeQueries queries;
    private final TaskProbe probe;

    @Activate
    public ErrorRateCheck(@Reference NodeQueries queries, @Reference TaskProbe probe) {
        this.queries = queries;
        this.probe = probe;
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
        List<ServiceInfo> services = view.servicesBy(ServiceInfo.CHECKED_UPDATES).stream()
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
        Map<String, RevisionTraffic> traffic = RevisionTraffic.collect(queries, view, services, now);
        for (ServiceInfo service : services) {
            RevisionTraffic requests = traffic.get(service.id());
            Optional<String> failure = ReleaseOptions.percent(service.definition(), ReleaseOptions.MAX_ERROR_RATE)
                    .map(requests::findFailure)
                    .orElse(Optional.of(
                            "the value of " + ReleaseOptions.MAX_ERROR_RATE.flag() + " is not a percentage"));
            if (failure.isPresent()
                    || isMonitored(service.checkedUpdate().orElseThrow(), requests, now)
                            && probe.findClosedPorts(requests.tasks().newTasks())
                                    .isEmpty()) {
                swarm.update(tx -> decide(tx, service, failure));
            }
        }
        return Optional.of(POLL_INTERVAL);
    }

    private static boolean isMonitored(UpdateInfo update, RevisionTraffic traffic, Instant now) {
        Duration period = update.monitor().plus(traffic.lacksSuccess() ? FIRST_SUCCESS_TIMEOUT : Duration.ZERO);
        // The node that does not respond may be the only node with requests.
        return update.waitsFor(ReleaseOptions.MAX_ERROR_RATE)
                && (traffic.tasks().newTasks().isEmpty()
                        || traffic.complete()
                                && (update.stage() == UpdateInfo.Stage.ROLLING || !traffic.completesNothing())
                                && !now.isBefore(
                                        update.checkpoint().orElseThrow().plus(period)));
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
