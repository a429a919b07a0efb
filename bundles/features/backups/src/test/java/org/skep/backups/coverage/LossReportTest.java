package org.skep.backups.coverage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.backups.SampleServices.service;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.skep.api.SkepException;
import org.skep.api.alert.Condition;
import org.skep.api.monitor.Cell;
import org.skep.backups.SimulatedSwarm;
import org.skep.backups.coverage.LossReport.Line;
import org.skep.backups.repository.Target;
import org.skep.backups.state.BackupJob;
import org.skep.backups.state.Retention;
import org.skep.backups.state.SavedState;
import org.skep.control.testing.FakeLeader;
import org.skep.control.testing.StubControl;
import org.skep.protocol.Mount;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.volume.StoredBackupTarget;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.protocol.volume.VolumeBackupRequest;
import org.skep.protocol.volume.VolumeSnapshot;
import org.skep.volumes.backup.BackupTargetOperations;

class LossReportTest {

    private static final String STATE = "state, images and plug-ins";
    private static final String VOLUME = "volume uploads";

    private final SimulatedSwarm swarm = SimulatedSwarm.create();

    @BeforeEach
    void deploy() throws InterruptedException {
        swarm.join("host1");
        swarm.deploy(service("web", "app:1", "uploads"));
    }

    @AfterEach
    void close() {
        swarm.close();
    }

