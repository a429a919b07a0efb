package org.skep.backups.job;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.SwarmTransaction;
import org.skep.api.swarm.SwarmView;
import org.skep.backup.file.Backup;
import org.skep.backups.coverage.DataInventory;
import org.skep.backups.repository.BackupContent;
import org.skep.backups.repository.Scratch;
import org.skep.backups.repository.Target;
import org.skep.backups.state.DatabaseWarning;
import org.skep.backups.state.Retention;
import org.skep.backups.state.SavedState;
import org.skep.backups.state.SavedVolume;
import org.skep.control.server.volume.RetentionGuard;
import org.skep.images.ImageBackups;
import org.skep.protocol.Names;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.store.ObjectChange;
import org.skep.protocol.volume.Consistency;
import org.skep.protocol.volume.RecoveryPoint;
import org.skep.protocol.volume.SnapshotHold;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.protocol.volume.VolumeSnapshot;
import org.skep.rules.volume.BackupGroups;
import org.skep.rules.volume.DeletionRules;
import org.skep.store.inventory.Inventory;

/**
 * Saves one backup of the swarm. The state is read first, so that it cannot record a migration that the saved data
 * lacks. The state is written last, so that each backup in the repository has all the snapshots that it names.
 * If a volume stalls, the state is written without the volume, and again when the volume is saved.
 */
final class BackupWriter {

    private final RunContext context;
    private final Target target;
    private final VolumeRuns volumeRuns;

    // These maps have the ID of a volume as their key.
    private final Map<String, SavedVolume> saved = new LinkedHashMap<>();
    private final Map<String, List<VolumeSnapshot>> snapshots = new HashMap<>();

    BackupWriter(RunContext context, Target target, VolumeRuns volumeRuns) {
        this.context = context;
        this.target = target;
        this.volumeRuns = volumeRuns;
    }

    String run(Backup state, ImageBackups.Selection images) throws IOException, InterruptedException {
        DataInventory inventory = new DataInventory(state.objects());
        images.missing().forEach(image -> context.fail("no manager has the image " + image));
        String id;
        try (Scratch scratch = target.scratch()) {
            context.showStep("Opening the repository");
            long fileBytes = target.stage(scratch, Target.IMAGES, images.blobs())
                    + target.stage(
                            scratch,
                            Target.PLUGINS,
                            state.cluster().getPluginsList().stream()
                                    .map(plugin -> plugin.getFile().getDigest())
                                    .toList());
            target.prepare();
            for (Volume volume : inGroups(inventory)) {
                context.showStep("Saving volume " + Names.of(volume));
                previousSnapshot(volume).ifPresent(previous -> saved.put(volume.getId(), previous));
                context.attempt("volume " + Names.of(volume), () -> save(volume));
                warnOnce(volume, inventory.databaseWarning(volume));
            }
            if (context.repeatsSavedBackup()) {
                volumeRuns.awaitStalled();
                if (context.hasFailed()) {
                    // Further incomplete backups would displace older backups in the retention.
                    return "";
                }
            }
            SavedState description = new SavedState(context.targetName(), target.location(), state.madeAt(), fileBytes);
            id = saveState(scratch, describing(state, description, images), description);
            int savedVolumes = snapshots.size();
            volumeRuns.awaitStalled();
            if (snapshots.size() > savedVolumes) {
                String provisional = id;
                id = saveState(scratch, describing(state, description, images), description);
                deleteProvisional(provisional);
            }
        }
        // An earlier backup may have the only copy of a missing image.
        if (images.missing().isEmpty() && !context.run().keep().equals(Retention.KEEP_ALL)) {
            context.attempt("old backups were not deleted", () -> expire(state));
        }
        return "Saved backup " + id;
    }

    /** A volume records only its last runs, so the result of a common run must be read soon. */
    private static List<Volume> inGroups(DataInventory inventory) {
        Set<Volume> included = new LinkedHashSet<>(inventory.included());
        return included.stream()
                .flatMap(volume -> new BackupGroups(inventory.view()).of(volume).stream())
                .filter(included::contains)
                .distinct()
                .toList();
    }

    private String saveState(Scratch scratch, Backup state, SavedState description)
            throws IOException, InterruptedException {
        context.showStep("Saving the state, images and plug-ins");
        String id = target.save(
                scratch,
                state,
                Stream.concat(
                                Stream.of(context.run().id()),
                                saved.values().stream().map(SavedVolume::backupId))
                        .distinct()
                        .toList(),
                snapshots.size() < new DataInventory(state.objects()).included().size());
        context.swarm().update(tx -> record(tx, description));
        return id;
    }

    /** The state without the stalled volumes must not count as a backup in the retention. */
    private void deleteProvisional(String id) throws InterruptedException {
        try {
            target.deleteBackups(List.of(id));
        } catch (SkepException e) {
            context.warn("backup " + id + ", which lacks the slow volumes, was not deleted: " + e.getMessage());
        }
    }

    /** If a volume cannot be saved, the backup names the volume's previous snapshot. */
    private Optional<SavedVolume> previousSnapshot(Volume volume) {
        SwarmView view = context.swarm().localView();
        return view.get(SavedState.TYPE, context.targetName())
                .filter(previous -> previous.repository().equals(target.location()))
                .flatMap(previous -> view.get(SavedVolume.TYPE, SavedVolume.key(previous.target(), volume.getId())));
    }

    private void save(Volume volume) throws InterruptedException {
        String name = Names.of(volume);
        if (volume.hasPendingRestore()) {
            throw SkepException.state(ErrorCodes.VOLUME_BUSY, "the volume waits for a restore", "");
        }
        if (VolumeLocations.current(volume).size() > 1) {
            throw SkepException.state(
                    "VOLUME_ON_SEVERAL_NODES",
                    "several nodes have their own data",
                    "put {{.Task.Slot}} or {{.Node.Hostname}} in the volume's name, or run \"volume update " + name
                            + "\" with --use-node NODE or --backup-exclude");
        }
        volumeRuns.backUp(volume, run -> addSnapshot(volume, run));
    }

