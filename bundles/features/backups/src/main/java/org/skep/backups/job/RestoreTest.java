package org.skep.backups.job;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.skep.api.swarm.SwarmView;
import org.skep.backups.coverage.DataInventory;
import org.skep.backups.repository.BackupContent;
import org.skep.backups.repository.Target;
import org.skep.backups.state.SavedState;
import org.skep.protocol.Names;
import org.skep.protocol.Volume;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.protocol.volume.VolumeSnapshot;
import org.skep.store.View;

/** Tests the newest backup of the swarm in a target, and the volumes that have only their own backups there. */
record RestoreTest(RunContext context, Target target, VolumeRuns volumeRuns) {

    String run(View state) throws IOException, InterruptedException {
        // By the name of the volume. An empty ID selects the newest snapshot.
        Map<String, String> snapshots = new TreeMap<>();
        for (Volume volume : state.volumes().all()) {
            VolumeBackupRun last = volume.getBackup().getLastBackup();
            if (last.getBackup().getTarget().equals(context.targetName())) {
                snapshots.put(Names.of(volume), last.getSnapshotId());
            } else if (volume.getSpec().getBackup().getTarget().equals(context.targetName()) && last.hasFinishedAt()) {
                snapshots.put(Names.of(volume), "");
            }
        }
        context.showStep("Checking the state, images and plug-ins");
        SwarmView view = context.swarm().localView();
        List<VolumeSnapshot> backups = target.backupsOf(view.id());
        String tested = "";
        if (!backups.isEmpty()
                || snapshots.isEmpty()
                || view.get(SavedState.TYPE, context.targetName()).isPresent()) {
            BackupContent newest = target.open(backups, "");
            context.attempt(newest.toString(), () -> check(newest, view));
            newest.volumes().forEach(volume -> snapshots.put(volume.name(), volume.snapshot()));
            tested = newest + " and ";
        }
        for (Map.Entry<String, String> snapshot : snapshots.entrySet()) {
            context.showStep("Testing volume " + snapshot.getKey());
            context.attempt("volume " + snapshot.getKey(), () -> check(state, snapshot.getKey(), snapshot.getValue()));
        }
        volumeRuns.awaitStalled();
        return "Verified " + tested + snapshots.size() + (snapshots.size() == 1 ? " volume" : " volumes");
    }

    private void check(BackupContent newest, SwarmView view) throws InterruptedException {
        view.get(SavedState.TYPE, context.targetName())
                .filter(recorded -> recorded.time().isAfter(newest.description().time()))
                .ifPresent(recorded -> context.fail("the backup of " + recorded.time() + " is missing"));
        new DataInventory(newest.objects())
                .included().stream()
                        .filter(volume -> newest.snapshotOf(volume).isEmpty())
                        .forEach(volume -> context.fail(newest + " lacks volume " + Names.of(volume)));
        target.state().check();
        target.state().read(newest.id());
    }

    private void check(View state, String name, String snapshot) throws InterruptedException {
        Optional<Volume> volume = state.volumes().named(name);
        if (volume.isPresent()) {
            // The node also checks the repository, while no backup of the volume can change the repository.
            volumeRuns.verify(volume.get(), snapshot);
        } else {
            target.volume(name).check();
            target.volume(name).read(snapshot);
        }
    }
}
