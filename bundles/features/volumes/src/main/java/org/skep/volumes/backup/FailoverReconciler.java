package org.skep.volumes.backup;

import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.skep.api.SkepException;
import org.skep.api.util.Backoff;
import org.skep.control.server.volume.SwarmBackupSchedules;
import org.skep.protocol.Cluster;
import org.skep.protocol.Ids;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.upgrade.Upgrade;
import org.skep.protocol.volume.Failover;
import org.skep.protocol.volume.RecoveryPoint;
import org.skep.protocol.volume.SnapshotSelection;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.rules.UpgradeOrder;
import org.skep.rules.volume.VolumeLease;
import org.skep.store.Change;
import org.skep.store.Kind;
import org.skep.store.Store;
import org.skep.store.TableIndex;
import org.skep.store.View;
import org.skep.store.loop.Loop;
import org.skep.store.loop.Loops;
import org.skep.store.loop.Reconciler;
import org.skep.store.loop.StoreLoop;
import org.skep.store.loop.Timers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queues the restores of the policy {@code restore}. Each leader counts the time of an outage from zero, so that the
 * nodes have that time to return after the swarm had no leader. It counts ticks, because a clock may jump after a boot.
 */
@Component(service = {})
@SatisfyingConditionTarget("(osgi.condition.id=skep.leader)")
public final class FailoverReconciler implements Reconciler {
    private static final TableIndex<Volume> WITH_POLICY = TableIndex.matching(FailoverRules::hasPolicy);

    private static final Duration TICK = Duration.ofSeconds(1);
    /** Each attempt may download the volumes again. */
    private static final Backoff RETRIES = new Backoff(Duration.ofSeconds(5), Duration.ofMinutes(10));

    private static final Logger LOG = LoggerFactory.getLogger(FailoverReconciler.class);

    private final Store store;
    private final Loop loop;

    @Reference(policy = ReferencePolicy.DYNAMIC)
    private final List<SwarmBackupSchedules> schedules = new CopyOnWriteArrayList<>();

    /** By volume ID. */
    private final Map<String, Outage> outages = new HashMap<>();

    private StoreLoop storeLoop;
    private Timers timers;
    private boolean ticking;

    private static final class Outage {
        final String nodeId;
        final Instant failedAt;
        Duration elapsed = Duration.ZERO;
        Duration nextAttempt = Duration.ZERO;
        Duration backoff = RETRIES.first();
        int attempts;

        Outage(String nodeId, Instant failedAt) {
            this.nodeId = nodeId;
            this.failedAt = failedAt;
        }
    }

    @Activate
    public FailoverReconciler(@Reference Store store, @Reference Loops loops) {
        this.store = store;
        this.loop = loops.open("skep-volume-failover");
    }

    @Activate
    public void start() {
        storeLoop = new StoreLoop(loop, store, EnumSet.of(Kind.VOLUME, Kind.NODE, Kind.CLUSTER), this);
    }

    @Deactivate
    public void close() {
        storeLoop.close();
        loop.close();
    }

    @Override
    public void attach(Timers attached) {
        timers = attached;
    }

    @Override
    public void resync(View view) {
        outages.clear();
        ticking = false;
        observe(view);
    }

    @Override
    public void changed(View view, List<Change> changes) {
        observe(view);
    }

    private void observe(View view) {
        FailoverRules rules = new FailoverRules(view, schedules);
        Map<String, Outage> before = Map.copyOf(outages);
        outages.clear();
        view.volumes().by(WITH_POLICY).stream()
                .forEach(volume -> lostNode(view, volume).ifPresent(nodeId -> {
                    Optional<Outage> known = Optional.ofNullable(before.get(volume.getId()))
                            .filter(outage -> outage.nodeId.equals(nodeId));
                    Instant failedAt = rules.failureTime(
                            nodeId, known.map(outage -> outage.failedAt).orElse(timers.now()));
                    outages.put(
                            volume.getId(),
                            known.filter(outage -> outage.failedAt.equals(failedAt))
                                    .orElseGet(() -> new Outage(nodeId, failedAt)));
                }));
        if (!ticking && !outages.isEmpty()) {
            ticking = true;
            timers.after(TICK, this::tick);
        }
    }

