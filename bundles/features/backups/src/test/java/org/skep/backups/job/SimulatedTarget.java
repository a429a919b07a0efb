package org.skep.backups.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.skep.api.swarm.SwarmView;
import org.skep.backup.file.Backup;
import org.skep.backups.SimulatedAgents;
import org.skep.backups.SimulatedSwarm;
import org.skep.backups.coverage.BackupInspector;
import org.skep.backups.coverage.LossReport;
import org.skep.backups.repository.BackupContent;
import org.skep.backups.repository.Scratch;
import org.skep.backups.repository.Target;
import org.skep.backups.state.BackupJob;
import org.skep.backups.state.Retention;
import org.skep.control.Control;
import org.skep.control.testing.FakeLeader;
import org.skep.control.testing.StubControl;
import org.skep.images.ImageBackups;
import org.skep.protocol.Times;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.volume.SnapshotHold;
import org.skep.protocol.volume.StoredBackupTarget;
import org.skep.protocol.volume.VolumeSnapshot;
import org.skep.protocol.volume.VolumeSnapshotList;

/** A backup target in memory, to which the real {@link BackupWriter} saves a {@link SimulatedSwarm}. */
public final class SimulatedTarget extends Target {
    private static final BackupJob JOB = new BackupJob(BackupJob.Kind.BACKUP, SimulatedSwarm.TARGET);

    public SimulatedSwarm swarm;

    private final Map<VolumeSnapshot, Backup> states = new LinkedHashMap<>();
    private int saved;

    public SimulatedTarget(Path stateDir, SimulatedSwarm swarm) {
        super(stateDir, StoredBackupTarget.getDefaultInstance());
        this.swarm = swarm;
    }

    private Control control() {
        return new StubControl(new FakeLeader()
                .on(
                        ControlGrpc.getBackUpVolumeMethod(),
                        call -> swarm.volumeBackups.backUp(call.getReference(), call.getPolicy()))
                .on(
                        ControlGrpc.getForgetVolumeSnapshotsMethod(),
                        call -> swarm.volumeBackups.forget(call.getReference(), call.getDeletion()))
                .on(
                        ControlGrpc.getListVolumeSnapshotsMethod(),
                        call -> VolumeSnapshotList.newBuilder()
                                .addAllSnapshots(
                                        swarm.volumeBackups.snapshots(call.getReference(), call.getSelection()))
                                .build()));
    }

    /** Runs {@code swarm backup}, and returns the ID of the backup. */
    public String backUp(int keepLast) throws IOException, InterruptedException {
        RunContext context = new RunContext(
                swarm.plugin, BackupJob.Run.queued(JOB, new Retention(keepLast, 0, 0, 0, 0, 0), swarm.now()));
        VolumeRuns runs = new VolumeRuns(swarm::view, control(), context, () -> {
            swarm.advance(Duration.ofSeconds(1));
            swarm.runVolumeOperations();
        });
        String summary = new BackupWriter(context, this, runs)
                .run(
                        new Backup(swarm.now(), "manager", "", swarm.view()),
                        new ImageBackups.Selection(Set.of(), Set.of(), List.of()));
        assertThat(context.result(summary).problems())
                .as("the problems of a backup")
                .isEmpty();
        return String.valueOf(saved);
    }

    /** Returns the lines of {@code backup status}. */
    public List<LossReport.Line> status() throws InterruptedException {
        SwarmView view = swarm.plugin.localView();
        BackupInspector inspector = new BackupInspector(stored -> this, control());
        return new LossReport(swarm.view(), view, inspector.inspect(swarm.view(), view)).lines();
    }

    @Override
    public void prepare() {}

    @Override
    public List<VolumeSnapshot> backups() {
        return List.copyOf(states.keySet());
    }

    @Override
    public List<VolumeSnapshot> snapshotsOf(String volume) {
        return swarm.agents.snapshots.stream()
                .filter(snapshot -> snapshot.volume().equals(volume))
                .map(SimulatedAgents.Snapshot::listed)
                .toList();
    }

    @Override
    public BackupContent open(List<VolumeSnapshot> backups, String id) {
        VolumeSnapshot found = backups.stream()
                .filter(backup -> id.isEmpty() || backup.getId().equals(id))
                .reduce((older, newer) -> newer)
                .orElseThrow();
        return new BackupContent(found.getId(), states.get(found));
    }

    @Override
    public String save(Scratch scratch, Backup backup, List<String> backupIds, boolean lacksVolumes) {
        String id = String.valueOf(++saved);
        states.put(
                VolumeSnapshot.newBuilder()
                        .setId(id)
                        .setTime(Times.timestamp(swarm.now()))
                        .setSeries(backup.cluster().getId())
                        .addAllSwarmBackupIds(backupIds)
                        .build(),
                backup);
        return id;
    }

    @Override
    public void deleteBackups(List<String> ids) {
        states.keySet().removeIf(backup -> ids.contains(backup.getId()));
    }

    @Override
    public void expireBackups(Retention keep, String swarmId, List<SnapshotHold> holds, Set<String> keptIds) {
        deleteBackups(SimulatedAgents.expired(backups(), keep.last(), holds).stream()
                .filter(id -> !keptIds.contains(id))
                .toList());
    }
}
