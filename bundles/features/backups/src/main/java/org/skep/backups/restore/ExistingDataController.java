package org.skep.backups.restore;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.NodeQueries;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.Topic;
import org.skep.backups.coverage.DataInventory;
import org.skep.backups.node.NodeDisk;
import org.skep.backups.state.ExistingData;
import org.skep.backups.state.Restore;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.volume.VolumeNodes;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.store.Transaction;
import org.skep.store.View;

/**
 * Searches each node of a restored swarm once for the data of volumes. The node may be an old host with newer data than
 * the backup. No move or restore replaces a recorded copy.
 */
@Component
public final class ExistingDataController implements Controller {

    private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

    private final ManagerStore store;
    private final NodeQueries queries;

    @Activate
    public ExistingDataController(@Reference ManagerStore store, @Reference NodeQueries queries) {
        this.store = store;
        this.queries = queries;
    }

    @Override
    public String name() {
        return "existing-data";
    }

    @Override
    public Set<Topic> topics() {
        return Set.of(Topic.NODES);
    }

    @Override
    public Optional<Duration> reconcile(Swarm swarm) throws InterruptedException {
        SwarmView plugin = swarm.localView();
        if (Restore.of(plugin).isEmpty()) {
            return Optional.empty();
        }
        View view = store.localView();
        NodeDisk.Request request = new NodeDisk.Request(
                view.volumes().all().stream()
                        .filter(DataInventory::hasLocalData)
                        .map(Names::of)
                        .toList(),
                List.of());
        NodeQueries.Responses<NodeDisk.Report> reports = queries.send(
                NodeDisk.QUERY,
                view.nodes().all().stream()
                        .filter(node -> VolumeNodes.isReady(node)
                                && plugin.get(ExistingData.TYPE, node.getId()).isEmpty())
                        .collect(Collectors.toMap(Node::getId, node -> request)));
        for (Map.Entry<String, NodeDisk.Report> report : reports.values().entrySet()) {
            Node node = view.nodes().get(report.getKey()).orElseThrow();
            List<String> found = store.updateWithoutCapacityCheck(
                    tx -> record(tx, node, report.getValue().withData()));
            swarm.update(tx -> tx.put(ExistingData.TYPE, node.getId(), new ExistingData(found)));
        }
        return reports.errors().isEmpty() ? Optional.empty() : Optional.of(RETRY_DELAY);
    }

    /** Returns the IDs of the volumes whose copies tasks do not use. */
    private static List<String> record(Transaction tx, Node node, List<String> names) {
        List<Volume> unused = names.stream()
                .flatMap(name -> tx.volumes().named(name).stream())
                .filter(volume -> !new PendingVolume(volume).nodeId().equals(node.getId())
                        && VolumeLocations.find(volume, node.getId())
                                .filter(copy -> copy.getState() != VolumeLocation.State.OUTDATED)
                                .isEmpty())
                .toList();
        unused.forEach(volume -> tx.update(VolumeLocations.with(volume, node, VolumeLocation.State.OUTDATED)));
        return unused.stream().map(Volume::getId).toList();
    }
}
