package org.skep.backups.state;

import java.time.Instant;
import java.util.List;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.SwarmView;

/**
 * The snapshot of a volume in the newest backup in a target.
 *
 * @param backupId the run that saved the snapshot, which is an earlier run if the newest run could not save the volume
 * @param inconsistent whether the snapshot is known to have files from different moments
 */
public record SavedVolume(
        String target,
        String volumeId,
        String name,
        String backupId,
        String snapshot,
        String series,
        Instant time,
        long sizeBytes,
        boolean inconsistent) {

    public static final ResourceType<SavedVolume> TYPE = ResourceType.of("saved-volume", SavedVolume.class);

    public static String key(String target, String volumeId) {
        return target + "/" + volumeId;
    }

    public String key() {
        return key(target, volumeId);
    }

    public static List<SavedVolume> inTarget(SwarmView view, String target) {
        return view.resources(TYPE).stream()
                .map(Resource::value)
                .filter(volume -> volume.target().equals(target))
                .toList();
    }
}
