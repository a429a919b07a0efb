package org.skep.backups.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.skep.api.command.Role;
import org.skep.backups.SimulatedSwarm;
import org.skep.backups.coverage.LossReport;
import org.skep.backups.state.BackupJob;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeSession;
import org.skep.protocol.Volume;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.protocol.volume.VolumeBackupRequest;

class BackupScheduleTest {

    private static final BackupJob BACKUP = new BackupJob(BackupJob.Kind.BACKUP, SimulatedSwarm.TARGET);
    private static final BackupJob VERIFY = new BackupJob(BackupJob.Kind.VERIFY, SimulatedSwarm.TARGET);

    private final SimulatedSwarm swarm = SimulatedSwarm.create();
    private final FakeControl control = new FakeControl();
    private final FakeSession session = new FakeSession();

    @AfterEach
    void close() {
        swarm.close();
    }

    private void schedule(String line) {
        CommandRunner.run(new BackupSchedule(swarm.plugin, swarm.manager, control), session, line.split(" "));
    }

    private void unschedule(String line) {
        CommandRunner.run(new BackupUnschedule(swarm.plugin, swarm.manager, control), session, line.split(" "));
    }

    private Optional<BackupJob.Settings> settings(BackupJob job) {
        return swarm.plugin.localView().get(BackupJob.SETTINGS, job.key());
    }

    @Test
    void schedulesWithoutStartingABackupAndRepeatsWithoutAChange() throws InterruptedException {
        schedule("--target offsite --keep-last 3 @hourly");
        BackupJob.Settings first = settings(BACKUP).orElseThrow();
        assertThat(first.keep().last()).isEqualTo(3);
        assertThat(settings(VERIFY)).isPresent();
        assertThat(swarm.plugin.localView().resources(BackupJob.RUN)).isEmpty();

        swarm.advance(Duration.ofHours(2));
        schedule("--target offsite --keep-last 3 @hourly");

        assertThat(settings(BACKUP)).contains(first);
        assertThat(BackupStatus.tree(new LossReport(swarm.view(), swarm.plugin.localView()))
                        .get("Jobs")
                        .toString())
                .contains("Kind=backup", "Schedule=@hourly", "Kind=verify", "Schedule=0 5 * * 0");
    }

    @Test
    void removesOneSchedule() {
        schedule("--target offsite @daily");

        unschedule("--target offsite --verify");
        unschedule("--target offsite --verify --if-exists");

        assertThat(settings(VERIFY)).isEmpty();
        assertThat(settings(BACKUP)).isPresent();
        assertThatThrownBy(() -> unschedule("--target offsite --verify")).hasMessageContaining("has no schedule");
    }

    @Test
    void operatorChangesOnlySchedulesOfVolumes() {
        List<VolumeBackupRequest> requests = new ArrayList<>();
        control.leader.onChange(ControlGrpc.getSetVolumeBackupPolicyMethod(), requests::add);
        Volume.Builder volume = Volume.newBuilder().setId("v1");
        volume.getSpecBuilder().getAnnotationsBuilder().setName("data");
        control.volumes.add(volume.build());
        session.as(Role.OPERATOR);

        assertThatThrownBy(() -> schedule("--target offsite @daily")).hasMessageContaining("role admin");
        assertThatThrownBy(() -> unschedule("--target offsite")).hasMessageContaining("role admin");
        schedule("--volume data --target offsite @daily");

        assertThat(settings(BACKUP)).isEmpty();
        assertThat(requests)
                .extracting(VolumeBackupRequest::getPolicy)
                .containsExactly(VolumeBackupPolicy.newBuilder()
                        .setTarget("offsite")
                        .setSchedule("@daily")
                        .build());
    }

    @Test
    void removesTheOnlyScheduleBeforeTheFirstBackup() {
        unschedule("--if-exists");
        schedule("--target offsite @daily");

        unschedule("--verify");

        assertThat(settings(VERIFY)).isEmpty();
        assertThat(settings(BACKUP)).isPresent();
    }
}
