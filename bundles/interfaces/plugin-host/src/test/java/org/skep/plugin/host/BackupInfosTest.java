package org.skep.plugin.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.skep.api.swarm.BackupInfo;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.volume.BackupProblem;
import org.skep.protocol.volume.SnapshotSelection;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.store.testing.TestStore;

class BackupInfosTest {

    private static VolumeBackupRun.Builder backup(VolumeBackupRun.State state, long second) {
        return VolumeBackupRun.newBuilder()
                .setBackup(VolumeBackupPolicy.getDefaultInstance())
                .setState(state)
                .setQueuedAt(Times.timestamp(Instant.ofEpochSecond(second)))
                .setFinishedAt(Times.timestamp(Instant.ofEpochSecond(second + 1)));
    }

    @Test
    void reportsTheNewestBackupsAndIgnoresRestores() {
        Volume.Builder volume = Volume.newBuilder().setId("v1");
        volume.getSpecBuilder().getAnnotationsBuilder().setName("data");
        volume.getSpecBuilder().getBackupBuilder().setSchedule("@daily");
        volume.getBackupBuilder()
                .addRuns(backup(VolumeBackupRun.State.RUNNING, 40))
                .addRuns(backup(VolumeBackupRun.State.SUCCEEDED, 30).setRestore(SnapshotSelection.getDefaultInstance()))
                .addRuns(backup(VolumeBackupRun.State.FAILED, 20)
                        .setProblem(BackupProblem.newBuilder().setMessage("disk full")))
                .setLastBackup(backup(VolumeBackupRun.State.SUCCEEDED, 10));

        try (TestStore store = new TestStore()) {
            store.write(tx -> {
                tx.create(volume.build());
                tx.create(Volume.newBuilder().setId("without-backups").build());
            });

            assertThat(BackupInfos.of(store.view().volumes().all().stream()))
                    .containsExactly(new BackupInfo(
                            "data",
                            Optional.empty(),
                            "@daily",
                            "",
                            Optional.empty(),
                            Optional.of(Instant.ofEpochSecond(40)),
                            Optional.of(Instant.ofEpochSecond(11)),
                            Optional.of("disk full")));
        }
    }
}
