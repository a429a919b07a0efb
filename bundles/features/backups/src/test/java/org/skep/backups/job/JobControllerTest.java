package org.skep.backups.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.skep.api.alert.Condition;
import org.skep.backups.SampleSwarm;
import org.skep.backups.coverage.SwarmBackupConditions;
import org.skep.backups.state.BackupJob;
import org.skep.backups.state.Restore;
import org.skep.backups.state.Retention;
import org.skep.testkit.TestSwarm;

class JobControllerTest {

    private static final BackupJob BACKUP = new BackupJob(BackupJob.Kind.BACKUP, "offsite");
    private static final Duration HOUR = Duration.ofHours(1);

    private final TestSwarm swarm = new TestSwarm();
    private final List<BackupJob.Run> runs = new ArrayList<>();
    private String problem = "";
    private final JobController controller = new JobController(context -> {
        runs.add(context.run());
        if (!problem.isEmpty()) {
            context.fail(problem);
        }
        return "saved";
    });

    @AfterEach
    void close() {
        swarm.close();
    }

    private void schedule(BackupJob job) throws InterruptedException {
        swarm.swarm()
                .update(tx -> tx.put(
                        BackupJob.SETTINGS,
                        job.key(),
                        new BackupJob.Settings(job, "@hourly", "", new Retention(3, 0, 0, 0, 0, 0), swarm.now())
                                .dueAfter(swarm.now())));
    }

    private List<String> alerts() {
        return new SwarmBackupConditions(swarm.swarm(), new SampleSwarm().backup()::objects)
                .conditions().stream().map(Condition::type).toList();
    }

    @Test
    void runsOnceForEachDueTimeAcrossLeaders() throws InterruptedException {
        schedule(BACKUP);
        swarm.start(controller);
        swarm.advance(HOUR);
        swarm.changeLeader();
        swarm.advance(HOUR);
        assertThat(runs).extracting(run -> run.keep().last()).containsExactly(3, 3);
    }

    @Test
    void failureRaisesAnAlertAndAnEventUntilARunSucceeds() throws InterruptedException {
        schedule(BACKUP);
        swarm.start(controller);
        problem = "volume data: node a is down";
        swarm.advance(HOUR);
        assertThat(alerts()).containsExactly("swarm-backup-failed");
        assertThat(swarm.events().get(0).attributes().get("message")).contains(problem);
        problem = "";
        swarm.advance(HOUR);
        assertThat(alerts()).isEmpty();
    }

    @Test
    void failedBackupIsRetriedWithABackoffUntilTheNextDueTime() throws InterruptedException {
        schedule(BACKUP);
        swarm.start(controller);
        problem = "the target is unreachable";
        while (runs.size() < 6) {
            swarm.advance(Duration.ofSeconds(30));
        }

        assertThat(runs)
                .extracting(run ->
                        Duration.between(runs.get(0).queuedAt(), run.queuedAt()).toMinutes())
                .containsExactly(0L, 1L, 5L, 21L, 60L, 61L);
    }

    @Test
    void missedRunsAreOverdueAndRunOnce() throws InterruptedException {
        schedule(BACKUP);
        schedule(new BackupJob(BackupJob.Kind.VERIFY, "offsite"));
        swarm.advance(HOUR.multipliedBy(8));
        assertThat(alerts()).containsExactlyInAnyOrder("swarm-backup-overdue", "restore-test-overdue");
        swarm.start(controller);
        assertThat(runs)
                .extracting(run -> run.job().kind())
                .containsExactly(BackupJob.Kind.BACKUP, BackupJob.Kind.VERIFY);
        assertThat(alerts()).isEmpty();
    }

    @Test
    void schedulesWaitUntilTheRestoreIsComplete() throws InterruptedException {
        schedule(BACKUP);
        swarm.swarm().update(tx -> tx.put(Restore.TYPE, Restore.NAME, new Restore("/backups", "id", 1, false)));
        swarm.start(controller);
        swarm.advance(HOUR.multipliedBy(8));
        assertThat(runs).isEmpty();
        assertThat(alerts()).isEmpty();
        swarm.swarm().update(tx -> tx.put(Restore.TYPE, Restore.NAME, new Restore("/backups", "id", 1, true)));
        swarm.settle();
        assertThat(runs).hasSize(1);
    }
}
