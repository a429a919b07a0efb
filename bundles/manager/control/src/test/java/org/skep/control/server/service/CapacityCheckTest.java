package org.skep.control.server.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.control.server.ManagerFixture.assertRefused;
import static org.skep.control.server.ManagerFixture.spec;
import static org.skep.control.testing.Users.ANN;
import static org.skep.store.Capacity.EXCEEDED;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.control.server.DryRunAbort;
import org.skep.control.server.ManagerFixture;
import org.skep.control.server.cluster.ClusterOperations;
import org.skep.control.server.cluster.PluginOperations;
import org.skep.control.server.content.write.ContentOperations;
import org.skep.control.server.node.NodeOperations;
import org.skep.protocol.Annotations;
import org.skep.protocol.Cluster;
import org.skep.protocol.ClusterDefaults;
import org.skep.protocol.ClusterSpec;
import org.skep.protocol.Config;
import org.skep.protocol.ConfigSpec;
import org.skep.protocol.GlobalService;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.ReplicatedJob;
import org.skep.protocol.ReplicatedService;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.file.FileReference;
import org.skep.protocol.plugin.SwarmPlugin;
import org.skep.rules.placement.DataGuard.Consent;

/** Tests changes on a manager with a capacity of 12 MiB. */
class CapacityCheckTest {

    private static final long HEAP = 64 << 20;
    private static final String WORKER = "w".repeat(25);
    private static final String DOES_NOT_FIT = "the capacity of alpha is 12MiB";

    private final ManagerFixture manager = ManagerFixture.leading();
    private final ServiceOperations services =
            new ServiceOperations(manager.access, new PlacementStrategyRegistry(), manager.drivers);
    private final NodeOperations nodes = new NodeOperations(manager.access);
    private final ClusterOperations clusters = new ClusterOperations(manager.access);

    @BeforeEach
    void initSwarm() {
        manager.store.write(tx -> tx.create(Cluster.newBuilder()
                .setId("c")
                .setSpec(ClusterDefaults.fill(ClusterSpec.getDefaultInstance()))
                .build()));
        manager.givenNode(ManagerFixture.NODE_ID, "alpha");
        reportHeap(ManagerFixture.NODE_ID, HEAP);
        manager.givenNode(WORKER, "beta");
        changeNode(WORKER, nodes.get(WORKER).getSpec().toBuilder().setDesiredRole(NodeRole.NODE_ROLE_WORKER));
    }

    private void reportHeap(String id, long bytes) {
        Node.Builder node = manager.store.view().nodes().get(id).orElseThrow().toBuilder();
        node.getDescriptionBuilder().setHeapBytes(bytes);
        manager.store.write(tx -> tx.update(node.build()));
    }

    private void changeNode(String id, NodeSpec.Builder spec) {
        nodes.update(id, nodes.get(id).getMeta().getVersion().getIndex(), spec.build());
    }

    private static ServiceSpec replicated(String name, long replicas) {
        return spec(name).toBuilder()
                .setReplicated(ReplicatedService.newBuilder().setReplicas(replicas))
                .build();
    }

    private void update(ServiceSpec spec) {
        Service service = services.get(spec.getAnnotations().getName());
        services.update(service.getId(), service.getMeta().getVersion().getIndex(), spec, ANN);
    }

    private void limitHistory(long limit) {
        ClusterSpec.Builder spec = clusters.get().getSpec().toBuilder();
        spec.getOrchestrationBuilder().setTaskHistoryRetentionLimit(limit);
        clusters.update(clusters.get().getMeta().getVersion().getIndex(), spec.build());
    }

    @Test
    void countsTasksThatDoNotExistYet() {
        services.create(replicated("one", 850), ANN);
        long entries = manager.store.entries();

        assertRefused(EXCEEDED, DOES_NOT_FIT, () -> services.create(replicated("two", 850), ANN));
        assertRefused(EXCEEDED, DOES_NOT_FIT, () -> update(replicated("one", 2000)));
        assertThat(manager.store.entries()).isEqualTo(entries);

        services.remove("one");
        services.create(replicated("two", 850), ANN);
    }

    @Test
    void refusesTheServicesOfALargeStackBeforeTheyExist() {
        manager.store.view().capacity().checkRoomForServices(10 << 20);

        assertRefused(
                EXCEEDED, DOES_NOT_FIT, () -> manager.store.view().capacity().checkRoomForServices(13 << 20));
    }

