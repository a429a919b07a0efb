package org.skep.volumes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.osgi.service.component.ComponentConstants.DEACTIVATION_REASON_REFERENCE;

import com.google.protobuf.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.skep.allocator.Allocator;
import org.skep.api.node.Endpoint;
import org.skep.api.node.SwarmMembership;
import org.skep.control.server.ManagerDriverRegistry;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.node.NodeOperations;
import org.skep.control.server.service.PlacementStrategyRegistry;
import org.skep.control.server.service.ServiceOperations;
import org.skep.control.server.volume.VolumeController;
import org.skep.control.server.volume.VolumeOperations;
import org.skep.control.testing.FakeConsensus;
import org.skep.node.join.RestoredClusterState;
import org.skep.node.lifecycle.ForcedClusterState;
import org.skep.node.state.AddressConfig;
import org.skep.node.state.NodeRecord;
import org.skep.orchestrator.Orchestrator;
import org.skep.protocol.Annotations;
import org.skep.protocol.Certificate;
import org.skep.protocol.Cluster;
import org.skep.protocol.ClusterDefaults;
import org.skep.protocol.ClusterSpec;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Secret;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.Volume;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.scheduler.Scheduler;
import org.skep.store.Transaction;
import org.skep.store.View;
import org.skep.store.backup.Backup;
import org.skep.store.testing.ManualLoops;
import org.skep.store.testing.TestStore;
import org.skep.store.volume.VolumeLease;
import org.skep.volumes.backup.BackupReconciler;
import org.skep.volumes.backup.VolumeBackupOperations;
import org.skep.volumes.move.MoveController;
import org.skep.volumes.move.VolumeMoveOperations;

/** The leader's real loops and operations for services and volumes, on {@link SimulatedHosts}. */
final class VolumeSwarm implements AutoCloseable {

    static final List<String> NODES = List.of("host1", "host2", "host3");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final NodeRecord MANAGER = NodeRecord.creating(
            "manager", "cluster", new AddressConfig("", new Endpoint("127.0.0.1", 2377), "", "", false));

    final ManualLoops loops = new ManualLoops();
    final SimulatedHosts hosts;
    private final ManagerStore manager = new ManagerStore();
    private final ManagerDriverRegistry drivers = new ManagerDriverRegistry();
    final ServiceOperations services =
            ServiceOperations.withClock(manager, new PlacementStrategyRegistry(), drivers, loops.clock());
    final NodeOperations nodes = new NodeOperations(manager);
    final VolumeOperations volumes = new VolumeOperations(manager, drivers);
    final VolumeMoveOperations moves = new VolumeMoveOperations(manager);
    final VolumeBackupOperations backups = new VolumeBackupOperations(manager, loops.clock());
    private final List<AutoCloseable> leaderLoops = new ArrayList<>();
    private volatile TestStore store = new TestStore(loops.clock());

    VolumeSwarm(SimulatedHosts.Observer observer) {
        hosts = new SimulatedHosts(NODES, observer, loops.clock());
        store.write(tx -> {
            tx.create(Cluster.newBuilder()
                    .setId("cluster")
                    .setSpec(ClusterDefaults.fill(ClusterSpec.getDefaultInstance()))
                    .setFeatureLevel(FeatureLevel.KNOWN)
                    .build());
            tx.create(Secret.newBuilder()
                    .setId("target")
                    .setInternal(true)
                    .setSpec(SecretSpec.newBuilder()
                            .setAnnotations(Annotations.newBuilder().setName("backup-target:offsite")))
                    .build());
        });
        NODES.forEach(this::addNode);
        manager.bindMembership(new SwarmMembership("manager", "cluster"));
        manager.bindStore(store);
        manager.bindConsensus(new FakeConsensus("manager"));
        manager.bindProposer(entry -> {
            throw new UnsupportedOperationException();
        });
        manager.bindBroker(hosts);
        startLeader();
    }

    private void addNode(String name) {
        Node.Builder node = Node.newBuilder().setId(name);
        node.getSpecBuilder().setMembership(NodeSpec.Membership.ACCEPTED);
        node.getStatusBuilder().setState(NodeStatus.State.READY);
        node.getDescriptionBuilder().setHostname(name).setFeatureLevel(FeatureLevel.KNOWN);
        store.write(tx -> tx.create(node.build()));
    }

