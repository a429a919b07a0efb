package org.skep.ingress.release;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.osgi.service.component.annotations.Component;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmTransaction;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.TaskInfo;
import org.skep.api.swarm.Topic;
import org.skep.api.swarm.UpdateInfo;
import org.skep.ingress.route.CanarySplit;
import org.skep.ingress.route.Route;

/** Publishes the share of the canaries to the nodes. The weight is a check, so no canary starts before that. */
@Component(service = Controller.class)
public final class CanarySplitController implements Controller {
    /** Replaces a watch of all tasks, which would also run this controller while there are no canaries. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    @Override
    public String name() {
        return "canary-weights";
    }

    @Override
    public Set<Topic> topics() {
        return Set.of(Topic.SERVICES);
    }

    @Override
    public Optional<Duration> reconcile(Swarm swarm) throws InterruptedException {
        SwarmView view = swarm.localView();
        Set<String> serviceIds = new TreeSet<>();
        view.resources(CanarySplit.TYPE).forEach(split -> serviceIds.add(split.name()));
        view.servicesBy(ServiceInfo.CHECKED_UPDATES).stream().forEach(service -> serviceIds.add(service.id()));
        for (String id : serviceIds) {
            swarm.update(tx -> publish(tx, id));
        }
        return serviceIds.isEmpty() ? Optional.empty() : Optional.of(POLL_INTERVAL);
    }

    private static void publish(SwarmTransaction tx, String id) {
        Optional<ServiceInfo> service = tx.service(id);
        Optional<UpdateInfo> update = service.flatMap(ServiceInfo::checkedUpdate);
        Optional<Double> percent = update.filter(found -> found.stage() != UpdateInfo.Stage.ROLLING)
                .flatMap(found -> percent(service.get()));
        if (percent.isPresent()) {
            List<String> stable = tx.tasks(id).stream()
                    .filter(task -> task.outdated() && !task.stopping())
                    .map(TaskInfo::id)
                    .sorted()
                    .toList();
            tx.put(CanarySplit.TYPE, id, new CanarySplit(percent.get(), stable));
        } else if (service.isEmpty()
                || tx.get(CanarySplit.TYPE, id)
                        .filter(split -> hasAbortedCanary(tx, id, split))
                        .isEmpty()) {
            tx.delete(CanarySplit.TYPE, id);
        }
        if (update.filter(found -> found.waitsFor(ReleaseOptions.CANARY_WEIGHT)).isPresent()) {
            tx.passCheck(id, ReleaseOptions.CANARY_WEIGHT);
        }
    }

    /** The canaries of a paused update keep running, so that users can examine them, but get no requests. */
    private static Optional<Double> percent(ServiceInfo service) {
        boolean paused = service.updateState() == ServiceInfo.UpdateState.PAUSED;
        return paused && service.effectiveDefinition().option(Route.OPTION).isPresent()
                ? Optional.of(0.0)
                : ReleaseOptions.percent(service.definition(), ReleaseOptions.CANARY_WEIGHT);
    }

    /** A canary keeps its share until it has stopped. */
    private static boolean hasAbortedCanary(SwarmView view, String id, CanarySplit split) {
        Set<String> stable = Set.copyOf(split.stableTasks());
        return view.tasks(id).stream()
                .anyMatch(task -> task.state() == TaskInfo.State.RUNNING
                        && !task.stopping()
                        && task.outdated()
                        && !stable.contains(task.id()));
    }
}
