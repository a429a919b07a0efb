package org.skep.backups.restore;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.NodeQueries;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.Topic;
import org.skep.backups.node.NodeDisk;
import org.skep.backups.state.BackupJob;
import org.skep.backups.state.Restore;
import org.skep.control.Control;
import org.skep.control.access.Principal;
import org.skep.control.server.ManagerStore;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Volume;
import org.skep.protocol.volume.PendingRestore;
import org.skep.protocol.volume.SwarmRestoreMode;
import org.skep.protocol.volume.VolumeSnapshotRequest;
import org.skep.rules.volume.DeletionRules;
import org.skep.store.View;

/** Restores the volumes that wait for a snapshot. All progress is in the volumes, so any leader can continue. */
@Component
public final class RestoreController implements Controller {

    private static final int MAX_RESTORES_PER_NODE = 2;
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

    private final ManagerStore store;
    private final Control control;
    private final NodeQueries queries;

    @Activate
    public RestoreController(
            @Reference ManagerStore store, @Reference Control control, @Reference NodeQueries queries) {
        this.store = store;
        this.control = control.withDefault(Principal.DAEMON);
        this.queries = queries;
    }

    @Override
    public String name() {
        return "restore";
    }

    @Override
    public Set<Topic> topics() {
        return Set.of(Topic.VOLUMES, Topic.NODES);
    }

    @Override
    public Optional<Duration> reconcile(Swarm swarm) throws InterruptedException {
        Optional<Restore> restore = Restore.of(swarm.localView()).filter(stored -> !stored.complete());
        View view = store.localView();
        List<PendingVolume> pending = PendingVolume.all(view);
        if (pending.isEmpty()) {
            if (restore.isPresent()) {
                complete(swarm, restore.get());
            }
            return Optional.empty();
        }
        place(
                view,
                pending.stream().filter(volume -> needsNode(volume, view)).toList(),
                restore.map(Restore::minNodes).orElse(1));
        startRestores(swarm.now());
        return Optional.of(RETRY_INTERVAL);
    }

    /** A volume keeps its node while the node reconnects to a new leader. */
    private static boolean needsNode(PendingVolume volume, View view) {
        return !volume.isBusy()
                && view.nodes()
                        .get(volume.nodeId())
                        .filter(node -> node.getStatus().getState() != NodeStatus.State.DOWN
                                && node.getSpec().getAvailability() == NodeSpec.Availability.ACTIVE)
                        .isEmpty();
    }

    private void place(View view, List<PendingVolume> unplaced, int minNodes) throws InterruptedException {
        List<Node> nodes = VolumePlacer.usableNodes(view);
        if (nodes.size() < minNodes) {
            change(unplaced, pending -> pending.setObstacle(nodes.size() + " of " + minNodes + " nodes are ready"));
        } else if (!unplaced.isEmpty()) {
            for (VolumePlacer.Placement placement :
                    new VolumePlacer(view, nodes).place(unplaced, requests -> queries.send(NodeDisk.QUERY, requests))) {
                change(placement.group().volumes(), pending -> {
                    pending.setObstacle(placement.obstacle());
                    // The node has no other data, so whatever a later attempt finds there is from an interrupted
                    // attempt.
                    placement
                            .node()
                            .ifPresent(node -> pending.getSelectionBuilder()
                                    .setNode(node.getId())
                                    .setOverwrite(true));
                });
            }
        }
    }

    private void startRestores(Instant now) {
        View view = store.localView();
        Map<String, List<PendingVolume>> byNode =
                PendingVolume.all(view).stream().collect(Collectors.groupingBy(PendingVolume::nodeId));
        for (Node node : VolumePlacer.usableNodes(view)) {
            List<PendingVolume> volumes = byNode.getOrDefault(node.getId(), List.of());
            volumes.stream()
                    .filter(volume -> volume.isBusy() || volume.nextAttempt().isAfter(now))
                    .forEach(volume -> change(
                            List.of(volume), pending -> pending.setObstacle(volume.isBusy() ? "" : volume.failure())));
            long running = volumes.stream().filter(PendingVolume::isBusy).count();
            volumes.stream()
                    .filter(volume -> !volume.isBusy() && !volume.nextAttempt().isAfter(now))
                    .limit(Math.max(0, MAX_RESTORES_PER_NODE - running))
                    .forEach(this::startRestore);
        }
    }

    private void startRestore(PendingVolume pending) {
        Volume volume = pending.volume();
        try {
            control.leader()
                    .call(leader -> leader.restoreVolume(VolumeSnapshotRequest.newBuilder()
                            .setReference(volume.getId())
                            .setSelection(volume.getPendingRestore().getSelection())
                            .setPending(true)
                            .build()));
        } catch (SkepException e) {
            change(List.of(pending), changed -> changed.setObstacle(e.line()));
        }
    }

    /** Skips a volume whose restore a command has ended or replaced meanwhile. */
    private void change(List<PendingVolume> volumes, Consumer<PendingRestore.Builder> change) {
        store.updateWithoutCapacityCheck(tx -> {
            for (PendingVolume pending : volumes) {
                tx.volumes()
                        .get(pending.volume().getId())
                        .filter(stored -> new PendingVolume(stored).snapshot().equals(pending.snapshot()))
                        .map(Volume::toBuilder)
                        .ifPresent(changed -> {
                            change.accept(changed.getPendingRestoreBuilder());
                            tx.update(changed.build());
                        });
            }
            return null;
        });
    }

    private void complete(Swarm swarm, Restore restore) throws InterruptedException {
        store.updateWithoutCapacityCheck(tx -> {
            tx.cluster()
                    .filter(cluster -> cluster.getRestoreMode() == SwarmRestoreMode.RESTORING)
                    .ifPresent(cluster ->
                            tx.update(cluster.toBuilder().clearRestoreMode().build()));
            return null;
        });
        swarm.update(tx -> {
            tx.put(
                    Restore.TYPE,
                    Restore.NAME,
                    new Restore(restore.repository(), restore.backup(), restore.minNodes(), true));
            // The missed backups would stop the starting services, and expire backups before a user has checked the
            // data.
            tx.resources(BackupJob.SETTINGS)
                    .forEach(settings -> tx.put(
                            BackupJob.SETTINGS,
                            settings.name(),
                            settings.value().dueAfter(swarm.now())));
            tx.event("restore", DeletionRules.shortId(restore.backup()), Map.of());
        });
    }
}