    /** Returns the ID of the volume's node if that node is down or removed, and no reboot or upgrade restarts it. */
    private static Optional<String> lostNode(View view, Volume volume) {
        Upgrade upgrade = view.cluster()
                .map(Cluster::getUpgrade)
                .filter(UpgradeOrder::underWay)
                .orElse(Upgrade.getDefaultInstance());
        return Optional.of(VolumeLocations.current(volume))
                .filter(current -> current.size() == 1)
                .map(current -> current.get(0).getNodeId())
                .filter(id -> !upgrade.getRestartingList().contains(id)
                        && !upgrade.getStoppingList().contains(id))
                .filter(id -> view.nodes().get(id).stream()
                        .allMatch(node -> node.getStatus().getState() == NodeStatus.State.DOWN
                                && !node.getSpec().getKeepVolumes()));
    }

    private void tick() throws InterruptedException {
        ticking = false;
        outages.values().forEach(outage -> outage.elapsed = outage.elapsed.plus(TICK));
        observe(store.view());
        for (String volumeId : new TreeSet<>(outages.keySet())) {
            View view = store.view();
            Optional<FailoverRules.Group> group =
                    view.volumes().get(volumeId).flatMap(volume -> FailoverRules.group(view, volume));
            if (group.isPresent()) {
                restoreIfDue(view, group.get(), outages.get(volumeId));
            }
        }
    }

    private void restoreIfDue(View view, FailoverRules.Group group, Outage outage) throws InterruptedException {
        if (!group.volumes().stream()
                .allMatch(volume ->
                        VolumeLease.isIdle(volume) && BackupRuns.active(volume).isEmpty())) {
            if (BackupRuns.active(group.volumes().get(0))
                    .filter(VolumeBackupRun::hasFailover)
                    .isPresent()) {
                outage.nextAttempt = outage.elapsed.plus(outage.backoff);
            }
            return;
        }
        if (group.delay().filter(delay -> outage.elapsed.compareTo(delay) >= 0).isEmpty()
                || outage.elapsed.compareTo(outage.nextAttempt) < 0
                || !group.source().getNodeId().equals(outage.nodeId)
                || group.tasks(view).isEmpty()) {
            return;
        }
        FailoverRules rules = new FailoverRules(view, schedules);
        FailoverRules.Plan plan;
        List<Node> destinations;
        try {
            plan = rules.plan(group, outage.failedAt);
            destinations = rules.destinations(group, outage.attempts + 1);
        } catch (SkepException e) {
            // The data table and an alert report the obstacle.
            return;
        }
        Node destination = destinations.get(outage.attempts % destinations.size());
        if (queue(group, plan, destination, outage)) {
            LOG.warn(
                    "restoring volume {} on node {}, because node {} is down",
                    Names.of(group.volumes().get(0)),
                    Names.of(destination),
                    VolumeLocations.nodeName(group.source()));
            group.volumes().stream()
                    .map(volume -> outages.get(volume.getId()))
                    .filter(Objects::nonNull)
                    .forEach(each -> {
                        each.nextAttempt = each.elapsed.plus(each.backoff);
                        each.backoff = RETRIES.next(each.backoff);
                        each.attempts++;
                    });
        }
    }

    /** Writes nothing if a volume has changed since the plan. */
    private boolean queue(FailoverRules.Group group, FailoverRules.Plan plan, Node destination, Outage outage)
            throws InterruptedException {
        String id = Ids.random();
        return store.update(tx -> {
            if (!group.volumes().stream()
                    .allMatch(volume -> tx.volumes().get(volume.getId()).equals(Optional.of(volume)))) {
                return false;
            }
            for (Volume volume : group.volumes()) {
                RecoveryPoint point = plan.points().get(volume.getId());
                VolumeBackupRun.Builder run = VolumeBackupRun.newBuilder()
                        .setId(id)
                        .setRestore(SnapshotSelection.newBuilder()
                                .setTarget(point.getTarget())
                                .setSourceVolume(Names.of(volume))
                                .setSnapshot(point.getSnapshotId())
                                .setNode(destination.getId()))
                        .setFailover(Failover.newBuilder()
                                .setNodeId(outage.nodeId)
                                .setHostname(VolumeLocations.nodeName(group.source()))
                                .setFailedAt(Times.timestamp(outage.failedAt))
                                .setPoint(point));
                tx.update(BackupRuns.queue(volume, run, timers.now()));
            }
            return true;
        });
    }

    @Override
    public String toString() {
        return "automatic restores";
    }
}