    View view() {
        return store.view();
    }

    private void startLeader() {
        Orchestrator orchestrator = new Orchestrator(store, loops, hosts);
        Allocator allocator = new Allocator(store, loops);
        Scheduler scheduler = new Scheduler(store, loops);
        VolumeController data = new VolumeController(store, loops, hosts);
        MoveController mover = new MoveController(store, loops, hosts);
        BackupReconciler runs = new BackupReconciler(store, loops, hosts);
        orchestrator.start();
        allocator.start();
        scheduler.start();
        data.start();
        mover.start();
        runs.start();
        leaderLoops.addAll(List.of(
                orchestrator::close,
                allocator::close,
                scheduler::close,
                data::close,
                () -> mover.close(DEACTIVATION_REASON_REFERENCE),
                () -> runs.close(DEACTIVATION_REASON_REFERENCE)));
    }

    private void stopLeader() {
        try {
            for (AutoCloseable loop : leaderLoops) {
                loop.close();
            }
        } catch (Exception e) {
            throw new AssertionError(e);
        }
        leaderLoops.clear();
    }

    void changeLeader() {
        stopLeader();
        startLeader();
    }

    void setPower(String node, boolean up) {
        hosts.setPower(node, up);
        reportState(node);
    }

    private void reportState(String node) {
        NodeStatus.State state = hosts.hosts.get(node).up ? NodeStatus.State.READY : NodeStatus.State.DOWN;
        store.write(tx -> {
            Node.Builder changed = tx.nodes().get(node).orElseThrow().toBuilder();
            changed.getStatusBuilder().setState(state);
            tx.update(changed.build());
        });
    }

    /** Replaces the managers with a new manager that has the state of the backup and runs no tasks. */
    void restore(View backup) {
        replaceState(backup, tx -> {});
    }

    /** Forces a new cluster on a manager that has missed all changes since the given state. */
    void forceNewCluster(View earlier) {
        replaceState(earlier, tx -> {
            for (Volume volume : earlier.volumes().all()) {
                Volume stored = tx.volumes().get(volume.getId()).orElseThrow();
                tx.update(volume.toBuilder().setMeta(stored.getMeta()).build());
            }
            new ForcedClusterState(MANAGER).apply(tx);
        });
    }

    private void replaceState(View state, Consumer<Transaction> beforeLeaderStarts) {
        stopLeader();
        List<Message> objects = new RestoredClusterState(
                        MANAGER,
                        "manager",
                        new Backup(loops.now(), "manager", "", state),
                        Certificate.getDefaultInstance())
                .objects();
        store.close();
        store = new TestStore(loops.clock());
        store.write(tx -> objects.stream().skip(1).forEach(tx::create));
        store.write(beforeLeaderStarts);
        manager.bindStore(store);
        startLeader();
        loops.settle();
        NODES.forEach(this::reportState);
    }

    /** Runs the loops and the agents until the command has returned and no operation is in progress. */
    void settle(Future<?> command) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            long entries = store.entries();
            boolean idle = command.isDone() && view().volumes().all().stream().allMatch(VolumeSwarm::isIdle);
            loops.settle();
            if (!hosts.runAgents(store) && entries == store.entries()) {
                if (idle) {
                    return;
                }
                // Moves and backups run on their own threads.
                LockSupport.parkNanos(Duration.ofMillis(1).toNanos());
            }
            assertThat(System.nanoTime() - deadline)
                    .as(() -> "the swarm is still busy: " + view().volumes().all())
                    .isNegative();
        }
    }

    private static boolean isIdle(Volume volume) {
        return VolumeLease.isIdle(volume)
                && volume.getBackup().getRunsList().stream().allMatch(VolumeBackupRun::hasFinishedAt);
    }

    /** Lets time pass in steps that are too short for a lock to expire. */
    void advance(Duration duration) {
        for (int i = 0; i < duration.toSeconds() / 5; i++) {
            loops.advance(Duration.ofSeconds(5));
            settle(CompletableFuture.completedFuture(null));
        }
    }

    @Override
    public void close() {
        stopLeader();
        store.close();
    }
}
