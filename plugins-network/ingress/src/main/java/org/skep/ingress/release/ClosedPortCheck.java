package org.skep.ingress.release;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.ServiceOption;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.TaskInfo;
import org.skep.api.swarm.Topic;
import org.skep.api.swarm.UpdateInfo;
import org.skep.ingress.route.Route;
import org.skep.ingress.route.TaskProbe;

/**
 * Holds the promotion of canaries that do not listen on the port of a route, and fails an update whose new task does not
 * listen in time. The proxy sends no requests to such a task, so the task has no errors.
 */
@Component(service = Controller.class)
public final class ClosedPortCheck implements Controller {

    /** A task without a health check is running before its program listens. */
    private static final Duration MIN_TIMEOUT = Duration.ofMinutes(1);

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

    private static final Duration PROMOTION_POLL_INTERVAL = Duration.ofMillis(250);

    /** The orchestrator adds this check to all canaries with routes. Users do not set the option. */
    private static final ServiceOption OPEN_PORTS = ServiceOption.toggle("update.open-ports", "");

    private final TaskProbe probe;

    /** By task ID. */
    private final Map<String, Instant> closedSince = new HashMap<>();

    @Activate
    public ClosedPortCheck(@Reference TaskProbe probe) {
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
        List<ServiceInfo> services = view.services().stream()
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
            failAfterTimeout(swarm, newTasks.get(task.getKey()), task.getKey(), task.getValue());
        }
        List<ServiceInfo> waiting = services.stream()
                .filter(service -> service.checkedUpdate()
                        .filter(update -> update.waitsFor(OPEN_PORTS))
                        .isPresent())
                .toList();
        for (ServiceInfo service : waiting) {
            passIfListening(swarm, view, service);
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

    private void failAfterTimeout(Swarm swarm, ServiceInfo service, String taskId, int port)
            throws InterruptedException {
        UpdateInfo update = service.checkedUpdate().orElseThrow();
        Duration timeout = Collections.max(List.of(MIN_TIMEOUT, update.monitor()));
        if (swarm.now()
                .isBefore(closedSince.computeIfAbsent(taskId, id -> swarm.now()).plus(timeout))) {
            return;
        }
        String reason = "task " + taskId + " has not accepted connections on port " + port + " for "
                + timeout.toSeconds() + " s; check the route's port, or add a health check if the task starts slowly";
        swarm.update(tx -> tx.service(service.id())
                .flatMap(ServiceInfo::checkedUpdate)
                .filter(current -> !current.failed() && current.startedAt().equals(update.startedAt()))
                .ifPresent(current -> tx.failUpdate(service.id(), reason)));
    }
}
