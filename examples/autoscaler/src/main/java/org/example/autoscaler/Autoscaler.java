package org.example.autoscaler;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.example.autoscaler.Recommender.Decision;
import org.osgi.service.component.annotations.Component;
import org.skep.api.SkepException;
import org.skep.api.runtime.TaskUsage;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.Index;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmTransaction;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.TaskInfo;
import org.skep.api.swarm.Topic;

/** Measures and scales the services that have the option {@code --autoscale}. */
@Component
public final class Autoscaler implements Controller {

    private static final Index<ServiceInfo> SCALED =
            Index.matching(service -> service.definition().option(AutoscaleExtension.OPTION).isPresent());

    private final Map<String, Recommender> recommenders = new HashMap<>();

    @Override
    public String name() {
        return "autoscaler";
    }

    @Override
    public Set<Topic> topics() {
        return Set.of();
    }

    @Override
    public void start() {
        recommenders.clear();
    }

    @Override
    public Optional<Duration> reconcile(Swarm swarm) throws InterruptedException {
        SwarmView view = swarm.view();
        Instant now = swarm.now().truncatedTo(ChronoUnit.SECONDS);
        List<ServiceInfo> services = view.servicesBy(SCALED).stream().toList();
        List<String> ids = services.stream().map(ServiceInfo::id).toList();
        recommenders.keySet().retainAll(ids);
        swarm.update(tx -> tx.resources(Status.TYPE).stream()
                .filter(status -> !ids.contains(status.name()))
                .forEach(status -> tx.delete(Status.TYPE, status.name())));
        // One request for all services, so that an unreachable node delays a round only once.
        List<String> running = ids.stream()
                .flatMap(id -> tasks(view, id).stream())
                .filter(task -> task.state() == TaskInfo.State.RUNNING)
                .map(TaskInfo::id)
                .toList();
        Map<String, TaskUsage> usage = running.isEmpty() ? Map.of() : swarm.usage(running);
        for (ServiceInfo service : services) {
            try {
                Decision decision = decide(view, service, usage, now);
                swarm.update(tx -> apply(tx, service, decision, now));
            } catch (SkepException e) {
                // One invalid service must not stop the others. If the leadership has ended, this update throws too.
                Decision failure = new Decision(service.definition().replicas(), "cannot scale: " + e.line(), "");
                swarm.update(tx -> apply(tx, service, failure, now));
            }
        }
        return Optional.of(Duration.parse("PT" + view.setting(AutoscaleExtension.INTERVAL)));
    }

    private Decision decide(SwarmView view, ServiceInfo service, Map<String, TaskUsage> usage, Instant now) {
        Policy policy = Policy.of(service.definition());
        long replicas = service.definition().replicas();
        if (replicas == 0) {
            recommenders.remove(service.id());
            return new Decision(0, "off while the service has no replicas", "");
        }
        Duration window = Duration.parse("PT" + view.setting(AutoscaleExtension.WINDOW));
        Recommender recommender = recommenders.computeIfAbsent(service.id(), id -> new Recommender());
        return recommender.decide(policy, replicas, tasks(view, service.id()), usage, now, window);
    }

    private static List<TaskInfo> tasks(SwarmView view, String serviceId) {
        return view.tasks(serviceId).stream().filter(task -> !task.stopping()).toList();
    }

    private static void apply(SwarmTransaction tx, ServiceInfo service, Decision decision, Instant now) {
        // A user's change during the measurement takes precedence.
        if (tx.service(service.id()).filter(current -> current.revision() == service.revision()).isEmpty()) {
            return;
        }
        Optional<String> lastChange = tx.get(Status.TYPE, service.id()).flatMap(Status::lastChange);
        long from = service.definition().replicas();
        long to = decision.replicas();
        if (to != from) {
            tx.scale(service.id(), to, AutoscaleExtension.OPTION);
            tx.event("scale", service.name(), Map.of("from", Long.toString(from), "to", Long.toString(to)));
            lastChange = Optional.of("scaled from " + from + " to " + to + " at " + now + ": " + decision.reason());
        }
        tx.put(Status.TYPE, service.id(), new Status(decision.state(), lastChange));
    }
}
