package org.skep.volumes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.skep.api.command.Role;
import org.skep.control.Volumes;
import org.skep.control.access.Principal;
import org.skep.control.client.AuthorizationTestBase;
import org.skep.control.server.LocalControlFixture;
import org.skep.protocol.Volume;
import org.skep.protocol.control.MoveVolumeRequest;
import org.skep.protocol.volume.ForgetSnapshotsRequest;
import org.skep.protocol.volume.SnapshotDeletion;
import org.skep.protocol.volume.SnapshotSelection;
import org.skep.protocol.volume.VolumeBackupRequest;
import org.skep.protocol.volume.VolumeSnapshotRequest;
import org.skep.volumes.backup.VolumeBackupOperations;
import org.skep.volumes.move.VolumeMoveOperations;

/** Tests the leader's authorization of moves and backups. */
class VolumeAuthorizationTest extends AuthorizationTestBase {

    @BeforeEach
    void startBundle() {
        LocalControlFixture leader = managers.get("a").local;
        leader.methods().bindProvider(new VolumeMoveOperations(leader.store()));
        leader.methods().bindProvider(new VolumeBackupOperations(leader.store()));
    }

    private static VolumeSnapshotRequest request(String volume, SnapshotSelection selection) {
        return VolumeSnapshotRequest.newBuilder()
                .setReference(volume)
                .setSelection(selection)
                .build();
    }

    static Stream<Arguments> calls() {
        return Stream.of(
                row(
                        "list snapshots",
                        Role.VIEWER,
                        control -> control.leader()
                                .list(
                                        leader -> leader.listVolumeSnapshots(
                                                request("data", SnapshotSelection.getDefaultInstance())),
                                        List::of)),
                row(
                        "list snapshots on a node",
                        Role.OPERATOR,
                        control -> control.leader()
                                .list(
                                        leader -> leader.listVolumeSnapshots(request(
                                                "data",
                                                SnapshotSelection.newBuilder()
                                                        .setNode("b")
                                                        .build())),
                                        List::of)),
                row(
                        "test a restore",
                        Role.ADMIN,
                        control -> control.leader()
                                .call(leader -> leader.verifyVolumeBackup(
                                        request("data", SnapshotSelection.getDefaultInstance())))),
                row(
                        "delete snapshots",
                        Role.ADMIN,
                        control -> control.leader()
                                .call(leader -> leader.forgetVolumeSnapshots(ForgetSnapshotsRequest.newBuilder()
                                        .setReference("data")
                                        .setDeletion(SnapshotDeletion.getDefaultInstance())
                                        .build()))));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("calls")
    void requiresRoleForEachCall(String name, Role needed, Call call) throws InterruptedException {
        assertRequiresRole(name, needed, call);
    }

    static Stream<Arguments> indirectChanges() {
        return Stream.of(
                action(
                        "move",
                        control -> control.leader()
                                .call(leader -> leader.moveVolume(MoveVolumeRequest.newBuilder()
                                        .setReference("code")
                                        .setNode("none")
                                        .build()))
                                .getVolumesList()),
                action(
                        "restore",
                        control -> control.leader()
                                .call(leader ->
                                        leader.restoreVolume(request("code", SnapshotSelection.getDefaultInstance())))),
                action(
                        "restore into another volume",
                        control -> control.leader()
                                .call(leader -> leader.restoreVolume(request(
                                        "etc",
                                        SnapshotSelection.newBuilder()
                                                .setSourceVolume("code")
                                                .build())))),
                action(
                        "remove the backup schedule",
                        control -> control.leader()
                                .call(leader -> leader.setVolumeBackupPolicy(VolumeBackupRequest.newBuilder()
                                        .setReference("code")
                                        .build()))));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("indirectChanges")
    void restrictedOperatorCannotAffectPrivilegedService(String name, Call call) throws InterruptedException {
        assertProtectsPrivilegedService(call);
    }

    @Test
    void onlyAdminsSeeTheOutputOfABackupsCommand() {
        managers.store().write(tx -> {
            Volume.Builder volume = tx.volumes().named("etc").orElseThrow().toBuilder();
            volume.getBackupBuilder()
                    .addRunsBuilder()
                    .getProblemBuilder()
                    .setMessage("failed")
                    .setOutput("hunter2");
            tx.update(volume.build());
        });
        for (Role role : Role.values()) {
            Volumes volumes = new Principal(name(role), () -> role).get(control::volumes);
            assertThat(List.of(volumes.get("etc").toString(), volumes.list().toString()))
                    .allMatch(text -> text.contains("hunter2") == (role == Role.ADMIN));
        }
    }
}