    private void addSnapshot(Volume volume, VolumeBackupRun run) throws InterruptedException {
        String name = Names.of(volume);
        List<VolumeSnapshot> listed = target.snapshotsOf(name);
        String id = listed.stream()
                .map(VolumeSnapshot::getId)
                .filter(full -> full.startsWith(run.getSnapshotId()))
                .findFirst()
                .orElseThrow(() -> SkepException.state(
                        "BACKUP_TARGET_NOT_SHARED",
                        "the leader cannot find the new snapshot in " + target.location(),
                        "all nodes must reach the same storage at that location"));
        snapshots.put(volume.getId(), listed);
        saved.put(
                volume.getId(),
                new SavedVolume(
                        context.targetName(),
                        volume.getId(),
                        name,
                        run.getBackup().getSwarmBackupId(),
                        id,
                        run.getSeries(),
                        Times.instant(run.getQueuedAt()),
                        run.getSizeBytes(),
                        run.getConsistency() == Consistency.NOT_CONSISTENT));
    }

    private void warnOnce(Volume volume, Optional<String> warning) throws InterruptedException {
        if (warning.isPresent()
                && context.swarm()
                        .localView()
                        .get(DatabaseWarning.TYPE, volume.getId())
                        .isEmpty()) {
            context.warn(warning.get());
            context.swarm().update(tx -> tx.put(DatabaseWarning.TYPE, volume.getId(), new DatabaseWarning()));
        }
    }

    /** Returns the state as {@link BackupContent} reads it. */
    private Backup describing(Backup state, SavedState description, ImageBackups.Selection images) {
        List<ObjectChange> objects = Inventory.of(state.objects())
                .filter(object -> !BackupContent.isTransient(object)
                        && !images.omittedResourceIds()
                                .contains(object.getPluginResource().getId()))
                .collect(Collectors.toCollection(ArrayList::new));
        objects.add(BackupContent.resource(SavedState.TYPE, description.target(), description));
        saved.values().forEach(volume -> objects.add(BackupContent.resource(SavedVolume.TYPE, volume.key(), volume)));
        return Backup.of(state.madeAt(), state.madeBy(), state.version(), objects);
    }

    private void record(SwarmTransaction tx, SavedState description) {
        tx.put(SavedState.TYPE, description.target(), description);
        saved.values().forEach(volume -> tx.put(SavedVolume.TYPE, volume.key(), volume));
        tx.resources(SavedVolume.TYPE).stream()
                .map(Resource::value)
                .filter(old -> old.target().equals(description.target()) && !saved.containsKey(old.volumeId()))
                .forEach(old -> {
                    tx.delete(SavedVolume.TYPE, old.key());
                    tx.delete(DatabaseWarning.TYPE, old.volumeId());
                });
    }

    /** Applies the retention to the states, and then deletes the snapshots of volumes that no remaining state requires. */
    private void expire(Backup state) throws InterruptedException {
        context.showStep("Deleting old backups");
        List<SnapshotHold> holds = RetentionGuard.restoreHolds(state.objects());
        target.expireBackups(context.run().keep(), state.cluster().getId(), holds, lastBackupsOfFailedVolumes());
        Set<String> required = target.requiredRuns();
        if (!required.contains(context.run().id())) {
            throw SkepException.state(
                    "BACKUP_FAILED",
                    "the repository does not list the new backup",
                    "check that no backup has a time in the future");
        }
        for (SavedVolume volume : saved.values()) {
            Optional<RecoveryPoint> needed = volumeRuns.recoveryPoint(volume.volumeId());
            List<VolumeSnapshot> candidates = snapshots.getOrDefault(volume.volumeId(), List.of()).stream()
                    .filter(snapshot -> !DeletionRules.isHeld(snapshot, holds))
                    .filter(snapshot -> needed.filter(point -> snapshot.getId().startsWith(point.getSnapshotId()))
                            .isEmpty())
                    .toList();
            List<String> expired = expired(candidates, volume.series(), required);
            if (!expired.isEmpty()) {
                volumeRuns.forget(
                        state.objects().volumes().get(volume.volumeId()).orElseThrow(), expired);
            }
        }
        volumeRuns.awaitStalled();
    }

    /** Such a backup has the state that matches the volume's last snapshot. */
    private Set<String> lastBackupsOfFailedVolumes() throws InterruptedException {
        List<SavedVolume> failed = saved.values().stream()
                .filter(volume -> !snapshots.containsKey(volume.volumeId()))
                .toList();
        List<VolumeSnapshot> backups = failed.isEmpty() ? List.of() : target.backups();
        return failed.stream()
                .flatMap(volume -> backups.stream()
                        .filter(backup -> backup.getSwarmBackupIdsList().contains(volume.backupId()))
                        .limit(1))
                .map(VolumeSnapshot::getId)
                .collect(Collectors.toSet());
    }

    /** Keeps the volume's own backups, and other series, which may be the only backups of data that was lost. */
    static List<String> expired(List<VolumeSnapshot> snapshots, String series, Set<String> requiredBackupIds) {
        return snapshots.stream()
                .filter(snapshot -> snapshot.getSeries().equals(series)
                        && snapshot.getSwarmBackupIdsCount() > 0
                        && Collections.disjoint(snapshot.getSwarmBackupIdsList(), requiredBackupIds))
                .map(VolumeSnapshot::getId)
                .toList();
    }
}