    private Line line(String data) {
        return swarm.lossReport().lines().stream()
                .filter(line -> line.data().equals(data))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the loss that the report must show for the new backup. */
    private String backUp() throws InterruptedException {
        String loss = "Changes since " + swarm.backUp().state().madeAt();
        swarm.settle();
        return loss;
    }

    private void saveOnlyTheState(String target) throws InterruptedException {
        swarm.plugin.update(tx -> tx.put(SavedState.TYPE, target, new SavedState(target, "s3:bucket", swarm.now(), 0)));
    }

    private void recordResult(BackupJob job, String... problems) throws InterruptedException {
        swarm.plugin.update(tx -> tx.put(
                BackupJob.RESULT,
                job.key(),
                new BackupJob.Result(job, "run", swarm.now(), "", List.of(problems), List.of())));
    }

    @Test
    void everythingIsLostUntilTheFirstBackup() throws InterruptedException {
        assertThat(swarm.lossReport().lines())
                .containsExactly(
                        new Line(
                                STATE,
                                Cell.State.BAD,
                                "Everything",
                                "run \"swarm backup --target NAME\" and \"backup schedule @daily\""),
                        new Line(VOLUME, Cell.State.BAD, "Everything", "not in a backup yet"));

        String loss = backUp();
        assertThat(swarm.lossReport().lines())
                .containsExactly(
                        new Line(STATE, Cell.State.GOOD, loss, "in target offsite, if /backups outlives the hosts"),
                        new Line(VOLUME, Cell.State.GOOD, loss, "100B"));
    }

    @Test
    void flagsAVolumeThatTheNewestBackupDidNotSave() throws InterruptedException {
        String loss = backUp();
        saveOnlyTheState(SimulatedSwarm.TARGET);
        assertThat(line(VOLUME)).isEqualTo(new Line(VOLUME, Cell.State.BAD, loss, "100B"));

        swarm.settle();
        saveOnlyTheState("other");
        assertThat(line(STATE).details()).isEqualTo("in target other");
        assertThat(line(VOLUME).health()).isEqualTo(Cell.State.BAD);
    }

    @Test
    void flagsALiveCopyOfADatabaseAndListsBindMounts() throws InterruptedException {
        ServiceSpec.Builder db = service("db", "postgres:17", "rows");
        db.getTaskBuilder()
                .getContainerBuilder()
                .addMountsBuilder()
                .setType(Mount.Type.BIND)
                .setSource("/srv")
                .setTarget("/srv");
        swarm.deploy(db);
        backUp();
        assertThat(line("volume rows").health()).isEqualTo(Cell.State.GOOD);

        swarm.volumeBackups.setPolicy(VolumeBackupRequest.newBuilder()
                .setReference("rows")
                .setPolicy(VolumeBackupPolicy.newBuilder().setMode(VolumeBackupPolicy.Mode.LIVE))
                .build());
        backUp();
        assertThat(line("volume rows").health()).isEqualTo(Cell.State.BAD);
        assertThat(line("volume rows").details()).contains("not consistent", "looks like a database");
        assertThat(swarm.lossReport().lines())
                .contains(new Line("bind mount /srv", Cell.State.IDLE, "Not covered", "used by service db"));
    }

    @ParameterizedTest
    @EnumSource(BackupJob.Kind.class)
    void flagsAFailedJobUntilTheJobSucceeds(BackupJob.Kind kind) throws InterruptedException {
        BackupJob job = new BackupJob(kind, SimulatedSwarm.TARGET);
        backUp();
        recordResult(job, "a file is missing");
        assertThat(line(STATE).health()).isEqualTo(Cell.State.BAD);
        assertThat(line(STATE).details()).contains("FAILED");
        assertThat(swarm.lossReport().jobs().get(0)).contains(job + " failed: a file is missing");

        recordResult(job);
        assertThat(line(STATE).health()).isEqualTo(Cell.State.GOOD);
        assertThat(swarm.lossReport().jobs().get(0)).contains(job + " succeeded: " + swarm.now());
    }

    @Test
    void showsTheNextRestoreTest() throws InterruptedException {
        BackupJob job = new BackupJob(BackupJob.Kind.VERIFY, SimulatedSwarm.TARGET);
        backUp();
        assertThat(swarm.lossReport().jobs())
                .containsExactly("The restore test of target offsite has no result yet. No schedule is set.");

        Instant due = swarm.now().plusSeconds(60);
        swarm.plugin.update(tx -> tx.put(
                BackupJob.SETTINGS, job.key(), new BackupJob.Settings(job, "@daily", "", Retention.KEEP_ALL, due)));
        assertThat(swarm.lossReport().jobs().get(0)).contains("Next run (@daily): " + due);

        swarm.plugin.update(tx -> tx.put(BackupJob.RUN, job.key(), BackupJob.Run.queued(job, Retention.KEEP_ALL, due)));
        assertThat(swarm.lossReport().jobs().get(0)).contains("A run is in progress");
    }

    @Test
    void targetWithAScheduleIsInUse() throws InterruptedException {
        BackupJob job = new BackupJob(BackupJob.Kind.BACKUP, SimulatedSwarm.TARGET);
        swarm.plugin.update(tx -> tx.put(
                BackupJob.SETTINGS,
                job.key(),
                new BackupJob.Settings(job, "@daily", "", Retention.KEEP_ALL, swarm.now())));
        BackupTargetOperations targets = new BackupTargetOperations(swarm.manager);

        assertThatThrownBy(() -> targets.remove(job.target(), false)).hasMessageContaining("in use by a schedule");
        targets.remove(job.target(), true);

        assertThat(swarm.lossReport().jobs().get(0))
                .contains("The target was removed")
                .doesNotContain("Next run");
    }

    @Test
    void leaderNoticesAnEmptiedOrUnreachableTarget() throws InterruptedException {
        AtomicBoolean reachable = new AtomicBoolean(true);
        Target empty = new Target(Path.of("unused"), StoredBackupTarget.getDefaultInstance()) {
            @Override
            public List<VolumeSnapshot> backups() {
                if (!reachable.get()) {
                    throw SkepException.state("BACKUP_TARGET_UNREACHABLE", "no response", "");
                }
                return List.of();
            }
        };
        backUp();
        swarm.start(new InspectionController(
                swarm.manager, new BackupInspector(stored -> empty, new StubControl(new FakeLeader()))));
        swarm.settle();

        assertThat(List.of(line(STATE).loss(), line(VOLUME).loss())).containsOnly("Everything");
        assertThat(new SwarmBackupConditions(swarm.plugin, swarm::view).conditions())
                .extracting(Condition::type)
                .containsExactly("backup-missing");

        reachable.set(false);
        swarm.advance(Duration.ofHours(1));
        assertThat(List.of(line(STATE).loss(), line(VOLUME).loss())).containsOnly("Unknown");
    }

    @Test
    void doesNotShowAVolumeAsSavedAfterItsRestoreTestHasFailed() throws InterruptedException {
        backUp();

        recordResult(new BackupJob(BackupJob.Kind.VERIFY, SimulatedSwarm.TARGET), VOLUME + ": a pack is missing");

        assertThat(line(VOLUME))
                .isEqualTo(
                        new Line(VOLUME, Cell.State.BAD, "Unknown", "the last restore test failed: a pack is missing"));
    }
}
