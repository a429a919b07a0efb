package org.skep.control.server.volume;

import java.util.List;
import java.util.stream.Stream;
import org.skep.protocol.Volume;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.store.View;

/** Finds the schedules that save a volume. A schedule whose target was removed saves nothing. */
public record BackupSchedules(View view, List<SwarmBackupSchedules> services) {
    Stream<VolumeBackupPolicy> own(Volume volume) {
        return Stream.of(volume.getSpec().getBackup()).filter(this::isScheduled);
    }

    public Stream<VolumeBackupPolicy> all(Volume volume) {
        return Stream.concat(
                own(volume),
                services.stream()
                        .flatMap(service -> service.schedules().stream())
                        .filter(policy -> isScheduled(policy)
                                && !volume.getSpec().getBackup().getExclude()));
    }

    private boolean isScheduled(VolumeBackupPolicy policy) {
        return !policy.getSchedule().isEmpty()
                && view.secrets()
                        .named(BackupTargets.secretName(policy.getTarget()))
                        .isPresent();
    }
}
