package org.skep.agent.task;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.skep.agent.volume.KeptVolumeStore;
import org.skep.api.volume.VolumeDescription;
import org.skep.protocol.Driver;
import org.skep.protocol.Times;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.KeptVolume;
import org.skep.protocol.volume.OldCopyStep;
import org.skep.protocol.worker.KeptVolumeFile.Entry;

/**
 * Reports the volumes that exist only on this node, and deletes or renames volumes for the leader. These methods return
 * the IDs of the tasks that have prevented the change.
 */
public record KeptVolumes(TaskAttachments attachments, KeptVolumeStore store, InstantSource clock) {
    /** The whole description of a node is limited to 64 KiB. */
    private static final int MAX_REPORT_BYTES = 24 << 10;

    public List<KeptVolume> report() {
        List<KeptVolume> all = store.all().stream().map(Entry::getVolume).toList();
        if (all.stream().mapToInt(KeptVolume::getSerializedSize).sum() <= MAX_REPORT_BYTES) {
            return all;
        }
        List<KeptVolume> reported = new ArrayList<>();
        int bytes = 0;
        for (KeptVolume volume : all) {
            if (!attachments.replicaVolumes().isInUse(volume)) {
                bytes += volume.getSerializedSize();
                if (bytes <= MAX_REPORT_BYTES) {
                    reported.add(volume);
                }
            }
        }
        return reported;
    }

    /** @param external whether to delete an engine volume that Skep did not create */
    public Set<String> delete(String driver, VolumeDescription volume, boolean external) throws InterruptedException {
        Optional<Entry> entry = store.find(volume.name());
        if (entry.isEmpty()) {
            return attachments.deleteVolumeIfUnused(driver, volume, external);
        }
        Driver own = entry.get().getReplica().getDriver();
        return attachments
                .replicaVolumes()
                .giveUp(
                        entry.get().getVolume(),
                        () -> attachments.deleteVolumeIfUnused(
                                own.getName().isEmpty() ? driver : own.getName(),
                                new VolumeDescription(volume.name(), own.getOptionsMap()),
                                external));
    }

    public Set<String> perform(OldCopyStep step) throws InterruptedException {
        if (step.hasKeep()) {
            store.find(step.getKeep()).map(Entry::toBuilder).ifPresent(entry -> {
                entry.getVolumeBuilder().clearExpiresAt();
                store.put(entry.build());
            });
            return Set.of();
        }
        return step.hasExpire() ? expire(step.getExpire()) : rename(step);
    }

    private Set<String> expire(String name) throws InterruptedException {
        Optional<Entry> found =
                store.find(name).filter(entry -> !entry.getVolume().getNamed());
        if (found.isPresent() && !found.get().getVolume().hasExpiresAt()) {
            Entry.Builder entry = found.get().toBuilder();
            entry.getVolumeBuilder()
                    .setExpiresAt(Times.timestamp(clock.instant().plus(VolumeLocations.OLD_COPY_EXPIRY)));
            store.put(entry.build());
        } else if (found.isPresent()
                && Times.instant(found.get().getVolume().getExpiresAt()).isBefore(clock.instant())) {
            return delete(VolumeLocations.LOCAL_DRIVER, new VolumeDescription(name, Map.of()), /* external= */ true);
        }
        return Set.of();
    }

    private Set<String> rename(OldCopyStep step) throws InterruptedException {
        Optional<Entry> entry = store.find(step.getRename());
        return entry.isEmpty()
                ? renameIfUnused(step)
                : attachments.replicaVolumes().giveUp(entry.get().getVolume(), () -> renameIfUnused(step));
    }

    private Set<String> renameIfUnused(OldCopyStep step) throws InterruptedException {
        return attachments.whileUnused(step.getRename(), () -> {
            // The entry comes first, so that a crash cannot leave the data in a volume that is not listed.
            if (step.hasKept()) {
                store.put(Entry.newBuilder().setVolume(step.getKept()).build());
            }
            try {
                attachments.volumes().rename(step.getRename(), step.getNewName());
            } finally {
                if (!attachments.volumes().describe(step.getNewName()).getExists()) {
                    store.remove(step.getNewName());
                }
            }
            return Set.of();
        });
    }
}
