package org.skep.volumes.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.api.testing.Requirement.RESTIC;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.agent.request.VolumeDirectories;
import org.skep.agent.volume.MarkerFile;
import org.skep.agent.volume.RestoreJournal;
import org.skep.agent.volume.StagingDirectory;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.runtime.ProcessTree;
import org.skep.api.testing.Requires;
import org.skep.protocol.Volume;
import org.skep.protocol.volume.BackupProblem;
import org.skep.protocol.volume.Consistency;
import org.skep.protocol.volume.VolumeBackupStep;
import org.skep.protocol.volume.VolumeBackupStep.Action;
import org.skep.protocol.volume.VolumeBackupStepResult;
import org.skep.protocol.volume.VolumeSnapshot;
import org.skep.rules.volume.DeletionRules;

/** Tests the node's side of backups and restores. */
class VolumeBackupHandlerTest {

    @TempDir
    Path root;

    private Path data;
    private boolean inUse;
    private final VolumeBackupStep.Builder step =
            VolumeBackupStep.newBuilder().setVolume("data").setSourceVolume("data");

    private final VolumeDirectories directories = new VolumeDirectories() {
        @Override
        public List<ProcessTree> writers(List<String> volumes) {
            return List.of();
        }

        @Override
        public Path existing(String volume) {
            return data;
        }

        @Override
        public Path createIfMissing(String volume) {
            return data;
        }

        @Override
        public void whileUnused(String volume, VolumeDirectories.Action action) throws InterruptedException {
            if (inUse) {
                throw SkepException.state(ErrorCodes.IN_USE, "volume data is in use", "");
            }
            action.run();
        }
    };

    @BeforeEach
    void createDirectories() throws IOException {
        data = Files.createDirectories(root.resolve("volumes/data/_data"));
        step.getTargetBuilder()
                .setPassword("hunter2")
                .getTargetBuilder()
                .setName("offsite")
                .setRepository(Files.createDirectory(root.resolve("backups")).toString());
    }

    private VolumeBackupStepResult attempt(Action action) throws InterruptedException {
        return new VolumeBackupHandler(root)
                .handle(directories, step.setAction(action).build());
    }

    private VolumeBackupStepResult perform(Action action) throws InterruptedException {
        VolumeBackupStepResult result = attempt(action);
        assertThat(result.getProblem()).isEqualTo(BackupProblem.getDefaultInstance());
        return result;
    }

