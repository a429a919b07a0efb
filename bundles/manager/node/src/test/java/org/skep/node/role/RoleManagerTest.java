package org.skep.node.role;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.node.FakeConsensus;
import org.skep.protocol.Cluster;
import org.skep.protocol.FeatureLevel;
import org.skep.store.testing.ManualLoops;
import org.skep.store.testing.TestStore;

class RoleManagerTest {

    private final ManualLoops loops = new ManualLoops();
    private final TestStore store = new TestStore(loops.clock());
    private final FakeConsensus consensus = new FakeConsensus("self");

    @BeforeEach
    void createSwarm() {
        store.write(tx -> tx.create(Cluster.newBuilder().setId("cluster").build()));
    }

    private int featureLevel() {
        loops.settle();
        return store.view().cluster().orElseThrow().getFeatureLevel();
    }

    /** Felix SCR does not deactivate an instance that loses a required service before it is activated. */
    @Test
    void runsNothingBeforeActivation() {
        RoleManager manager = new RoleManager(store, consensus, loops);
        consensus.member("self", true, true);
        assertThat(featureLevel()).isZero();

        manager.start();
        assertThat(featureLevel()).isEqualTo(FeatureLevel.KNOWN);
        manager.close();
    }
}
