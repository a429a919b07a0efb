package org.skep.backups.coverage;

import java.io.IOException;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.api.swarm.SwarmView;
import org.skep.backups.node.NodeDisk;
import org.skep.backups.repository.BackupContent;
import org.skep.backups.repository.Scratch;
import org.skep.backups.repository.Target;
import org.skep.backups.state.SavedState;
import org.skep.backups.state.SavedVolume;
import org.skep.control.Control;
import org.skep.control.access.Principal;
import org.skep.control.server.volume.BackupTargets;
import org.skep.control.server.volume.RetentionGuard;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.volume.SnapshotSelection;
import org.skep.protocol.volume.StoredBackupTarget;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.protocol.volume.VolumeSnapshot;
import org.skep.protocol.volume.VolumeSnapshotList;
import org.skep.protocol.volume.VolumeSnapshotRequest;
import org.skep.rules.volume.DeletionRules;
import org.skep.store.View;

/** Looks up the recorded backups in their repositories. */
@Component(service = BackupInspector.class)
public final class BackupInspector {

    private final Function<StoredBackupTarget, Target> targets;
    private final Control control;

    @Activate
    public BackupInspector(@Reference NodeDisk disk, @Reference Control control) {
        this(disk::target, control.withDefault(Principal.DAEMON));
    }

    public BackupInspector(Function<StoredBackupTarget, Target> targets, Control control) {
        this.targets = targets;
        this.control = control;
    }

    public Findings inspect(View state, SwarmView plugin) throws InterruptedException {
        Inspection inspection = new Inspection(state);
        Optional<SavedState> newest = SavedState.newest(plugin);
        if (newest.isPresent()) {
            inspection.checkBackup(newest.get(), plugin);
        }
        DataInventory inventory = new DataInventory(state);
        for (Volume volume : inventory.included()) {
            inspection.checkOwnBackup(volume);
        }
        return new Findings(inspection.problems, inspection.fallback, inspection.held);
    }

    private interface Listing {
        List<VolumeSnapshot> read() throws InterruptedException;
    }

    private final class Inspection {
        private final View state;
        private final Map<String, Findings.Problem> problems = new TreeMap<>();
        /** The volumes for which the backup of the swarm determines the loss. */
        private final Set<String> decidedVolumeIds = new HashSet<>();

        private Optional<Findings.Contents> fallback = Optional.empty();
        private List<String> held = List.of();

        Inspection(View state) {
            this.state = state;
        }

        void checkBackup(SavedState recorded, SwarmView plugin) throws InterruptedException {
            List<SavedVolume> volumes = SavedVolume.inTarget(plugin, recorded.target());
            try {
                Target target = targets.apply(new BackupTargets(state).get(recorded.target()));
                List<VolumeSnapshot> backups = target.backupsOf(plugin.id());
                held = backups.stream()
                        .filter(backup -> DeletionRules.isHeld(backup, RetentionGuard.restoreHolds(state)))
                        .map(backup -> DeletionRules.shortId(backup.getId()))
                        .toList();
                if (backups.stream()
                        .allMatch(backup -> Times.instant(backup.getTime()).isBefore(recorded.time()))) {
                    problems.put(
                            Findings.key(recorded),
                            missing("the backup of " + LossReport.time(recorded.time()), recorded.target()));
                    if (!backups.isEmpty()) {
                        BackupContent earlier = target.open(backups, "");
                        fallback = Optional.of(new Findings.Contents(earlier.description(), earlier.volumes()));
                    }
                    volumes = fallback.map(Findings.Contents::volumes).orElse(List.of());
                }
                for (SavedVolume volume : volumes) {
                    if (checkSnapshot(volume.snapshot(), recorded.target(), () -> target.snapshotsOf(volume.name()))) {
                        decidedVolumeIds.add(volume.volumeId());
                    }
                }
            } catch (IOException | SkepException e) {
                String cause = (e instanceof IOException io ? Scratch.failure(io) : e).getMessage();
                problems.put(Findings.key(recorded), unchecked(recorded.time(), cause));
                for (SavedVolume volume : volumes) {
                    problems.put(
                            volume.snapshot(), unchecked(volume.time(), "cannot read target " + recorded.target()));
                    decidedVolumeIds.add(volume.volumeId());
                }
            }
        }

        /** The volume's node lists the snapshots, because other nodes may not reach that target. */
        void checkOwnBackup(Volume volume) throws InterruptedException {
            VolumeBackupRun last = volume.getBackup().getLastBackup();
            if (last.hasFinishedAt() && !decidedVolumeIds.contains(volume.getId())) {
                String target = last.getBackup().getTarget();
                VolumeSnapshotRequest request = VolumeSnapshotRequest.newBuilder()
                        .setReference(volume.getId())
                        .setSelection(SnapshotSelection.newBuilder().setTarget(target))
                        .build();
                checkSnapshot(
                        last.getSnapshotId(),
                        target,
                        () -> control.leader()
                                .list(
                                        leader -> leader.listVolumeSnapshots(request),
                                        VolumeSnapshotList::getSnapshotsList));
            }
        }

        /** Returns false if the snapshot is known to be missing. */
        private boolean checkSnapshot(String id, String target, Listing listing) throws InterruptedException {
            try {
                if (listing.read().stream()
                        .noneMatch(snapshot -> snapshot.getId().startsWith(id))) {
                    problems.put(id, missing("snapshot " + DeletionRules.shortId(id), target));
                    return false;
                }
            } catch (SkepException e) {
                problems.put(id, new Findings.Problem(false, e.getMessage()));
            }
            return true;
        }

        private static Findings.Problem unchecked(Instant saved, String cause) {
            return new Findings.Problem(false, "saved " + LossReport.time(saved) + "; " + cause);
        }

        private static Findings.Problem missing(String subject, String target) {
            return new Findings.Problem(true, subject + " is missing in target " + target);
        }
    }
}
