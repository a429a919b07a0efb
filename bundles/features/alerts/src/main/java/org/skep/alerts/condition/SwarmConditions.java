package org.skep.alerts.condition;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.alerts.state.NotifierStatus;
import org.skep.api.alert.Condition;
import org.skep.api.alert.ConditionSource;
import org.skep.api.alert.ConditionTracker;
import org.skep.api.swarm.Index;
import org.skep.api.swarm.NodeInfo;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmChanges;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.WorkQueue;

/** The built-in conditions. */
@Component(service = ConditionSource.class)
public final class SwarmConditions implements ConditionSource {

    private static final Index<ServiceInfo> GLOBAL =
            Index.matching(service -> switch (service.definition().mode()) {
                case GLOBAL, GLOBAL_JOB -> true;
                case REPLICATED, REPLICATED_JOB -> false;
            });

    private final Swarm swarm;
    private final WorkQueue changedServices = new WorkQueue(SwarmConditions::affectedServices);
    private final ConditionTracker backups = new ConditionTracker(SwarmChanges::volumeNames);
    private final ConditionTracker stacks = new ConditionTracker(SwarmChanges::stackNames);

    @Activate
    public SwarmConditions(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public String name() {
        return "swarm";
    }

    @Override
    public synchronized List<Condition> conditions() {
        SwarmView view = swarm.localView();
        Instant now = swarm.now();
        ConditionList conditions = new ConditionList(view);
        NotifierStatus.all(view).forEach(notifier -> NotifierConditions.check(notifier, conditions));
        List<NodeInfo> nodes = view.nodes();
        // A drained node is down for maintenance, and has no tasks to lose.
        Set<String> lostNodeIds = nodes.stream()
                .filter(node -> node.down() && !node.drained())
                .map(NodeInfo::id)
                .collect(Collectors.toSet());
        ServiceConditions services = new ServiceConditions(view, now, lostNodeIds, conditions);
        checkServices(view, now, services);
        new NodeConditions(view, lostNodeIds, conditions).check(nodes, services::stuckBecauseOf);
        backups.conditions(
                        view,
                        now,
                        (volume, found) ->
                                view.backup(volume).flatMap(backup -> BackupConditions.check(backup, now, found)))
                .forEach(conditions::add);
        stacks.conditions(view, now, (stack, found) -> {
                    ReleaseConditions.check(view.releases(stack)).ifPresent(found);
                    return Optional.empty();
                })
                .forEach(conditions::add);
        return conditions.toList();
    }

    private void checkServices(SwarmView view, Instant now, ServiceConditions services) {
        List<String> ids = changedServices.pending(view, now);
        Set<String> unhealthy = new HashSet<>();
        for (ServiceInfo service : ids.stream()
                .flatMap(id -> view.service(id).stream())
                .sorted(Comparator.comparing(ServiceInfo::name))
                .toList()) {
            if (!services.check(service)) {
                unhealthy.add(service.id());
            }
        }
        ids.forEach(id -> changedServices.done(id, Optional.of(now).filter(again -> unhealthy.contains(id))));
    }

    /** Any node affects the global services. The tasks on a lost or drained node may stay unchanged. */
    private static List<String> affectedServices(SwarmChanges changes) {
        SwarmView view = changes.view();
        boolean mayLoseTasks = changes.nodeIds().stream()
                .anyMatch(id -> view.node(id)
                        .filter(node -> !node.down() && !node.drained())
                        .isEmpty());
        Stream<ServiceInfo> ofNodes = mayLoseTasks
                ? view.services().stream()
                : changes.nodeIds().isEmpty() ? Stream.empty() : view.servicesBy(GLOBAL).stream();
        return Stream.of(
                        changes.serviceIds().stream(),
                        changes.serviceIdsOfTasks().stream(),
                        ofNodes.map(ServiceInfo::id))
                .flatMap(Function.identity())
                .toList();
    }
}
