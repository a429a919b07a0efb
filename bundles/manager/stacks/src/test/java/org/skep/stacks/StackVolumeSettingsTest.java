package org.skep.stacks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.control.server.ManagerFixture.assertRefused;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.control.server.ManagerFixture;
import org.skep.protocol.Annotations;
import org.skep.protocol.Secret;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.stack.StackChange.Action;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.protocol.volume.SnapshotRetention;
import org.skep.protocol.volume.VolumeBackupPolicy;

/** Tests how a deploy applies the {@code x-skep} settings of a volume. */
class StackVolumeSettingsTest {
    private static final VolumeSpec PLAIN = VolumeSpec.newBuilder()
            .setAnnotations(Annotations.newBuilder().setName("shop_data"))
            .build();

    private final ManagerFixture manager = ManagerFixture.leading();

    @BeforeEach
    void createTarget() {
        manager.store.write(tx -> tx.create(Secret.newBuilder()
                .setId("target")
                .setInternal(true)
                .setSpec(SecretSpec.newBuilder()
                        .setAnnotations(Annotations.newBuilder().setName("backup-target:offsite")))
                .build()));
    }

    private static VolumeSpec withBackup(String target, String schedule) {
        return PLAIN.toBuilder()
                .setBackup(VolumeBackupPolicy.newBuilder().setTarget(target).setSchedule(schedule))
                .build();
    }

    private Action deploy(VolumeSpec spec) {
        List<StackChange> changes = manager.store.update(tx -> {
            // Only services need a writer and a requester.
            StackDeployment deployment = new StackDeployment("shop", tx, null, null);
            deployment.deployVolume(
                    Volume.newBuilder().setId("v1").setSpec(spec).build());
            deployment.applyVolumeSettings(spec, false);
            return deployment.changes();
        });
        return changes.get(0).getAction();
    }

    @Test
    void updatesDeclaredSettingsAndKeepsOthers() {
        assertThat(deploy(withBackup("offsite", "@daily"))).isEqualTo(Action.CREATE);
        assertThat(deploy(withBackup("offsite", "@daily"))).isEqualTo(Action.NONE);
        assertThat(deploy(withBackup("offsite", "@hourly"))).isEqualTo(Action.UPDATE);
        assertThat(deploy(PLAIN.toBuilder().setRelocate(RelocatePolicy.WAIT).build()))
                .isEqualTo(Action.UPDATE);
        assertThat(deploy(PLAIN)).isEqualTo(Action.NONE);

        VolumeSpec stored =
                manager.store.view().volumes().get("v1").orElseThrow().getSpec();
        assertThat(stored.getBackup().getSchedule()).isEqualTo("@hourly");
        assertThat(stored.getRelocate()).isEqualTo(RelocatePolicy.WAIT);
    }

    @Test
    void invalidSettingsChangeNothing() {
        assertRefused("NOT_FOUND", "shop_data: no such backup target", () -> deploy(withBackup("other", "@daily")));
        assertRefused("INVALID_ARGUMENT", "invalid schedule", () -> deploy(withBackup("offsite", "daily")));

        assertThat(manager.store.view().volumes().all()).isEmpty();
    }

    @Test
    void rollbackAndRestoreReturnToTheScheduleButKeepTheLongerRetention() {
        VolumeSpec.Builder earlier = withBackup("offsite", "@daily").toBuilder();
        earlier.getBackupBuilder().getKeepBuilder().setLast(2);
        VolumeSpec.Builder later = withBackup("offsite", "@hourly").toBuilder();
        later.getBackupBuilder().getKeepBuilder().setMonthly(12);
        deploy(later.build());

        manager.store.write(tx -> {
            StackDeployment deployment = new StackDeployment("shop", tx, null, null);
            deployment.applyVolumeSettings(earlier.build(), true);
        });

        VolumeBackupPolicy stored =
                manager.store.view().volumes().get("v1").orElseThrow().getSpec().getBackup();
        assertThat(stored.getSchedule()).isEqualTo("@daily");
        assertThat(stored.getKeep())
                .isEqualTo(
                        SnapshotRetention.newBuilder().setLast(2).setMonthly(12).build());
    }

    @Test
    void settingsWithoutATargetKeepTheSchedule() {
        deploy(withBackup("offsite", "@daily"));
        deploy(PLAIN.toBuilder()
                .setBackup(VolumeBackupPolicy.newBuilder().addVerify("check"))
                .build());
        assertThat(manager.store
                        .view()
                        .volumes()
                        .get("v1")
                        .orElseThrow()
                        .getSpec()
                        .getBackup())
                .isEqualTo(withBackup("offsite", "@daily").getBackup().toBuilder()
                        .addVerify("check")
                        .build());
    }
}
