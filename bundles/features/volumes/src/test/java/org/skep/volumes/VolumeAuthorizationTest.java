package org.skep.volumes;

import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.skep.api.command.Role;
import org.skep.control.Control;
import org.skep.control.LeaderCalls;
import org.skep.control.client.AuthorizationTestBase;
import org.skep.control.server.LocalControlFixture;
import org.skep.protocol.volume.SnapshotDeletion;
import org.skep.protocol.volume.SnapshotSelection;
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

    private static VolumeBackups backups(Control control) {
        return new VolumeBackupsClient((LeaderCalls) control);
    }

    static Stream<Arguments> calls() {
        return Stream.of(
                row("list snapshots", Role.VIEWER, control -> backups(control)
                        .snapshots("data", SnapshotSelection.getDefaultInstance())),
                row("list snapshots on a node", Role.OPERATOR, control -> backups(control)
                        .snapshots(
                                "data",
                                SnapshotSelection.newBuilder().setNode("b").build())),
                row("delete snapshots", Role.ADMIN, control -> backups(control)
                        .forget("data", SnapshotDeletion.getDefaultInstance())));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("calls")
    void requiresRoleForEachCall(String name, Role needed, Call call) throws InterruptedException {
        assertRequiresRole(name, needed, call);
    }

    static Stream<Arguments> indirectChanges() {
        return Stream.of(
                action("move", control -> control.volumes().move("code", "none")),
                action("restore", control -> backups(control).restore("code", SnapshotSelection.getDefaultInstance())),
                action("restore into another volume", control -> backups(control)
                        .restore(
                                "etc",
                                SnapshotSelection.newBuilder()
                                        .setSourceVolume("code")
                                        .build())),
                action("remove the backup schedule", control -> backups(control).setPolicy("code", Optional.empty())));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("indirectChanges")
    void restrictedOperatorCannotAffectPrivilegedService(String name, Call call) throws InterruptedException {
        assertProtectsPrivilegedService(call);
    }
}
