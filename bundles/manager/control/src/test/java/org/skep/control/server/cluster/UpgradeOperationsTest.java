package org.skep.control.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.control.server.ManagerFixture.assertRefused;

import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.control.server.ManagerFixture;
import org.skep.protocol.Cluster;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.protocol.file.FileReference;
import org.skep.protocol.upgrade.PreviousRelease;
import org.skep.protocol.upgrade.Release;
import org.skep.protocol.upgrade.Upgrade;

/** Tests the choice of source and target versions for upgrades and rollbacks. */
class UpgradeOperationsTest {

    private final ManagerFixture manager = ManagerFixture.leading();
    private final UpgradeOperations upgrades = new UpgradeOperations(manager.access);

    @BeforeEach
    void initSwarm() {
        manager.store.write(
                tx -> tx.create(Cluster.newBuilder().setId("cluster").build()));
        manager.givenNode(ManagerFixture.NODE_ID, "host1");
        manager.givenNode("other", "host2");
        run(ManagerFixture.NODE_ID, "1.0.0");
        run("other", "1.0.0");
    }

    private void run(String id, String version) {
        manager.store.write(tx -> {
            Node.Builder node = tx.nodes().get(id).orElseThrow().toBuilder();
            node.getDescriptionBuilder().setSkepVersion(version);
            tx.update(node.build());
        });
    }

    private static Release release(String version) {
        return Release.newBuilder()
                .setVersion(version)
                .setArchive(FileReference.newBuilder().setDigest(version))
                .build();
    }

    @Test
    void rollbackTargetsPreviousVersion() {
        Upgrade first = upgrades.begin(release("2.0.0"));
        assertThat(first.getFrom())
                .isEqualTo(Release.newBuilder().setVersion("1.0.0").build());
        assertThat(first.hasStartedAt()).isTrue();

        run(ManagerFixture.NODE_ID, "2.0.0");
        assertThat(upgrades.begin(release("2.0.0")).getFrom())
                .as("a repeated upgrade keeps the previous release")
                .isEqualTo(first.getFrom());

        Upgrade second = upgrades.begin(release("3.0.0"));
        assertThat(second.getFrom()).as("previous release with its archive").isEqualTo(release("2.0.0"));
        Upgrade back = upgrades.rollBack();
        assertThat(back.getTo()).isEqualTo(release("2.0.0"));
        assertThat(back.getFrom()).isEqualTo(release("3.0.0"));
        assertThat(manager.store.view().cluster().orElseThrow().getUpgrade()).isEqualTo(back);

        run(ManagerFixture.NODE_ID, "3.0.0");
        assertThat(upgrades.begin(release("3.0.0")).getFrom())
                .as("an upgrade during a partial rollback keeps the previous release")
                .isEqualTo(release("2.0.0"));
    }

    private void level(int written) {
        manager.store.write(tx -> tx.update(
                tx.cluster().orElseThrow().toBuilder().setFeatureLevel(written).build()));
    }

    @Test
    void rejectsVersionBelowClusterFeatureLevel() {
        manager.store.write(tx -> {
            for (Node node : tx.nodes().all()) {
                Node.Builder changed = node.toBuilder();
                changed.getDescriptionBuilder().setFeatureLevel(1);
                tx.update(changed.build());
            }
            Node.Builder worker = Node.newBuilder().setId("worker").setRole(NodeRole.NODE_ROLE_WORKER);
            worker.getDescriptionBuilder().setSkepVersion("1.0.0").setFeatureLevel(9);
            tx.create(worker.build());
        });
        level(1);
        upgrades.begin(release("2.0.0").toBuilder().setFeatureLevel(2).build());
        level(2);

        assertRefused("NO_WAY_BACK", "cannot downgrade to 1.0.0", upgrades::rollBack);
        Release old = release("1.5.0").toBuilder().setFeatureLevel(1).build();
        assertRefused("NO_WAY_BACK", "cannot downgrade to 1.5.0", () -> upgrades.begin(old));
    }

    private void update(Consumer<Upgrade.Builder> change) {
        manager.store.write(tx -> {
            Cluster.Builder cluster = tx.cluster().orElseThrow().toBuilder();
            change.accept(cluster.getUpgradeBuilder());
            tx.update(cluster.build());
        });
    }

    @Test
    void repeatedRollbackDoesNotUpgrade() {
        upgrades.begin(release("2.0.0"));
        manager.givenNode("done", "host3");
        run("done", "2.0.0");
        update(upgrade -> upgrade.setSteps(1).addRestarting("other").addRestarting("done"));
        Upgrade back = upgrades.rollBack();
        assertThat(back.getStoppingList()).containsExactly("other");
        assertRefused("ROLLBACK_UNDER_WAY", "a rollback to 1.0.0 is already in progress", upgrades::rollBack);

        run("done", "1.0.0");
        update(upgrade -> upgrade.clearStopping().setFinishedAt(upgrade.getStartedAt()));
        assertRefused("UP_TO_DATE", "all nodes already run 1.0.0", upgrades::rollBack);
        run("other", "2.0.0");
        assertThat(upgrades.rollBack().getTo())
                .as("a repeated rollback for an outdated node keeps the target")
                .isEqualTo(back.getTo());
    }

    @Test
    void rejectsImpossibleUpgradeOrRollback() {
        assertRefused("NO_VERSION_BEFORE", "no previous version to roll back to", upgrades::rollBack);
        assertRefused("UP_TO_DATE", "all nodes already run 1.0.0", () -> upgrades.begin(release("1.0.0")));
        run("other", "");
        assertRefused(
                "TOO_OLD", "node host2 does not run the previous release", () -> upgrades.begin(release("2.0.0")));
        assertThat(manager.store.view().cluster().orElseThrow().hasUpgrade()).isFalse();
    }

    @Test
    void rollingUpgradeWorksOnlyFromThePreviousRelease() {
        Release distant = release("3.0.0").toBuilder().setFeatureLevel(2).build();
        assertRefused("TOO_OLD", "does not run the previous release", () -> upgrades.begin(distant));
        assertRefused("NO_WAY_BACK", "cannot downgrade to 0.6.0", () -> upgrades.begin(release("0.6.0")));

        run("other", "0.6.0");
        assertRefused(
                "TOO_OLD", "node host2 does not run the previous release", () -> upgrades.begin(release("1.0.0")));
        run("other", PreviousRelease.VERSION);
        assertThat(upgrades.begin(release("1.0.0")).hasTo()).isTrue();
    }
}
