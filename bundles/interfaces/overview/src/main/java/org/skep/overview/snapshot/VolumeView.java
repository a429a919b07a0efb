package org.skep.overview.snapshot;

import java.time.Instant;
import java.util.Map;
import org.skep.control.Stacks;
import org.skep.protocol.Names;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.rules.volume.VolumeBackupSummary;
import org.skep.rules.volume.VolumeSummary;

/** Converts a volume to the dashboard's JSON form. */
final class VolumeView {
    private VolumeView() {}

    static Map<String, Object> of(Volume volume) {
        VolumeSummary summary = new VolumeSummary(volume);
        return Map.of(
                "name",
                Names.of(volume),
                "stack",
                Stacks.nameOf(volume.getSpec().getAnnotations()),
                "driver",
                VolumeLocations.driver(volume).getName(),
                "nodes",
                summary.nodes(),
                "size",
                summary.sizeBytes().orElse(-1L),
                "backupAt",
                new VolumeBackupSummary(volume)
                        .lastSuccess()
                        .map(Instant::toEpochMilli)
                        .orElse(0L),
                "backupFailed",
                new VolumeBackupSummary(volume).lastFailed(),
                "relocate",
                summary.relocate(),
                "status",
                summary.status());
    }
}