    @Test
    void countsSpecSizeAndJobCompletions() {
        ServiceSpec.Builder large = replicated("large", 850).toBuilder();
        large.getTaskBuilder().getContainerBuilder().addEnv("A=" + "a".repeat(10_000));
        ServiceSpec job = spec("job").toBuilder()
                .setReplicatedJob(
                        ReplicatedJob.newBuilder().setTotalCompletions(10_000).setMaxConcurrent(1))
                .build();

        assertRefused(EXCEEDED, DOES_NOT_FIT, () -> services.create(large.build(), ANN));
        assertRefused(EXCEEDED, DOES_NOT_FIT, () -> services.create(job, ANN));
    }

    @Test
    void countsGlobalServicesOncePerNode() {
        ServiceSpec.Builder global = spec("agent").toBuilder().setGlobal(GlobalService.getDefaultInstance());
        global.getTaskBuilder().getContainerBuilder().addEnv("A=" + "a".repeat(200_000));
        services.create(global.build(), ANN);
        services.remove("agent");
        IntStream.range(0, 5).forEach(n -> manager.givenNode("node" + n, "host" + n));

        assertRefused(EXCEEDED, DOES_NOT_FIT, () -> services.create(global.build(), ANN));
    }

    @Test
    void countsTaskHistory() {
        services.create(replicated("web", 850), ANN);
        assertRefused(EXCEEDED, DOES_NOT_FIT, () -> limitHistory(20));

        limitHistory(0);
        update(replicated("web", 3000));
    }

    @Test
    void refusesDryRunLikeTheChange() {
        Config.Builder config = Config.newBuilder().setId("large");
        config.getSpecBuilder().setData(ByteString.copyFrom(new byte[5 << 20]));

        for (boolean dryRun : List.of(true, false)) {
            assertRefused(
                    EXCEEDED,
                    DOES_NOT_FIT,
                    () -> DryRunAbort.update(manager.access, dryRun, Consent.NONE, tx -> {
                        tx.create(config.build());
                        return List.of();
                    }));
        }
    }

    @Test
    void overfullSwarmCanShrinkButNotGrow() {
        reportHeap(ManagerFixture.NODE_ID, 4 * HEAP);
        services.create(replicated("one", 3000), ANN);
        ServiceSpec.Builder two = replicated("two", 3000).toBuilder();
        services.create(two.build(), ANN);
        reportHeap(ManagerFixture.NODE_ID, HEAP);

        two.getTaskBuilder().getContainerBuilder().setImage("nginx:1.28");
        assertRefused(EXCEEDED, DOES_NOT_FIT, () -> update(two.build()));
        assertRefused(
                EXCEEDED,
                DOES_NOT_FIT,
                () -> ContentOperations.configs(manager.access)
                        .create(ConfigSpec.newBuilder()
                                .setAnnotations(Annotations.newBuilder().setName("c"))
                                .setData(ByteString.copyFromUtf8("c"))
                                .build()));
        assertRefused(
                EXCEEDED,
                DOES_NOT_FIT,
                () -> new PluginOperations(manager.access)
                        .create(SwarmPlugin.newBuilder()
                                .setName("p")
                                .setBundle("org.example")
                                .setVersion("1.0.0")
                                .setFile(FileReference.newBuilder().setDigest("d"))
                                .build()));

        update(replicated("one", 2999));
        limitHistory(4);
        changeNode(WORKER, nodes.get(WORKER).getSpec().toBuilder().setAvailability(NodeSpec.Availability.DRAIN));
        nodes.remove(WORKER, true);
        services.remove("two");
        assertThat(clusters.managers().getCapacity().getUsedBytes())
                .isGreaterThan(clusters.managers().getCapacity().getLimitBytes());
    }

    @Test
    void promotesOnlyNodesThatCanHoldTheState() {
        services.create(replicated("web", 850), ANN);
        NodeSpec.Builder promoted = nodes.get(WORKER).getSpec().toBuilder().setDesiredRole(NodeRole.NODE_ROLE_MANAGER);
        reportHeap(WORKER, 52 << 20);

        assertRefused(EXCEEDED, "beta has too little memory to be a manager", () -> changeNode(WORKER, promoted));

        reportHeap(WORKER, 60 << 20);
        changeNode(WORKER, promoted);
        assertThat(clusters.managers().getCapacity().getLimitBytes()).isEqualTo(9 << 20);
    }

    @Test
    void explainsThatManagersAreFull() {
        services.create(replicated("web", 1), ANN);
        reportHeap(ManagerFixture.NODE_ID, 32 << 20);

        assertThat(services.explain("web").stream().flatMap(line -> line.getReasonsList().stream()))
                .anyMatch(reason -> reason.startsWith("the managers are full"));
    }
}
