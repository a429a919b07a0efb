package org.skep.control.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.control.server.ManagerFixture.assertRefused;
import static org.skep.control.testing.Users.ANN;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.control.server.cluster.ClusterOperations;
import org.skep.control.server.node.NodeOperations;
import org.skep.control.server.service.PlacementStrategyRegistry;
import org.skep.control.server.service.ServiceOperations;
import org.skep.control.server.service.TaskOperations;
import org.skep.control.testing.FakeConsensus;

class ReadBarrierTest {

    private final ManagerFixture manager = ManagerFixture.leading();
    private final FakeConsensus consensus = new FakeConsensus("n");

    @BeforeEach
    void managers() {
        manager.access.bindConsensus(consensus);
    }

    @Test
    void leaderCanRead() {
        assertThat(new ServiceOperations(manager.access, new PlacementStrategyRegistry(), new ManagerDriverRegistry())
                        .list())
                .isEmpty();
        assertThat(consensus.barrierCount()).isEqualTo(1);
    }

    @Test
    void writeNeedsNoBarrier() {
        new ServiceOperations(manager.access, new PlacementStrategyRegistry(), new ManagerDriverRegistry())
                .create(ManagerFixture.spec("web"), ANN);

        assertThat(consensus.barrierCount()).isZero();
    }

    @Test
    void followerCannotRead() {
        consensus.barriers(
                () -> CompletableFuture.failedStage(SkepException.state("NO_LEADER", "is not the leader", "")));

        assertRefused(
                "NO_LEADER",
                "is not the leader",
                () -> new ServiceOperations(
                                manager.access, new PlacementStrategyRegistry(), new ManagerDriverRegistry())
                        .list());
        assertRefused("NO_LEADER", "is not the leader", () -> new TaskOperations(manager.access).list());
        assertRefused("NO_LEADER", "is not the leader", () -> new NodeOperations(manager.access).get("self"));
        assertRefused("NO_LEADER", "is not the leader", () -> new ClusterOperations(manager.access).get());
    }

    @Test
    void readFailsWhenBarrierTimesOut() {
        consensus.barriers(CompletableFuture::new);

        assertRefused(
                "NO_LEADER",
                "is not the leader",
                () -> new ServiceOperations(
                                manager.access, new PlacementStrategyRegistry(), new ManagerDriverRegistry())
                        .list());
    }
}
