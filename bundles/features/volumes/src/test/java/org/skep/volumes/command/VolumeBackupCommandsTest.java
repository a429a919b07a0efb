package org.skep.volumes.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.command.Outcome;
import org.skep.api.command.ShellCommand;
import org.skep.command.support.volume.VolumeBackupSettings;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeSession;
import org.skep.protocol.Annotations;
import org.skep.protocol.Node;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.volume.BackupProblem;
import org.skep.protocol.volume.BackupTargetChanges;
import org.skep.protocol.volume.SnapshotSelection;
import org.skep.protocol.volume.UpdateBackupTargetRequest;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.protocol.volume.VolumeData;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.shell.commands.listing.LastBackupText;
import org.skep.shell.commands.volume.VolumeUpdate;

class VolumeBackupCommandsTest {

    private final FakeControl control = new FakeControl();
    private final FakeVolumeBackups backups = new FakeVolumeBackups(control);
    private final FakeSession session = new FakeSession();

    @BeforeEach
    void createVolume() {
        control.volumes.add(Volume.newBuilder()
                .setId("v1")
                .setSpec(VolumeSpec.newBuilder()
                        .setAnnotations(Annotations.newBuilder().setName("data")))
                .build());
    }

    private String run(ShellCommand command, String line) {
        return CommandRunner.print(CommandRunner.run(command, session, line.split(" ")));
    }

    @Test
    void createsInspectsAndRemovesTarget() {
        run(new BackupTargetCreate(control), "offsite --repository /backups --password-secret key -o s3.region=a=b");

        assertThat(run(new BackupTargetLs(control), "-q")).isEqualTo("offsite");
        Outcome.Objects inspected =
                (Outcome.Objects) CommandRunner.run(new BackupTargetInspect(control), session, "offsite");
        assertThat(inspected.objects().get(0))
                .containsEntry("Repository", "/backups")
                .containsEntry("Options", Map.of("s3.region", "a=b"));
        run(new BackupTargetRm(control), "offsite");
        assertThat(backups.targets).isEmpty();
    }

    @Test
    void backupOnDemandUsesStoredSettingsExceptRetention() {
        VolumeBackupPolicy.Builder stored = VolumeBackupPolicy.newBuilder().setSchedule("@daily");
        stored.getKeepBuilder().setDaily(7);
        Volume.Builder volume = control.volumes.get(0).toBuilder();
        volume.getSpecBuilder().setBackup(stored);
        control.volumes.set(0, volume.build());
        run(new VolumeUpdate(control), "data --backup-target offsite --backup-mode stop --backup-before dump");
        assertThat(backups.runs).isEmpty();
        assertThat(control.volumes.get(0).getSpec().getBackup().getKeep().getDaily())
                .isEqualTo(7);

        assertThat(run(new VolumeBackup(control), "data --mode live")).isEqualTo("01234567");

        VolumeBackupPolicy policy = backups.runs.get(0).getBackup();
        assertThat(policy.getTarget()).isEqualTo("offsite");
        assertThat(policy.getMode()).isEqualTo(VolumeBackupPolicy.Mode.LIVE);
        assertThat(policy.getBeforeList()).containsExactly("sh", "-c", "dump");
        assertThat(policy.hasKeep()).isFalse();
        assertThat(run(new VolumeSnapshots(control), "data -q")).isEqualTo("01234567");

        VolumeBackupSettings.unschedule(control, control.volumes.get(0), session);
        assertThat(control.volumes.get(0).getSpec().getBackup())
                .as("the settings that backups of the swarm use")
                .isEqualTo(VolumeBackupPolicy.newBuilder()
                        .setMode(VolumeBackupPolicy.Mode.STOP)
                        .addAllBefore(policy.getBeforeList())
                        .build());
    }

    @Test
    void updateStoresSettingsAndCancelEndsARun() {
        run(new VolumeUpdate(control), "data --backup-mode stop --backup-before dump");
        run(new VolumeUpdate(control), "data --backup-exclude");
        run(new VolumeCancel(control), "data");

        assertThat(control.volumes.get(0).getSpec().getBackup())
                .isEqualTo(VolumeBackupPolicy.newBuilder()
                        .setMode(VolumeBackupPolicy.Mode.STOP)
                        .addAllBefore(List.of("sh", "-c", "dump"))
                        .setExclude(true)
                        .build());
        assertThat(backups.runs).isEmpty();
        assertThat(backups.cancelled).containsExactly("v1");
    }

    @Test
    void timeoutDoesNotCancelARestore() {
        VolumeBackupRun endless = VolumeBackupRun.newBuilder().setId("r1").build();
        Volume.Builder volume = control.volumes.get(0).toBuilder();
        volume.getBackupBuilder().addRuns(endless);
        control.volumes.set(0, volume.build());
        control.leader.on(ControlGrpc.getRestoreVolumeMethod(), request -> endless);

        assertThatThrownBy(() -> run(new VolumeRestore(control), "data -f --timeout 1ms"))
                .hasMessageContaining("the operation continues");
        assertThat(backups.cancelled).isEmpty();
    }