    /** One test, because restic takes seconds to create a repository. */
    @Test
    @Requires(RESTIC)
    void savesExpiresAndRestores() throws Exception {
        Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-x---"));
        assertThat(perform(Action.LIST).getSnapshotsList()).isEmpty();
        perform(Action.PREPARE);
        Files.writeString(data.resolve("rows"), "lost");
        VolumeBackupStepResult lost = perform(Action.SAVE);
        Files.delete(data.resolve("rows"));
        new MarkerFile(data).taskStarts();
        perform(Action.SAVE);
        Files.createLink(data.resolve("link"), Files.writeString(data.resolve("rows"), "good"));
        step.setConsistency(Consistency.CONSISTENT);
        VolumeBackupStepResult saved = perform(Action.SAVE);
        step.setConsistency(Consistency.NOT_CONSISTENT);
        step.setOperator("ops, night");
        VolumeBackupStepResult ofOperator = perform(Action.SAVE);
        step.clearOperator();
        step.getKeepBuilder().setLast(1);
        step.addHoldsBuilder();
        assertThat(perform(Action.FORGET).getHeld()).isOne();
        step.clearHolds();
        List<VolumeSnapshot> all = perform(Action.LIST).getSnapshotsList();
        assertThat(all)
                .extracting(VolumeSnapshot::getConsistency)
                .endsWith(Consistency.CONSISTENCY_UNKNOWN, Consistency.CONSISTENT, Consistency.NOT_CONSISTENT);
        step.setKeptSnapshotId(all.get(1).getId().substring(0, 8));
        perform(Action.FORGET);
        assertThat(perform(Action.LIST).getSnapshotsList()).isEqualTo(all);
        step.clearKeptSnapshotId();
        perform(Action.FORGET);
        List<VolumeSnapshot> kept = perform(Action.LIST).getSnapshotsList();
        assertThat(kept)
                .as(
                        "the series that started empty expires only its own snapshots, and counts those of an operator separately")
                .extracting(snapshot -> snapshot.getId().substring(0, 8) + snapshot.getSeries())
                .containsExactly(
                        lost.getSnapshotId() + lost.getSeries(),
                        saved.getSnapshotId() + saved.getSeries(),
                        ofOperator.getSnapshotId() + saved.getSeries());
        assertThat(saved.getSizeBytes()).isPositive();
        assertThatThrownBy(() -> DeletionRules.selectSnapshot(Volume.getDefaultInstance(), kept, ""))
                .extracting("code")
                .isEqualTo("AMBIGUOUS");
        step.addSnapshotIds(kept.get(0).getId())
                .setSeries("restored")
                .setSnapshot(kept.get(2).getId());
        perform(Action.DELETE);

        Files.writeString(data.resolve("rows"), "damaged");
        Files.writeString(data.resolve("later"), "");
        Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwx------"));
        perform(Action.DOWNLOAD);
        inUse = true;
        assertThat(attempt(Action.INSTALL).getProblem().getCode()).isEqualTo(ErrorCodes.IN_USE);
        assertThat(data.resolve("rows")).hasContent("damaged");
        inUse = false;
        perform(Action.INSTALL);
        perform(Action.CLEAN_UP);

        assertThat(data.resolve("rows")).hasContent("good");
        assertThat(Files.isSameFile(data.resolve("rows"), data.resolve("link"))).isTrue();
        assertThat(data.resolve("later")).doesNotExist();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(data)))
                .isEqualTo("rwxr-x---");
        assertThat(data.getParent().toFile().list()).containsExactlyInAnyOrder("_data", "_skep");
        assertThat(new MarkerFile(data).seriesForBackup()).isEqualTo("restored");

        // As if another node had deleted the snapshot.
        Files.delete(root.resolve("backups/data/snapshots").resolve(kept.get(2).getId()));
        perform(Action.LIST);
        try (Stream<Path> cached = Files.walk(root.resolve("restic-cache"))) {
            assertThat(cached.map(file -> file.getFileName().toString()))
                    .contains(kept.get(1).getId())
                    .doesNotContain(kept.get(2).getId());
        }

        step.setSnapshot("f".repeat(64));
        assertThat(attempt(Action.DOWNLOAD).getProblem().getCode()).isEqualTo("BACKUP_FAILED");
        step.getTargetBuilder().setPassword("guess");
        assertThat(attempt(Action.PREPARE).getProblem().getCode()).isEqualTo("BACKUP_WRONG_PASSWORD");
    }

    @ParameterizedTest
    @CsvSource({"0, previous", "1, previous", "2, restored"})
    void crashDuringRestoreLeavesCompleteData(int renames, String expected) throws IOException {
        Files.writeString(data.resolve("rows"), "previous");
        Path restored = Files.createDirectories(data.resolveSibling("_restore/_data"));
        Files.writeString(restored.resolve("rows"), "restored");
        new RestoreJournal(root).begin("data", data);
        if (renames > 0) {
            Files.move(data, data.resolveSibling("_replaced"));
        }
        if (renames > 1) {
            Files.move(restored, data);
        }

        new RestoreJournal(root).rollBackAll();

        assertThat(data.resolve("rows")).hasContent(expected);
        assertThat(root.resolve("restores")).isEmptyDirectory();
    }

    @Test
    void reportsMissingRestic() throws InterruptedException {
        VolumeBackupHandler handler =
                new VolumeBackupHandler(root.resolve("restic").toString(), root);

        assertThat(handler.handle(directories, step.setAction(Action.PREPARE).build())
                        .getProblem()
                        .getCode())
                .isEqualTo("RESTIC_MISSING");
    }

    @Test
    @Requires(RESTIC)
    void doesNotCreateTargetDirectory() throws Exception {
        Files.delete(root.resolve("backups"));

        assertThat(attempt(Action.PREPARE).getProblem().getCode()).isEqualTo("BACKUP_TARGET_UNREACHABLE");
        assertThat(root.resolve("backups")).doesNotExist();
    }

    @Test
    @Requires(RESTIC)
    void reportsFailedSftpConnection() throws InterruptedException {
        step.getTargetBuilder()
                .getTargetBuilder()
                .setRepository("sftp:127.0.0.1:/backups")
                .putOptions("sftp.command", "sh -c \"exit 1\" a,b");

        BackupProblem problem = attempt(Action.PREPARE).getProblem();

        assertThat(problem.getCode()).isEqualTo("BACKUP_TARGET_UNREACHABLE");
        assertThat(problem.getMessage()).contains("unable to start the sftp session");
    }

    @Test
    void refusesSnapshotThatDoesNotFit() {
        StagingDirectory staging = StagingDirectory.forRestore(data);

        assertThatThrownBy(() -> staging.reset("the snapshot", Long.MAX_VALUE))
                .hasMessageContaining("the snapshot needs");
        assertThat(staging.path()).doesNotExist();
    }

    private VolumeBackupHandler withFakeRestic(String cases) throws IOException {
        Path program = Files.writeString(
                root.resolve("restic"), "#!/bin/sh\ncat >/dev/null; shift 3\ncase \"$*\" in\n" + cases + "esac\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        return new VolumeBackupHandler(program.toString(), root);
    }

    @Test
    void preparingAUsableRepositoryTakesTwoProcesses() throws Exception {
        Path calls = root.resolve("calls");
        VolumeBackupHandler handler = withFakeRestic("*) echo \"$*\" >>'" + calls + "'; echo '[]';;\n");

        VolumeBackupStepResult result =
                handler.handle(directories, step.setAction(Action.PREPARE).build());

        assertThat(result.hasProblem()).isFalse();
        assertThat(Files.readAllLines(calls)).containsExactly("unlock", "snapshots --json --host skep");
    }

    @Test
    void preparingFailsIfALostHostHoldsTheLock() throws Exception {
        VolumeBackupHandler handler = withFakeRestic("""
        snapshots*--no-lock*|unlock) echo '[]';;
        *) echo 'unable to create lock in backend: repository is already locked exclusively by PID 7 on host2 by root'; exit 1;;
        """);

        BackupProblem problem = handler.handle(
                        directories, step.setAction(Action.PREPARE).build())
                .getProblem();

        assertThat(problem.getMessage()).endsWith("is locked exclusively by PID 7 on host2");
        assertThat(problem.getHint()).contains("30 minutes");
    }

    @Test
    void restoreLeavesSelinuxLabelsAloneIfResticCan() throws Exception {
        VolumeBackupHandler handler = withFakeRestic("""
        'restore --help') echo '      --exclude-xattr pattern';;
        restore*--exclude-xattr=security.selinux) mkdir "$5/_data";;
        restore*) echo 'xattr.LRemove security.selinux: permission denied'; exit 1;;
        """);

        assertThat(handler.handle(
                                directories,
                                step.setAction(Action.DOWNLOAD)
                                        .setSnapshot("abc")
                                        .build())
                        .getSnapshotId())
                .isEqualTo("abc");
    }

    @Test
    void doesNotPruneTheDataOfASnapshotThatRemains() throws Exception {
        VolumeBackupHandler handler = withFakeRestic("""
        snapshots*) echo '[{"id":"abc","time":"2026-01-01T00:00:00Z"}]';;
        *prune*) touch "$0.pruned";;
        forget*) echo 'unable to remove snapshot/abc from the repository';;
        """);

        BackupProblem problem = handler.handle(
                        directories,
                        step.setAction(Action.DELETE).addSnapshotIds("abc").build())
                .getProblem();

        assertThat(root.resolve("restic.pruned")).doesNotExist();
        assertThat(problem.getMessage()).contains("unable to remove");
    }

    @ParameterizedTest
    @CsvSource({
        "The AWS Access Key Id you provided does not exist in our records., BACKUP_TARGET_UNREACHABLE",
        "The specified key does not exist., ''",
        "The specified bucket does not exist, ''"
    })
    void distinguishesAWrongKeyFromAMissingRepository(String message, String code) throws Exception {
        VolumeBackupHandler handler =
                withFakeRestic("*) echo 'Fatal: unable to open config file: Stat: " + message + "'; exit 1;;\n");

        assertThat(handler.handle(directories, step.setAction(Action.LIST).build())
                        .getProblem()
                        .getCode())
                .isEqualTo(code);
    }
}
