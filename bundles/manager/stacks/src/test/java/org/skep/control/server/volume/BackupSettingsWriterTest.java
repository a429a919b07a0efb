package org.skep.control.server.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.command.Role;
import org.skep.control.Stacks;
import org.skep.control.client.AuthorizationTestBase;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Secret;
import org.skep.protocol.Task;
import org.skep.protocol.Volume;
import org.skep.protocol.access.UserChange;
import org.skep.protocol.access.UserRole;
import org.skep.protocol.control.DeployStackRequest;
import org.skep.protocol.volume.BackupSetting;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.protocol.volume.SnapshotRetention;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.protocol.volume.VolumeBackupRequest;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.stacks.StacksFixture;

/** Tests who may change which backup settings, through deploys. */
class BackupSettingsWriterTest extends AuthorizationTestBase {

    @BeforeEach
    void installStacks() {
        StacksFixture.install(managers.get("a").local);
        StacksFixture.install(managers.get("b").local);
    }

    @BeforeEach
    void createTargetsAndLimitTheOperator() {
        changeCluster(cluster -> {
            cluster.setFeatureLevel(FeatureLevel.KNOWN);
            cluster.getAccessBuilder().getUsersBuilderList().stream()
                    .filter(user -> user.getName().equals("operator"))
                    .forEach(user -> user.addStacks("shop"));
        });
        for (String name : List.of("offsite", "other")) {
            Secret.Builder target = Secret.newBuilder().setId(name).setInternal(true);
            target.getSpecBuilder().setAnnotations(named(BackupTargets.secretName(name)));
            managers.store().write(tx -> tx.create(target.build()));
        }
    }

    private static VolumeBackupPolicy.Builder keeping(int last) {
        return VolumeBackupPolicy.newBuilder()
                .setTarget("offsite")
                .setSchedule("@daily")
                .setMode(VolumeBackupPolicy.Mode.STOP)
                .addBefore("dump")
                .addVerify("check")
                .setKeep(SnapshotRetention.newBuilder().setLast(last));
    }

    private String deploy(Role role, VolumeBackupPolicy.Builder policy) throws InterruptedException {
        DeployStackRequest.Builder request = DeployStackRequest.newBuilder().setStack("shop");
        request.getSpecBuilder()
                .addVolumesBuilder()
                .setBackup(policy)
                .getAnnotationsBuilder()
                .setName("shop_data")
                .putLabels(Stacks.LABEL, "shop");
        return outcome(role, client -> client.leader().list(leader -> leader.deployStack(request.build()), List::of));
    }

    @Test
    void limitedUserCannotWeakenStoredSettings() throws InterruptedException {
        assertThat(deploy(Role.ADMIN, keeping(7))).isEmpty();
        assertThat(deploy(Role.OPERATOR, keeping(30))).isEmpty();

        for (VolumeBackupPolicy.Builder weaker : List.of(
                keeping(1),
                keeping(30).setSchedule("* * * * *"),
                keeping(30).clearSchedule(),
                keeping(30).setTarget("other"),
                keeping(30).setExclude(true),
                keeping(30).clearMode(),
                keeping(30).clearBefore(),
                keeping(30).clearVerify())) {
            assertThat(deploy(Role.OPERATOR, weaker)).as("%s", weaker).isEqualTo("FORBIDDEN");
        }
    }

    @Test
    void limitedUserCannotShortenThePauseOfAVolumeWithThePolicyRestore() throws InterruptedException {
        VolumeBackupPolicy.Builder policy = VolumeBackupPolicy.newBuilder();
        assertThat(deploy(Role.ADMIN, policy)).isEmpty();
        Volume.Builder restored = volume().toBuilder();
        restored.getSpecBuilder().setRelocate(RelocatePolicy.RESTORE);
        managers.store().write(tx -> tx.update(restored.build()));

        policy.getMaxPauseBuilder().setSeconds(1);

        assertThat(deploy(Role.OPERATOR, policy)).isEqualTo("FORBIDDEN");
    }

    private Volume volume() {
        return managers.store().view().volumes().named("shop_data").orElseThrow();
    }

    private void requireBefore(String stack) {
        Task.Builder task = Task.newBuilder();
        task.getServiceAnnotationsBuilder().putLabels(Stacks.LABEL, stack);
        new BackupRights(managers.store().view(), volume())
                .require(BackupSetting.BACKUP_SETTING_BEFORE, List.of(task.build()));
    }

    @Test
    void removalOfAUserNamesTheUsersSettings() throws InterruptedException {
        deploy(Role.OPERATOR, keeping(8).addBefore("dump"));
        UserChange removal =
                UserChange.newBuilder().setName("operator").setRemove(true).build();

        assertThat(control.leader().call(leader -> leader.changeUser(removal)).getWarningsList())
                .anyMatch(warning -> warning.matches("backups .* of volume .*before.*"));
    }

