package org.skep.backups.restore;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.skep.backups.SampleServices;
import org.skep.backups.SimulatedSwarm;
import org.skep.backups.repository.BackupContent;
import org.skep.backups.state.BackupJob;
import org.skep.backups.state.Retention;
import org.skep.protocol.volume.VolumeBackupRequest;

class RestoredRetentionTest {
    private static BackupContent backUpKeeping(SimulatedSwarm swarm, int last) throws InterruptedException {
        BackupJob job = new BackupJob(BackupJob.Kind.BACKUP, SimulatedSwarm.TARGET);
        BackupJob.Settings settings =
                new BackupJob.Settings(job, "@daily", "", new Retention(last, 0, 0, 0, 0, 0), swarm.now());
        swarm.plugin.update(tx -> tx.put(BackupJob.SETTINGS, job.key(), settings));
        swarm.volumeBackups.setPolicy(VolumeBackupRequest.newBuilder()
                .setReference("rows")
                .setPolicy(settings.policy().toBuilder().setTarget(job.target()))
                .build());
        return swarm.backUp();
    }

    @Test
    void earlierBackupGetsTheLongerRulesOfTheNewest() throws InterruptedException {
        try (SimulatedSwarm swarm = SimulatedSwarm.create()) {
            swarm.join("host1");
            swarm.deploy(SampleServices.service("db", "app:1", "rows"));
            BackupContent earlier = backUpKeeping(swarm, 1);

            BackupContent restored = RestoredRetention.keepingRulesOf(backUpKeeping(swarm, 100), earlier);

            assertThat(restored.resources(BackupJob.SETTINGS).get(0).keep().last())
                    .isEqualTo(100);
            assertThat(restored.objects()
                            .volumes()
                            .named("rows")
                            .orElseThrow()
                            .getSpec()
                            .getBackup()
                            .getKeep()
                            .getLast())
                    .isEqualTo(100);
        }
    }
}
