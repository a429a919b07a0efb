package org.skep.ingress.drain;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.Index;
import org.skep.api.swarm.NodeInfo;
import org.skep.api.swarm.NodeQueries;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmChanges;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.TaskInfo;
import org.skep.api.swarm.Topic;
import org.skep.api.swarm.WorkQueue;
import org.skep.api.text.Durations;
import org.skep.ingress.route.ProxySettings;
import org.skep.ingress.route.Site;
import org.skep.ingress.traffic.SwarmTraffic;

/** Asks the proxies about the routed tasks that must stop, and publishes the tasks that no proxy uses. */
@Component(service = Controller.class)
public final class DrainController implements Controller {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(2);

    /** Keeps the resource within its size limit. Further tasks follow when these tasks have stopped. */
    private static final int MAX_TASKS = 5_000;

    private static final Index<ServiceInfo> WITH_GRACE_PERIOD = Index.matching(
            service -> service.definition().option(DrainOption.GRACE_PERIOD).isPresent());

    private final NodeQueries queries;
    private final WorkQueue queue = new WorkQueue(SwarmChanges::serviceIdsOfTasks);

    /** The IDs of the services that may have stopping tasks. */
    private final Set<String> services = new HashSet<>();

    @Activate
    public DrainController(@Reference NodeQueries queries) {
        this.queries = queries;
    }

    @Override
    public String name() {
        return "open-requests";
    }

    @Override
    public Set<Topic> topics() {
        return Set.of(Topic.SERVICES, Topic.TASKS, Topic.RESOURCES);
    }

    @Override
    public Optional<Duration> reconcile(Swarm swarm) throws InterruptedException {
        SwarmView view = swarm.localView();
        Optional<RequestDrain> stored = view.get(RequestDrain.TYPE, RequestDrain.NAME);
        if (ProxySettings.of(view).isEmpty()) {
            if (stored.isPresent()) {
                swarm.update(tx -> tx.delete(RequestDrain.TYPE, RequestDrain.NAME));
            }
            return Optional.empty();
        }
        for (String id : queue.pending(view, swarm.now())) {
            services.add(id);
            queue.done(id, Optional.empty());
        }
        Set<String> published = Set.copyOf(stored.map(RequestDrain::idleTasks).orElse(List.of()));
        Set<String> idle = findStoppingTasks(view);
        Set<String> busy = findBusy(
                view, idle.stream().filter(id -> !published.contains(id)).toList());
        idle.removeAll(busy);

        RequestDrain drain = new RequestDrain(
                gracePeriods(view), idle.stream().limit(MAX_TASKS).toList());
        // The IDs of stopped tasks do no harm, so they stay until the next write.
        if (!published.containsAll(drain.idleTasks())
                || !stored.map(RequestDrain::gracePeriods).equals(Optional.of(drain.gracePeriods()))) {
            swarm.update(tx -> tx.put(RequestDrain.TYPE, RequestDrain.NAME, drain));
        }
        return busy.isEmpty() ? Optional.empty() : Optional.of(POLL_INTERVAL);
    }

    private Set<String> findStoppingTasks(SwarmView view) {
        List<TaskInfo> stopping = services.stream()
                .filter(id -> Site.ofService(view, id).findAny().isPresent())
                .flatMap(id -> view.tasks(id).stream())
                .filter(task -> task.stopping() && task.state() == TaskInfo.State.RUNNING)
                .toList();
        services.retainAll(stopping.stream().map(TaskInfo::serviceId).collect(Collectors.toSet()));
        return stopping.stream().map(TaskInfo::id).collect(Collectors.toCollection(TreeSet::new));
    }

    /** The proxy of a node that does not respond may still run, and may use any task. */
    private Set<String> findBusy(SwarmView view, List<String> tasks) throws InterruptedException {
        if (tasks.isEmpty()) {
            return Set.of();
        }
        BusyTasks request = new BusyTasks(tasks);
        NodeQueries.Responses<BusyTasks> responses = queries.send(
                BusyTasks.QUERY,
                SwarmTraffic.proxyNodes(view).stream().collect(Collectors.toMap(NodeInfo::id, node -> request)),
                QUERY_TIMEOUT);
        return responses.errors().isEmpty()
                ? responses.values().values().stream()
                        .flatMap(response -> response.ids().stream())
                        .collect(Collectors.toSet())
                : Set.copyOf(tasks);
    }

    private static Map<String, Duration> gracePeriods(SwarmView view) {
        Map<String, Duration> periods = new HashMap<>();
        view.servicesBy(WITH_GRACE_PERIOD).stream()
                .forEach(service -> service.definition()
                        .option(DrainOption.GRACE_PERIOD)
                        .flatMap(Durations::tryParse)
                        .ifPresent(period -> periods.put(service.id(), period)));
        return periods;
    }
}
