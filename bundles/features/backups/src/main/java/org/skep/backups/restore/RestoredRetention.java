package org.skep.backups.restore;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.skep.api.SkepException;
import org.skep.backups.repository.BackupContent;
import org.skep.backups.repository.Target;
import org.skep.backups.state.BackupJob;
import org.skep.backups.state.Retention;
import org.skep.protocol.Times;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.store.ObjectChange;
import org.skep.protocol.volume.SnapshotHold;
import org.skep.protocol.volume.VolumeSnapshot;
import org.skep.rules.volume.DeletionRules;
import org.skep.store.inventory.Inventory;

/**
 * A backup whose retention rules keep at least as much as those of the swarm's newest backup.
 *
 * @param lines describes the rules for the plan of the restore
 */
public record RestoredRetention(BackupContent backup, List<String> lines) {

    /** @param prefix the start of the backup's ID; empty for the newest backup */
    public static RestoredRetention open(Target target, String prefix) throws IOException, InterruptedException {
        List<VolumeSnapshot> all = target.backups();
        BackupContent backup = target.open(all, prefix);
        String swarmId = backup.state().cluster().getId();
        String id = backup.id();
        List<VolumeSnapshot> newer = all.stream()
                .filter(other -> other.getSeries().equals(swarmId))
                .dropWhile(other -> !other.getId().equals(id))
                .skip(1)
                .toList();
        List<String> lines = new ArrayList<>();
        if (!newer.isEmpty()) {
            lines.add("  newer backups: " + newer.size() + ", which stay until \"backup-target forget\" names them");
            backup = holding(backup, Times.instant(newer.getLast().getTime()));
            try {
                backup = keepingRulesOf(target.open(newer, ""), backup);
            } catch (SkepException e) {
                // A damaged backup is a reason to restore an earlier backup.
                lines.add("  the retention of the newest backup is unknown: " + e.getMessage());
            }
        }
        backup.resources(BackupJob.SETTINGS).stream()
                .filter(settings -> settings.job().kind() == BackupJob.Kind.BACKUP)
                .forEach(settings -> lines.add(
                        "  " + settings.job() + ": " + settings.schedule() + ", retention: " + settings.keep()));
        return new RestoredRetention(backup, lines);
    }

    /** The restore's own hold ends by the clock of the new leader, which may be behind the time of the newest backup. */
    private static BackupContent holding(BackupContent backup, Instant newest) {
        SnapshotHold hold = SnapshotHold.newBuilder()
                .setStart(Times.timestamp(backup.state().madeAt()))
                .setEnd(Times.timestamp(newest.plusNanos(1)))
                .build();
        return new BackupContent(
                backup.id(),
                backup.withObjects(Inventory.of(backup.objects())
                        .map(object -> object.hasCluster()
                                ? object.toBuilder()
                                        .setCluster(
                                                object.getCluster().toBuilder().addSnapshotHolds(hold))
                                        .build()
                                : object)));
    }

    static BackupContent keepingRulesOf(BackupContent newest, BackupContent backup) {
        Map<String, ObjectChange> settingsById = new HashMap<>();
        for (BackupJob.Settings own : backup.resources(BackupJob.SETTINGS)) {
            newest.resources(BackupJob.SETTINGS).stream()
                    .filter(later -> later.job().equals(own.job()))
                    .map(later -> Retention.of(DeletionRules.keepingRetention(later.policy(), own.policy())
                            .getKeep()))
                    .map(keep -> new BackupJob.Settings(own.job(), own.schedule(), own.timezone(), keep, own.nextDue()))
                    .map(settings ->
                            BackupContent.resource(BackupJob.SETTINGS, own.job().key(), settings))
                    .forEach(object ->
                            settingsById.put(object.getPluginResource().getId(), object));
        }
        return new BackupContent(
                backup.id(),
                backup.withObjects(Inventory.of(backup.objects())
                        .map(object -> object.getVolume().getSpec().hasBackup()
                                ? keepingRulesOf(newest, object)
                                : settingsById.getOrDefault(
                                        object.getPluginResource().getId(), object))));
    }

    private static ObjectChange keepingRulesOf(BackupContent newest, ObjectChange volume) {
        ObjectChange.Builder changed = volume.toBuilder();
        VolumeSpec.Builder spec = changed.getVolumeBuilder().getSpecBuilder();
        newest.objects()
                .volumes()
                .named(spec.getAnnotations().getName())
                .ifPresent(later -> spec.setBackup(
                        DeletionRules.keepingRetention(later.getSpec().getBackup(), spec.getBackup())));
        return changed.build();
    }
}
