package org.skep.backups.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.backup.file.Backup;
import org.skep.backups.SampleServices;
import org.skep.backups.SimulatedSwarm;
import org.skep.backups.repository.BackupContent;
import org.skep.backups.repository.Scratch;
import org.skep.backups.repository.Target;
import org.skep.backups.state.BackupJob;
import org.skep.backups.state.Retention;
import org.skep.backups.state.SavedVolume;
import org.skep.control.testing.FakeLeader;
import org.skep.control.testing.StubControl;
import org.skep.images.ImageBackups;
import org.skep.protocol.Names;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.volume.SnapshotHold;
import org.skep.protocol.volume.StoredBackupTarget;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.protocol.volume.VolumeSnapshot;

/** Backs up a swarm whose first volume hangs in its before command. */
class StalledVolumeTest {
    private static final BackupJob JOB = new BackupJob(BackupJob.Kind.BACKUP, SimulatedSwarm.TARGET);

    @TempDir
    Path stateDir;

    private final SimulatedSwarm swarm = SimulatedSwarm.create();
    private final List<VolumeSnapshot> backups = new ArrayList<>();
    private final List<String> writes = new ArrayList<>();
    private final Set<String> hanging = new HashSet<>();

    @BeforeEach
    void deploy() throws InterruptedException {
        swarm.join("host1");
        swarm.deploy(SampleServices.service("db", "app:1", "first"), SampleServices.service("web", "app:1", "second"));
    }

    @AfterEach
    void close() {
        swarm.close();
    }

    @Test
    void savesTheOtherVolumesAndThenAddsTheSlowVolume() throws Exception {
        hanging.add("first");

        BackupJob.Result result = backUp(() -> {
            assertThat(swarm.lossReport().jobs().get(0)).contains("Waiting for volume first");
            hanging.clear();
        });

        assertThat(result.problems()).isEmpty();
        assertThat(writes)
                .containsExactly("save 0 [second]", "save 1 [first, second]", "delete [0]", "expire except []");
    }

    @Test
    void nextBackupEndsTheWaitAndContinuesTheVolume() throws Exception {
        backUp(() -> {});
        hanging.add("first");
        writes.clear();

        assertThat(backUp(this::queue).problems())
                .singleElement()
                .asString()
                .contains("volume first", "did not finish");
        assertThat(writes).containsExactly("save 1 [first, second]", "expire except [0]");

        assertThat(backups).extracting(VolumeSnapshot::getLacksVolumes).containsExactly(false, true);

        assertThat(backUp(hanging::clear).problems()).isEmpty();
        assertThat(swarm.volumes.get("first").getBackup().getRunsList()).hasSize(2);
    }

    private BackupJob.Run queue() throws InterruptedException {
        BackupJob.Run run = BackupJob.Run.queued(JOB, new Retention(1, 0, 0, 0, 0, 0), swarm.now());
        swarm.plugin.update(tx -> tx.put(BackupJob.RUN, JOB.key(), run));
        return run;
    }

    private BackupJob.Result backUp(VolumeRuns.Pause whileWaiting) throws Exception {
        RunContext context = new RunContext(swarm.plugin, queue());
        FakeLeader leader = new FakeLeader()
                .on(
                        ControlGrpc.getBackUpVolumeMethod(),
                        call -> swarm.volumeBackups.backUp(call.getReference(), call.getPolicy()));
        VolumeRuns runs = new VolumeRuns(swarm::view, new StubControl(leader), context, () -> {
            if (swarm.plugin
                    .localView()
                    .get(BackupJob.RUN, JOB.key())
                    .orElseThrow()
                    .isReplaceable()) {
                whileWaiting.run();
            }
            swarm.view().volumes().all().forEach(this::finishRun);
            swarm.advance(Duration.ofSeconds(20));
        });
        return context.result(new BackupWriter(context, new FakeTarget(), runs)
                .run(
                        new Backup(swarm.now(), "manager", "", swarm.view()),
                        new ImageBackups.Selection(Set.of(), Set.of(), List.of())));
    }

    private void finishRun(Volume volume) {
        if (volume.getBackup().getRunsCount() > 0 && !hanging.contains(Names.of(volume))) {
            Volume.Builder changed = volume.toBuilder();
            changed.getBackupBuilder()
                    .getRunsBuilder(0)
                    .setState(VolumeBackupRun.State.SUCCEEDED)
                    .setFinishedAt(Times.timestamp(swarm.now()));
            swarm.manager.update(tx -> {
                tx.update(changed.build());
                return null;
            });
        }
    }

    private final class FakeTarget extends Target {
        FakeTarget() {
            super(StalledVolumeTest.this.stateDir, StoredBackupTarget.getDefaultInstance());
        }

        @Override
        public void prepare() {}

        @Override
        public List<VolumeSnapshot> backups() {
            return backups;
        }

        @Override
        public List<VolumeSnapshot> snapshotsOf(String volume) {
            return List.of(VolumeSnapshot.newBuilder().setId(volume).build());
        }

        @Override
        public String save(Scratch scratch, Backup backup, List<String> backupIds, boolean lacksVolumes) {
            String id = Integer.toString(backups.size());
            backups.add(VolumeSnapshot.newBuilder()
                    .setId(id)
                    .addAllSwarmBackupIds(backupIds)
                    .setLacksVolumes(lacksVolumes)
                    .build());
            writes.add("save " + id + " "
                    + new BackupContent(id, backup)
                            .volumes().stream().map(SavedVolume::name).sorted().toList());
            return id;
        }

        @Override
        public void deleteBackups(List<String> ids) {
            writes.add("delete " + ids);
        }

        @Override
        public void expireBackups(Retention keep, String swarmId, List<SnapshotHold> holds, Set<String> keptIds) {
            writes.add("expire except " + keptIds);
        }
    }
}
