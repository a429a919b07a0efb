package org.skep.node.role;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.protocol.Cluster;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Network;
import org.skep.protocol.Node;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.NodeRole;
import org.skep.protocol.Times;
import org.skep.protocol.upgrade.Release;
import org.skep.protocol.upgrade.Upgrade;
import org.skep.store.Kind;
import org.skep.store.loop.StoreLoop;
import org.skep.store.testing.ManualLoops;
import org.skep.store.testing.TestStore;

class FeatureLevelReconcilerTest {

    private final ManualLoops loops = new ManualLoops();
    private final TestStore store = new TestStore(loops.clock());

    @BeforeEach
    void startLeaderOfFirstReleaseSwarm() {
        store.write(tx -> {
            tx.create(Cluster.newBuilder().setId("cluster").build());
            tx.create(node("self", NodeRole.NODE_ROLE_MANAGER));
            tx.create(node("other", NodeRole.NODE_ROLE_MANAGER));
            tx.create(node("worker", NodeRole.NODE_ROLE_WORKER));
        });
        new StoreLoop(
                loops.open("levels"),
                store,
                EnumSet.of(Kind.NODE, Kind.CLUSTER),
                new FeatureLevelReconciler(store, "self"));
        loops.settle();
    }

    private static Node node(String id, NodeRole role) {
        return Node.newBuilder().setId(id).setRole(role).build();
    }

    private int levelWhenOtherSupports(int supported) {
        store.write(tx -> tx.update(tx.nodes().get("other").orElseThrow().toBuilder()
                .setDescription(NodeDescription.newBuilder().setFeatureLevel(supported))
                .build()));
        loops.settle();
        return store.view().cluster().orElseThrow().getFeatureLevel();
    }

    @Test
    void raisesLevelOnceAllManagersSupportItAndNeverLowersIt() {
        assertThat(levelWhenOtherSupports(0)).isZero();
        assertThat(levelWhenOtherSupports(FeatureLevel.KNOWN + 1)).isEqualTo(FeatureLevel.KNOWN);
        assertThat(levelWhenOtherSupports(0)).isEqualTo(FeatureLevel.KNOWN);
    }

    /** The next raise would skip the conversions of the lower levels. */
    @Test
    void convertsStateWhenRaisingToThePreviousLevel() {
        store.write(tx -> tx.create(Network.newBuilder().setId("network").build()));

        assertThat(levelWhenOtherSupports(FeatureLevel.KNOWN - 1)).isEqualTo(FeatureLevel.KNOWN - 1);

        assertThat(store.view().networks().get("network").orElseThrow().getIsolation())
                .isEqualTo(Network.Isolation.ISOLATED);
    }

    private int levelWith(Upgrade.Builder upgrade) {
        store.write(tx -> tx.update(
                tx.cluster().orElseThrow().toBuilder().setUpgrade(upgrade).build()));
        loops.settle();
        return store.view().cluster().orElseThrow().getFeatureLevel();
    }

    @Test
    void keepsLevelDuringUpgrade() {
        Upgrade.Builder upgrade =
                Upgrade.newBuilder().setTo(Release.newBuilder().setVersion("2.0.0"));
        levelWith(upgrade);
        assertThat(levelWhenOtherSupports(FeatureLevel.KNOWN)).isZero();
        assertThat(levelWith(upgrade.setFinishedAt(Times.timestamp(loops.clock().instant()))))
                .isEqualTo(FeatureLevel.KNOWN);
    }
}
