package org.skep.backups.state;

import java.time.Instant;
import org.skep.api.swarm.ResourceType;

/**
 * The snapshot of a volume in the newest backup in a target.
 *
 * @param backupId the run that saved the snapshot, which is an earlier run if the newest run could not save the volume
 */
public record SavedVolume(
        String target,
        String volumeId,
        String name,
        String backupId,
        String snapshot,
        String series,
        Instant time,
        long sizeBytes) {

    public static final ResourceType<SavedVolume> TYPE = ResourceType.of("saved-volume", SavedVolume.class);

    public static String key(String target, String volumeId) {
        return target + "/" + volumeId;
    }

    public String key() {
        return key(target, volumeId);
    }
}
