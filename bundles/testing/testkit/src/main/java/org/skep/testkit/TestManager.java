package org.skep.testkit;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.skep.allocator.Allocator;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.node.SwarmMembership;
import org.skep.control.server.ManagerDriverRegistry;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.network.NetworkOperations;
import org.skep.control.server.network.RoutingMeshValidator;
import org.skep.control.server.service.PlacementStrategyRegistry;
import org.skep.control.server.service.ServiceOperations;
import org.skep.control.server.service.ServiceWriter;
import org.skep.control.server.volume.VolumeMountValidator;
import org.skep.control.server.volume.VolumeOperations;
import org.skep.orchestrator.Orchestrator;
import org.skep.plugin.host.PluginCommitter;
import org.skep.protocol.Cluster;
import org.skep.protocol.ClusterDefaults;
import org.skep.protocol.ClusterSpec;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Ids;
import org.skep.protocol.NodeRole;
import org.skep.protocol.extension.PluginTransaction;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.reach.ToNode;
import org.skep.protocol.session.Inbox;
import org.skep.protocol.session.MessageSink;
import org.skep.protocol.volume.HostPathState;
import org.skep.protocol.volume.VolumeReport;
import org.skep.scheduler.Scheduler;
import org.skep.stacks.ReleaseReconciler;
import org.skep.stacks.StackOperations;
import org.skep.store.Proposer;
import org.skep.store.testing.ManualLoops;
import org.skep.store.testing.TestStore;

/** The manager of a {@link TestSwarm}: the Control API's operations, and the components that run on the leader. */
final class TestManager {
    private final TestStore store;
    private final ManualLoops loops;
    private final String nodeId = Ids.random();
    private final TestConsensus consensus = new TestConsensus(nodeId);
    private final ManagerStore managerStore = new ManagerStore();
    private final ServiceOperations services;
    private final StackOperations stacks;
    private final PluginCommitter committer;
    private final List<Runnable> leaderShutdown = new ArrayList<>();

    /** Marks this manager as writable for {@link ManagerStore}. The store has its own log. */
    private final Proposer leadership = entry -> {
        throw new UnsupportedOperationException();
    };

    /** Present if the next commit must fail; true if that commit is applied. */
    private Optional<Boolean> nextCommitApplied = Optional.empty();

    /** Creates the cluster and the manager's node. */
    TestManager(TestStore store, ManualLoops loops, TestNodes nodes) {
        this.store = store;
        this.loops = loops;
        String clusterId = Ids.random();
        store.write(tx -> tx.create(Cluster.newBuilder()
                .setId(clusterId)
                .setSpec(ClusterDefaults.fill(ClusterSpec.getDefaultInstance()))
                .setFeatureLevel(FeatureLevel.KNOWN)
                .build()));
        nodes.add(nodeId, "manager1", NodeRole.NODE_ROLE_MANAGER);
        managerStore.bindMembership(new SwarmMembership(nodeId, clusterId));
        managerStore.bindStore(store);
        managerStore.bindConsensus(consensus);

        PlacementStrategyRegistry strategies = new PlacementStrategyRegistry();
        ManagerDriverRegistry drivers = new ManagerDriverRegistry();
        services = ServiceOperations.withClock(managerStore, strategies, drivers, loops.clock());
        stacks = new StackOperations(
                managerStore,
                new NetworkOperations(managerStore, drivers),
                new VolumeOperations(managerStore, drivers),
                strategies,
                drivers);
        committer = new PluginCommitter(
                managerStore,
                new ServiceWriter(
                        strategies,
                        new RoutingMeshValidator(drivers),
                        new VolumeMountValidator(drivers),
                        loops.clock()),
                (plugin, user, service, change) -> {});
    }

    String nodeId() {
        return nodeId;
    }

    TestConsensus consensus() {
        return consensus;
    }

    ManagerStore managerStore() {
        return managerStore;
    }

    ServiceOperations services() {
        return services;
    }

    StackOperations stacks() {
        return stacks;
    }

    void failNextCommit(boolean applied) {
        nextCommitApplied = Optional.of(applied);
    }

    void commit(PluginTransaction transaction, Runnable precondition) {
        Optional<Boolean> applied = nextCommitApplied;
        nextCommitApplied = Optional.empty();
        if (applied.orElse(true)) {
            committer.commit(transaction, precondition);
        }
        if (applied.isPresent()) {
            throw SkepException.state(
                    ErrorCodes.OUTCOME_UNKNOWN,
                    "leadership was lost before the change was committed; the result is unknown",
                    "");
        }
    }

    boolean isLeader() {
        return consensus.status().leads();
    }

    void gainLeadership() {
        consensus.setLeading(true);
        store.gainLeadership();
        managerStore.bindProposer(leadership);
        Orchestrator orchestrator = new Orchestrator(store, loops, TestManager::respond);
        Allocator allocator = new Allocator(store, loops);
        Scheduler scheduler = new Scheduler(store, loops, TestManager::respond);
        orchestrator.start();
        allocator.start();
        scheduler.start();
        ReleaseReconciler releases = new ReleaseReconciler(store, stacks, loops);
        releases.start();
        leaderShutdown.addAll(List.of(orchestrator::close, allocator::close, scheduler::close, releases::close));
    }

    void loseLeadership() {
        consensus.setLeading(false);
        managerStore.unbindProposer(leadership);
        store.loseLeadership();
        stopLeaderComponents();
    }

    void stopLeaderComponents() {
        leaderShutdown.forEach(Runnable::run);
        leaderShutdown.clear();
    }

    /** The simulated nodes have all images and host paths. */
    private static MessageSink<ToNode> respond(String nodeId, ReachRequest request, MessageSink<FromNode> responses) {
        FromNode.Builder response = FromNode.newBuilder();
        if (request.hasVolumeQuery()) {
            VolumeReport.Builder report = response.getVolumeReportBuilder();
            request.getVolumeQuery().getPathsList().forEach(path -> report.putPaths(path, HostPathState.PATH_PRESENT));
        } else {
            response.getImagePullBuilder();
        }
        responses.take(response.build());
        responses.end();
        return new Inbox<>();
    }
}
