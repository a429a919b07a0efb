package org.skep.backups;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.skep.backup.file.Backup;
import org.skep.backups.repository.BackupContent;
import org.skep.backups.state.SavedState;
import org.skep.backups.state.SavedVolume;
import org.skep.protocol.Annotations;
import org.skep.protocol.Mount;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.store.ObjectChange;

/** Builds the objects of a swarm, and a backup of that swarm. */
public final class SampleSwarm {

    public final List<ObjectChange.Builder> objects = new ArrayList<>();

    public SampleSwarm() {
        add().getClusterBuilder().setId("swarm");
        objects.add(
                BackupContent.resource(
                        SavedState.TYPE, "offsite", new SavedState("offsite", "/backups", Instant.EPOCH, 0))
                        .toBuilder());
    }

    public ObjectChange.Builder add() {
        objects.add(ObjectChange.newBuilder());
        return objects.getLast();
    }

    /** Adds a volume that has data on a host, and no snapshot. */
    public VolumeSpec.Builder volume(String name, String host) {
        Volume.Builder volume = add().getVolumeBuilder().setId(name);
        volume.addLocationsBuilder().setNodeId("old-" + host).setHostname(host);
        return volume.getSpecBuilder().setAnnotations(Annotations.newBuilder().setName(name));
    }

    public VolumeSpec.Builder savedVolume(String name, String host, long bytes) {
        SavedVolume saved = new SavedVolume(
                "offsite", name, name, "run", "snapshot-" + name, "series", Instant.EPOCH, bytes, false);
        objects.add(BackupContent.resource(SavedVolume.TYPE, saved.key(), saved).toBuilder());
        return volume(name, host);
    }

    public TaskSpec.Builder service(String name, String... volumes) {
        TaskSpec.Builder task = add().getServiceBuilder()
                .setId(name)
                .getSpecBuilder()
                .setAnnotations(Annotations.newBuilder().setName(name))
                .getTaskBuilder();
        for (String volume : volumes) {
            task.getContainerBuilder()
                    .addMountsBuilder()
                    .setType(Mount.Type.VOLUME)
                    .setSource(volume);
        }
        return task;
    }

    public BackupContent backup() {
        return new BackupContent(
                "id",
                Backup.of(
                        Instant.EPOCH,
                        "host",
                        "",
                        objects.stream().map(ObjectChange.Builder::build).toList()));
    }
}
