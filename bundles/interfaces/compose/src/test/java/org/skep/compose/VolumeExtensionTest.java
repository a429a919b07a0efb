package org.skep.compose;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.protocol.volume.SnapshotRetention;
import org.skep.protocol.volume.VolumeBackupPolicy;

/** Tests {@code x-skep} on a volume. */
class VolumeExtensionTest {

    private static InMemoryProject withVolume(String volume) {
        return InMemoryProject.compose(
                "services: {db: {image: postgres, volumes: ['data:/data']}}\n" + "volumes: {data: " + volume + "}\n");
    }

    private static VolumeSpec spec(String volume) {
        return withVolume(volume).project().volumes().values().iterator().next().spec();
    }

    @Test
    void mapsSettings() {
        VolumeSpec spec = spec("{x-skep: {relocate: wait, backup: {target: offsite, schedule: '0 3 * * *',"
                + " timezone: Europe/Berlin, mode: stop, before: 'dump > /data/dump', keep: {daily: 7}}}}");

        assertThat(spec.getRelocate()).isEqualTo(RelocatePolicy.WAIT);
        assertThat(spec.getBackup())
                .isEqualTo(VolumeBackupPolicy.newBuilder()
                        .setTarget("offsite")
                        .setSchedule("0 3 * * *")
                        .setTimezone("Europe/Berlin")
                        .setMode(VolumeBackupPolicy.Mode.STOP)
                        .addAllBefore(List.of("sh", "-c", "dump > /data/dump"))
                        .setKeep(SnapshotRetention.newBuilder().setDaily(7))
                        .build());
    }

    @Test
    void listRunsWithoutShell() {
        assertThat(spec("{x-skep: {backup: {target: t, before: [dump, a b]}}}")
                        .getBackup()
                        .getBeforeList())
                .containsExactly("dump", "a b");
    }

    @Test
    void mapsSettingsWithoutATarget() {
        assertThat(spec("{x-skep: {backup: {verify: count, exclude: true}}}").getBackup())
                .isEqualTo(VolumeBackupPolicy.newBuilder()
                        .addAllVerify(List.of("sh", "-c", "count"))
                        .setExclude(true)
                        .build());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{x-skep: {backup: {schedule: 0 3 * * *}}} | there is no target",
                "{x-skep: {backup: {keep: {last: 1}}}} | there is no target",
                "{x-skep: {backup: {target: t, mode: cold}}} | is not one of pause, stop, live",
                "{x-skep: {relocate: never}} | is not one of copy, wait, empty",
                "{x-skep: {backups: {target: t}}} | has no key"
            })
    void reportsInvalidSettings(String volume, String message) {
        assertThat(String.join("\n", withVolume(volume).problems())).contains(message);
    }
}
