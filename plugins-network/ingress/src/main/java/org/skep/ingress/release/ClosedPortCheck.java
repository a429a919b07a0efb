package org.skep.ingress.release;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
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
import org.skep.api.swarm.ServiceOption;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.TaskInfo;
import org.skep.api.swarm.Topic;
import org.skep.api.swarm.UpdateInfo;
import org.skep.ingress.route.Route;
import org.skep.ingress.route.TaskProbe;
import org.skep.ingress.traffic.RequestResult;

/**
 * Holds the promotion of canaries that do not listen on the port of a route, and fails an update whose new task does not
 * listen in time. The proxy sends no requests to such a task, so the task has no errors. Canaries that listen, but
 * complete no request, are held and fail in the same way.
 */
@Component(service = Controller.class)
public final class ClosedPortCheck implements Controller {

    /** A task without a health check is running before its program listens. */
    private static final Duration MIN_TIMEOUT = Duration.ofMinutes(1);

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

    private static final Duration PROMOTION_POLL_INTERVAL = Duration.ofMillis(250);

    /** The nodes count their open requests every two seconds. */
    private static final Duration REPORT_DELAY = Duration.ofSeconds(4);

    /** The orchestrator adds this check to all canaries with routes. Users do not set the option. */
    static final ServiceOption OPEN_PORTS = ServiceOption.toggle("update.open-ports", "");

    private final NodeQueries queries;
    private final TaskProbe probe;

    /** By task ID. */
    private final Map<String, Instant> closedSince = new HashMap<>();

    /** By service ID. */
    private final Map<String, Instant> hangingSince = new HashMap<>();

    @Activate
    public ClosedPortCheck(@Reference NodeQueries queries, @Reference TaskProbe probe) {
        this.queries = queries;
        this.probe = probe;
    }

    @Override
    public String name() {
        return "closed-ports";
    }

    @Override
    public Set<Topic> topics() {
        return Set.of(Topic.SERVICES);
    }

    @Override
    public Optional<Duration> reconcile(Swarm swarm) throws InterruptedException {
        SwarmView view = swarm.localView();
        List<ServiceInfo> services = view.servicesBy(ServiceInfo.CHECKED_UPDATES).stream()
                .filter(service -> service.definition().option(Route.OPTION).isPresent())
                .filter(service -> service.checkedUpdate()
                        .filter(update -> !update.failed())
                        .isPresent())
                .toList();
        Map<String, ServiceInfo> newTasks = new HashMap<>();
        services.forEach(service -> view.tasks(service.id()).stream()
                .filter(task -> !task.outdated())
                .forEach(task -> newTasks.put(task.id(), service)));
        Map<String, Integer> closed = newTasks.isEmpty() ? Map.of() : probe.findClosedPorts(newTasks.keySet());
        closedSince.keySet().retainAll(closed.keySet());
        for (Map.Entry<String, Integer> task : closed.entrySet()) {
            failAfterTimeout(
                    swarm,
                    newTasks.get(task.getKey()),
                    closedSince.computeIfAbsent(task.getKey(), id -> swarm.now()),
                    "task " + task.getKey() + " has not accepted connections on port " + task.getValue(),
                    "check the route's port, or add a health check if the task starts slowly");
        }
        List<ServiceInfo> waiting = services.stream()
                .filter(service -> service.checkedUpdate()
                        .filter(update -> update.waitsFor(OPEN_PORTS))
                        .isPresent())
                .toList();
        Set<String> held = checkRequests(swarm, view, services);
        for (ServiceInfo service : waiting) {
            if (!held.contains(service.id())) {
                passIfListening(swarm, view, service);
            }
        }
        if (!waiting.isEmpty()) {
            return Optional.of(PROMOTION_POLL_INTERVAL);
        }
        return services.isEmpty() ? Optional.empty() : Optional.of(POLL_INTERVAL);
    }

    private void passIfListening(Swarm swarm, SwarmView view, ServiceInfo service) throws InterruptedException {
        List<String> canaries = view.tasks(service.id()).stream()
                .filter(task -> !task.outdated() && !task.stopping())
                .map(TaskInfo::id)
                .toList();
        if (probe.allListen(canaries)) {
            swarm.update(tx -> tx.service(service.id())
                    .filter(current -> current.checkedUpdate().equals(service.checkedUpdate()))
                    .ifPresent(current -> tx.passCheck(service.id(), OPEN_PORTS)));
        }
    }

    /** Fails the updates whose canaries hang. Returns the IDs of the services that must not be promoted yet. */
    private Set<String> checkRequests(Swarm swarm, SwarmView view, List<ServiceInfo> updating)
            throws InterruptedException {
        List<ServiceInfo> services = updating.stream()
                .filter(service -> service.checkedUpdate().orElseThrow().stage() == UpdateInfo.Stage.CANARIES_RUNNING)
                .toList();
        Map<String, RevisionTraffic> traffic =
                services.isEmpty() ? Map.of() : RevisionTraffic.collect(queries, view, services, swarm.now());
        hangingSince.keySet().retainAll(traffic.keySet());
        Set<String> held = new HashSet<>();
        for (ServiceInfo service : services) {
            RevisionTraffic requests = traffic.get(service.id());
            UpdateInfo update = service.checkedUpdate().orElseThrow();
            if (requests.hangs(hangingSince.containsKey(service.id()))) {
                failAfterTimeout(
                        swarm,
                        service,
                        hangingSince.computeIfAbsent(service.id(), id -> swarm.now()),
                        "the canaries have not completed their requests",
                        "see \"service logs\", or increase --update-monitor if requests take that long");
            } else if (requests.complete()) {
                hangingSince.remove(service.id());
            }
            boolean tooEarly = requests.total(RequestResult.ERROR).oldRequests() > 0
                    && update.checkpoint()
                            .filter(since -> swarm.now().isBefore(since.plus(REPORT_DELAY)))
                            .isPresent();
            if (update.promoted()
                    && (tooEarly || requests.completesNothing() || hangingSince.containsKey(service.id()))) {
                held.add(service.id());
            }
        }
        return held;
    }

    private static void failAfterTimeout(Swarm swarm, ServiceInfo service, Instant since, String problem, String hint)
            throws InterruptedException {
        UpdateInfo update = service.checkedUpdate().orElseThrow();
        Duration timeout = Collections.max(List.of(MIN_TIMEOUT, update.monitor()));
        if (swarm.now().isBefore(since.plus(timeout))) {
            return;
        }
        String reason = problem + " for " + timeout.toSeconds() + " s; " + hint;
        swarm.update(tx -> tx.service(service.id())
                .flatMap(ServiceInfo::checkedUpdate)
                .filter(current -> !current.failed() && current.startedAt().equals(update.startedAt()))
                .ifPresent(current -> tx.failUpdate(service.id(), reason)));
    }
}
