package org.skep.backups.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.skep.protocol.volume.VolumeSnapshot;

class BackupWriterTest {

    private static VolumeSnapshot snapshot(String id, String series, String... backupIds) {
        return VolumeSnapshot.newBuilder()
                .setId(id)
                .setSeries(series)
                .addAllSwarmBackupIds(List.of(backupIds))
                .build();
    }

    @Test
    void expiresOnlyUnreferencedSnapshotsOfTheCurrentData() {
        List<VolumeSnapshot> snapshots = List.of(
                snapshot("of lost data", "earlier", "old"),
                snapshot("own", "current"),
                snapshot("expired", "current", "old"),
                snapshot("required", "current", "kept"));
        assertThat(BackupWriter.expired(snapshots, "current", Set.of("kept"))).containsExactly("expired");
    }
}