    @Test
    void anotherPasswordRequiresConfirmation() {
        List<UpdateBackupTargetRequest> requests = new ArrayList<>();
        control.leader.on(ControlGrpc.getUpdateBackupTargetMethod(), request -> {
            requests.add(request);
            return BackupTargetChanges.newBuilder().setPassword(true).build();
        });
        session.typing("n");

        assertThatThrownBy(() -> run(new BackupTargetUpdate(control), "offsite --password-secret other"))
                .hasMessageContaining("cancelled");
        run(new BackupTargetCreate(control), "offsite --repository /backups --password-secret key");
        run(new BackupTargetCreate(control), "--if-not-exists offsite --repository /backups --password-secret other");
        assertThat(session.stderr()).contains("differs in: --password-secret (");
        assertThat(requests).hasSize(2).allMatch(UpdateBackupTargetRequest::getDryRun);

        session.typing("y");
        run(new BackupTargetUpdate(control), "offsite --password-secret other");
        assertThat(requests.get(3).getDryRun()).isFalse();
    }

    @Test
    void reportsFailedBackup() {
        backups.problem = Optional.of(BackupProblem.newBuilder()
                .setCode("RESTIC_MISSING")
                .setMessage("node alpha: cannot run restic")
                .build());

        assertThatThrownBy(() -> run(new VolumeBackup(control), "data"))
                .hasMessage("cannot back up volume data: node alpha: cannot run restic");
        assertThat(LastBackupText.of(control.volumes.get(0), Instant.EPOCH)).isEqualTo("Failed");
    }

    @Test
    void refusesInvalidMode() {
        assertThatThrownBy(() -> run(new VolumeBackup(control), "data --mode frozen"))
                .hasMessage("invalid backup mode frozen");
        assertThat(backups.runs).isEmpty();
        assertThat(backups.cancelled).isEmpty();
    }

    @Test
    void restoreRequiresConfirmationAndKnownNode() {
        assertThatThrownBy(() -> CommandRunner.run(new VolumeRestore(control), session.typing("n"), "data"))
                .hasMessage("volume restore has been cancelled");
        assertThatThrownBy(() -> run(new VolumeRestore(control), "data -f --to nowhere"))
                .hasMessage("no such node: nowhere");
        assertThat(backups.runs).isEmpty();

        run(new VolumeRestore(control), "data -f --snapshot 0123 --from other");

        assertThat(backups.runs.get(0).getRestore())
                .isEqualTo(SnapshotSelection.newBuilder()
                        .setSnapshot("0123")
                        .setSourceVolume("other")
                        .build());
    }

    @Test
    void restorePromptNamesTheSnapshotAndTheOtherData() {
        Node node = Node.newBuilder()
                .setId("n2")
                .setDescription(NodeDescription.newBuilder().setHostname("beta"))
                .build();
        control.nodes.add(node);
        control.volumes.set(
                0,
                VolumeLocations.with(
                        control.volumes.get(0),
                        VolumeLocations.location(
                                node,
                                VolumeLocation.State.OUTDATED,
                                VolumeData.newBuilder()
                                        .setHasContent(true)
                                        .setSizeBytes(2000)
                                        .build())));

        run(new VolumeRestore(control), "data -f --to beta");
        CommandRunner.run(new VolumeRestore(control), session.typing("y"), "data", "--to", "beta");

        assertThat(session.stderr())
                .contains("with snapshot 01234567", "data on beta: 2kB, unknown age, not the current data");
        assertThat(backups.runs)
                .extracting(run -> run.getRestore().getOverwrite())
                .containsExactly(false, true);
    }

    @Test
    void forgetDeletesTheSnapshotsThatItLists() {
        assertThatThrownBy(() -> run(new VolumeForget(control), "data -f"))
                .hasMessage("specify either snapshots or --series");
        assertThatThrownBy(() -> run(new VolumeForget(control), "data -f 9999"))
                .hasMessage("the repository has no snapshot 9999");
        assertThatThrownBy(() -> CommandRunner.run(new VolumeForget(control), session.typing("n"), "data", "0123"))
                .hasMessage("volume forget has been cancelled");
        assertThat(session.stderr()).contains("01234567 (", "series none)");
        assertThat(backups.runs).isEmpty();

        assertThat(run(new VolumeForget(control), "data -f --series none")).isEqualTo("01234567");
        assertThat(backups.runs.get(0).getForget().getSnapshotIdsList()).containsExactly(FakeVolumeBackups.SNAPSHOT_ID);
    }

    @Test
    void savesSettingsWithoutABackup() {
        run(new VolumeUpdate(control), "data --backup-verify check --backup-exclude");
        assertThat(control.volumes.get(0).getSpec().getBackup().getExclude()).isTrue();

        run(new VolumeUpdate(control), "data --backup-exclude=false");

        VolumeBackupPolicy stored = control.volumes.get(0).getSpec().getBackup();
        assertThat(stored.getExclude()).isFalse();
        assertThat(stored.getVerifyList()).containsExactly("sh", "-c", "check");
        assertThat(backups.runs).isEmpty();
    }
}