    @Test
    void commandHasTheCurrentRightsOfTheUserWhoChangedIt() throws InterruptedException {
        deploy(Role.ADMIN, keeping(7));
        deploy(Role.OPERATOR, keeping(8));
        requireBefore("billing");

        assertThat(deploy(Role.OPERATOR, keeping(8).addBefore("secrets"))).isNotEmpty();
        deploy(Role.ADMIN, keeping(8).clearBefore());
        deploy(Role.OPERATOR, keeping(8).addBefore("secrets"));
        requireBefore("shop");
        assertThatThrownBy(() -> requireBefore("billing")).hasMessageContaining("outside the stacks shop");

        changeCluster(cluster -> cluster.getAccessBuilder()
                .getUsersBuilderList()
                .forEach(user -> user.setId("again-" + user.getName())));
        assertThatThrownBy(() -> requireBefore("shop"))
                .hasMessageContaining("user 'operator', who chose it, was removed");

        deploy(Role.ADMIN, keeping(8).addBefore("secrets"));
        requireBefore("billing");
    }

    @Test
    void commandIsRefusedAfterItsUserBecomesAViewer() throws InterruptedException {
        deploy(Role.OPERATOR, keeping(8).addBefore("dump"));
        requireBefore("shop");

        control.leader()
                .call(leader -> leader.changeUser(UserChange.newBuilder()
                        .setName("operator")
                        .setSetRole(UserRole.USER_ROLE_VIEWER)
                        .build()));

        assertThatThrownBy(() -> requireBefore("shop")).hasMessageContaining("may no longer change the volume");
    }

    /** Starts a scheduled backup at this second, and returns the ends of the holds. */
    private List<Long> holdsAt(long second) {
        VolumeBackupRun run = VolumeBackupRun.newBuilder()
                .setBackup(volume().getSpec().getBackup())
                .build();
        managers.store()
                .write(tx -> tx.update(
                        new RetentionGuard(volume()).beforeBackup(run.getBackup(), Instant.ofEpochSecond(second))));
        return new RetentionGuard(volume())
                .holds(managers.store().view(), run).stream()
                        .map(hold -> hold.getEnd().getSeconds())
                        .toList();
    }

    private void save(VolumeBackupPolicy.Builder policy, BackupSetting named) {
        save(VolumeBackupRequest.newBuilder().setPolicy(policy).addNamed(named));
    }

    private void save(VolumeBackupRequest.Builder request) {
        managers.store().write(tx -> tx.update(new BackupSettingsWriter(tx).save(volume(), request.build())));
    }

    @Test
    void flagOfOneRuleDoesNotConfirmAnotherShorterRule() throws InterruptedException {
        deploy(Role.ADMIN, keeping(30));
        save(keeping(30), BackupSetting.BACKUP_SETTING_KEEP);
        VolumeBackupRequest.Builder request = VolumeBackupRequest.newBuilder()
                .addNamed(BackupSetting.BACKUP_SETTING_KEEP)
                .setPartialRetention(true);
        save(request.setPolicy(keeping(20)));
        assertThat(holdsAt(1)).as("all rules are an admin's").isEmpty();

        assertThat(deploy(Role.ADMIN, keeping(1))).isEmpty();
        request.setPolicy(keeping(1)).getPolicyBuilder().getKeepBuilder().setYearly(5);
        save(request);
        assertThat(holdsAt(2)).containsExactly(2L);
        save(request);
        assertThat(holdsAt(3)).containsExactly(2L);

        request.setPartialRetention(false).getPolicyBuilder().getKeepBuilder().setYearly(6);
        save(request);
        assertThat(holdsAt(4)).as("after a longer rule").containsExactly(2L);

        save(request);
        assertThat(holdsAt(5)).isEmpty();
    }

    @Test
    void shorterRetentionHoldsEarlierSnapshotsUntilACommandNamesIt() throws InterruptedException {
        deploy(Role.ADMIN, keeping(7));
        assertThat(holdsAt(1)).as("snapshots of a former volume with this name").containsExactly(1L);
        deploy(Role.ADMIN, keeping(30));
        assertThat(holdsAt(2)).containsExactly(1L);
        deploy(Role.ADMIN, keeping(30).setSchedule("* * * * *"));
        assertThat(holdsAt(3)).containsExactly(3L);
        deploy(Role.ADMIN, keeping(1));
        save(keeping(1), BackupSetting.BACKUP_SETTING_MODE);
        assertThat(holdsAt(4)).containsExactly(4L);

        save(keeping(1), BackupSetting.BACKUP_SETTING_KEEP);
        assertThat(holdsAt(5)).isEmpty();
    }
}
