package org.skep.control.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.control.server.ManagerFixture.assertRefused;
import static org.skep.control.testing.Users.ANN;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.api.node.SwarmMembership;
import org.skep.control.server.content.write.ContentOperations;
import org.skep.control.server.network.NetworkOperations;
import org.skep.control.server.node.NodeOperations;
import org.skep.control.server.service.PlacementStrategyRegistry;
import org.skep.control.server.service.ServiceOperations;
import org.skep.control.server.service.ServiceWatches;
import org.skep.control.server.service.TaskOperations;
import org.skep.control.server.volume.VolumeOperations;
import org.skep.control.testing.FakeConsensus;
import org.skep.protocol.Service;
import org.skep.protocol.control.RemoveVolumeRequest;
import org.skep.store.Proposer;

class ManagerStoreTest {

    private static final Proposer PROPOSER = entry -> null;
    private static final SwarmMembership MEMBERSHIP = new SwarmMembership("n", "c");

    private final ManagerFixture manager = new ManagerFixture();

    @Test
    void allOperationsFailOutsideSwarm() {
        ManagerStore outside = manager.access;
        String hint = "this node is not a swarm manager (use \"swarm init\" to make it one)";

        assertRefused(
                "NOT_A_MANAGER",
                hint,
                () -> new ServiceOperations(outside, new PlacementStrategyRegistry(), new ManagerDriverRegistry())
                        .list());
        assertRefused(
                "NOT_A_MANAGER",
                hint,
                () -> new ServiceOperations(outside, new PlacementStrategyRegistry(), new ManagerDriverRegistry())
                        .create(ManagerFixture.spec("web"), ANN));
        assertRefused("NOT_A_MANAGER", hint, () -> new NodeOperations(outside).get("self"));
        assertRefused("NOT_A_MANAGER", hint, () -> new TaskOperations(outside).list());
        assertRefused(
                "NOT_A_MANAGER", hint, () -> ContentOperations.configs(outside).list());
        assertRefused(
                "NOT_A_MANAGER",
                hint,
                () -> new NetworkOperations(outside, manager.drivers).create(ManagerFixture.network("a")));
        assertRefused(
                "NOT_A_MANAGER",
                hint,
                () -> new VolumeOperations(outside, manager.drivers)
                        .remove(RemoveVolumeRequest.newBuilder()
                                .setReference("a")
                                .build()));
        assertRefused("NOT_A_MANAGER", hint, () -> new ServiceWatches(outside).follow(Service.getDefaultInstance()));
    }

    /** During a demotion, the store outlives the Raft membership briefly. */
    @Test
    void rejectsReadsAfterLeavingRaft() {
        ManagerFixture demoted = new ManagerFixture();
        FakeConsensus consensus = new FakeConsensus("n");
        demoted.access.bindMembership(MEMBERSHIP);
        demoted.access.bindStore(demoted.store);
        demoted.access.bindConsensus(consensus);
        assertThat(demoted.access.view().services().size()).isZero();

        demoted.access.unbindConsensus(consensus);

        assertRefused("NO_LEADER", "is not the leader", demoted.access::view);
        assertRefused("NO_LEADER", "no leader", () -> demoted.access.update(tx -> null));
    }

    @Test
    void waitsForPendingLeadership() throws Exception {
        ManagerStore patient = new ManagerStore(Duration.ofSeconds(60));
        patient.bindMembership(MEMBERSHIP);
        CompletableFuture<String> write = CompletableFuture.supplyAsync(() -> patient.update(tx -> "written"));

        patient.bindStore(manager.store);
        patient.bindProposer(PROPOSER);

        assertThat(write.get(60, TimeUnit.SECONDS)).isEqualTo("written");
    }

    @Test
    void failsImmediatelyAfterEarlierTimeout() {
        ManagerStore patient = new ManagerStore(Duration.ofMillis(50));
        patient.bindMembership(MEMBERSHIP);
        assertRefused("NO_LEADER", "no leader", patient::awaitStore);

        // With the interrupt flag set, any wait would fail immediately.
        Thread.currentThread().interrupt();
        assertRefused("NO_LEADER", "no leader", patient::awaitStore);

        assertThat(Thread.interrupted()).isTrue();
        patient.bindStore(manager.store);
        assertThat(patient.awaitStore()).isNotNull();
    }

    @Test
    void retriesUntilStoreSeesLeadership() throws Exception {
        ManagerFixture leading = ManagerFixture.leading();
        leading.store.loseLeadership();
        CompletableFuture<String> write = CompletableFuture.supplyAsync(() -> leading.access.update(tx -> "written"));

        leading.store.gainLeadership();

        assertThat(write.get(60, TimeUnit.SECONDS)).isEqualTo("written");
        leading.store.loseLeadership();
        assertRefused("NO_LEADER", "is not the leader", () -> leading.access.update(tx -> "refused"));
    }

    @Test
    void leavingSwarmEndsWait() throws Exception {
        ManagerStore patient = new ManagerStore(Duration.ofSeconds(60));
        patient.bindMembership(MEMBERSHIP);
        CompletableFuture<String> write = CompletableFuture.supplyAsync(() -> patient.update(tx -> "written"));

        patient.unbindMembership(MEMBERSHIP);

        assertThat(write.handle((result, failure) -> failure.getCause()).get(60, TimeUnit.SECONDS))
                .isInstanceOf(SkepException.class);
    }

    @Test
    void propagatesDiskError() {
        ManagerFixture leading = ManagerFixture.leading();
        leading.store.failWrites(SkepException.resource("LOG_UNWRITABLE", "no space left", "", null));

        assertRefused(
                "LOG_UNWRITABLE",
                "no space",
                () -> new ServiceOperations(
                                leading.access, new PlacementStrategyRegistry(), new ManagerDriverRegistry())
                        .create(ManagerFixture.spec("a"), ANN));
        assertThat(new ServiceOperations(leading.access, new PlacementStrategyRegistry(), new ManagerDriverRegistry())
                        .list())
                .isEmpty();
    }
}
