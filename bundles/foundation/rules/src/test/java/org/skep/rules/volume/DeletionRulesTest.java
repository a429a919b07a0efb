package org.skep.rules.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.skep.protocol.Meta;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.volume.SnapshotRetention;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.protocol.volume.VolumeData;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.protocol.volume.VolumeSnapshot;

class DeletionRulesTest {

    private static VolumeSnapshot snapshot(String id, String series, int second) {
        return VolumeSnapshot.newBuilder()
                .setId(id)
                .setSeries(series)
                .setTime(Times.timestamp(Instant.ofEpochSecond(second)))
                .build();
    }

    private static Volume createdAt(int second) {
        return Volume.newBuilder()
                .setMeta(Meta.newBuilder().setCreatedAt(Times.timestamp(Instant.ofEpochSecond(second))))
                .build();
    }

    /** Returns the report on an engine volume that a move has kept, and has marked at second 10. */
    private static VolumeData.Builder keptCopy(int modifiedAtSecond) {
        VolumeData.Builder copy = VolumeData.newBuilder()
                .setExternal(true)
                .setModifiedAt(Times.timestamp(Instant.ofEpochSecond(modifiedAtSecond)));
        copy.getMarkerBuilder().setOutdatedAt(Times.timestamp(Instant.ofEpochSecond(10)));
        return copy;
    }

    private static boolean moveMayOverwrite(VolumeLocation.State state, VolumeData.Builder found) {
        Volume volume = Volume.newBuilder()
                .addLocations(VolumeLocation.newBuilder().setNodeId("a").setState(state))
                .build();
        return DeletionRules.moveMayOverwrite(volume, "a", found.build());
    }

    @Test
    void moveOverwritesKeptCopyOnlyIfUnchanged() {
        assertThat(moveMayOverwrite(VolumeLocation.State.MOVED, keptCopy(9))).isTrue();
        assertThat(moveMayOverwrite(VolumeLocation.State.MOVED, keptCopy(11))).isFalse();
    }

    @Test
    void keptCopyWithUnknownModificationTimeCountsAsChanged() {
        assertThat(moveMayOverwrite(VolumeLocation.State.MOVED, keptCopy(9).clearModifiedAt()))
                .isFalse();
    }

    /** A user may have removed the engine's volume, and created another volume with the same name. */
    @Test
    void keptCopyWithoutMarkerCountsAsChanged() {
        assertThat(moveMayOverwrite(VolumeLocation.State.MOVED, keptCopy(9).clearMarker()))
                .isFalse();
    }

    @Test
    void moveOverwritesItsOwnLeftoversWithoutTimes() {
        assertThat(moveMayOverwrite(VolumeLocation.State.MOVED, VolumeData.newBuilder()))
                .isTrue();
        assertThat(moveMayOverwrite(
                        VolumeLocation.State.INCOMPLETE, VolumeData.newBuilder().setExternal(true)))
                .isTrue();
    }

    @Test
    void severalSeriesRequireAChoice() {
        List<VolumeSnapshot> snapshots =
                List.of(snapshot("a1", "good", 1), snapshot("a2", "good", 2), snapshot("b1", "empty", 3));

        assertThatThrownBy(() -> DeletionRules.selectSnapshot(createdAt(0), snapshots, ""))
                .hasMessageContaining("a2 (1970-01-01T00:00:02Z), b1 (");
        assertThat(DeletionRules.selectSnapshot(createdAt(0), snapshots, "a1").getId())
                .isEqualTo("a1");
    }

    @Test
    void upgradeAloneRequiresNoChoice() {
        List<VolumeSnapshot> snapshots = List.of(snapshot("a1", "", 1), snapshot("b1", "new", 3));

        assertThat(DeletionRules.selectSnapshot(createdAt(0), snapshots, "").getId())
                .isEqualTo("b1");
        assertThatThrownBy(() -> DeletionRules.selectSnapshot(createdAt(2), snapshots, ""))
                .hasMessageContaining("different data");
    }

    @Test
    void scheduleWithoutRulesKeepsAllSnapshots() {
        VolumeBackupPolicy onDemand =
                VolumeBackupPolicy.newBuilder().setTarget("offsite").build();
        VolumeBackupPolicy manual = onDemand.toBuilder()
                .setKeep(SnapshotRetention.newBuilder().setLast(1))
                .build();

        assertThat(DeletionRules.keepingRetention(
                        onDemand.toBuilder().setSchedule("@daily").build(), manual))
                .isEqualTo(onDemand);
        assertThat(DeletionRules.keepingRetention(onDemand, manual)).isEqualTo(manual);
    }
}
