package org.skep.alerts.condition;

import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.alerts.state.NotifierStatus;
import org.skep.api.alert.Condition;
import org.skep.api.alert.ConditionSource;
import org.skep.api.swarm.NodeInfo;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;

/** The built-in conditions. */
@Component(service = ConditionSource.class)
public final class SwarmConditions implements ConditionSource {

    private final Swarm swarm;

    @Activate
    public SwarmConditions(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public String name() {
        return "swarm";
    }

    @Override
    public List<Condition> conditions() {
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
        view.services().forEach(services::check);
        new NodeConditions(view, lostNodeIds, conditions).check(nodes, services::stuckBecauseOf);
        view.backups().forEach(backup -> BackupConditions.check(backup, now, conditions));
        ReleaseConditions.check(view, conditions);
        return conditions.toList();
    }
}
