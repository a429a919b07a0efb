package org.skep.file.backups;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.alert.Condition;
import org.skep.api.alert.ConditionSource;
import org.skep.api.alert.Severity;
import org.skep.api.swarm.NodeInfo;
import org.skep.api.swarm.NodeQueries;
import org.skep.api.swarm.Swarm;

/** Reports the managers whose {@link ScheduledBackups} fail. */
@Component
public final class FileBackupConditions implements ConditionSource {

    private final Swarm swarm;
    private final NodeQueries queries;

    /** The last response by node ID, so that an alert does not resolve because its manager is unreachable. */
    private final Map<String, String> failures = new HashMap<>();

    @Activate
    public FileBackupConditions(@Reference Swarm swarm, @Reference NodeQueries queries) {
        this.swarm = swarm;
        this.queries = queries;
    }

    @Override
    public String name() {
        return "file-backups";
    }

    @Override
    public synchronized List<Condition> conditions() {
        List<NodeInfo> managers =
                swarm.localView().nodes().stream().filter(NodeInfo::manager).toList();
        failures.keySet().retainAll(managers.stream().map(NodeInfo::id).toList());
        try {
            queries.send(
                            ScheduledBackups.QUERY,
                            new ScheduledBackups.Request(),
                            managers.stream().filter(node -> !node.down()).toList())
                    .values()
                    .forEach((id, status) -> failures.put(id, status.failure()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return managers.stream()
                .filter(node -> !failures.getOrDefault(node.id(), "").isEmpty())
                .map(node -> new Condition(
                        "file-backup-failed",
                        node.hostname(),
                        Optional.empty(),
                        Severity.WARNING,
                        "The scheduled file backup of manager " + node.hostname() + " failed: "
                                + failures.get(node.id()),
                        Duration.ZERO))
                .toList();
    }
}
