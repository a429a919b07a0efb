package org.skep.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.jobs.JobsFixture.minute;
import static org.skep.jobs.JobsFixture.scheduled;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.api.swarm.RestoreMode;
import org.skep.api.swarm.RunInfo;
import org.skep.api.swarm.RunInfo.State;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.TaskInfo;
import org.skep.testkit.TestService;
import org.skep.testkit.TestSwarm;

class ScheduleControllerTest {

    private static final String EVERY_MINUTE = "* * * * *";

    private final JobsFixture jobs = new JobsFixture();
    private final TestSwarm swarm = jobs.swarm;

    /** A fault around a due time. */
    private enum Fault {
        NONE,
        LEADER_CHANGES_BEFORE,
        NO_LEADER_AT_DUE_TIME,
        COMMIT_LOST,
        RESPONSE_LOST,
        COMMIT_LOST_WITH_LEADER,
        RESPONSE_LOST_WITH_LEADER,
        NEW_LEADERS_CLOCK_IS_BEHIND
    }

    @AfterEach
    void close() {
        jobs.close();
    }

    @Test
    void eachOf100DueTimesStartsExactlyOneRunWhileLeadersFail() {
        swarm.deploy(scheduled(EVERY_MINUTE));
        List<String> expected = new ArrayList<>();
        for (int number = 1; number <= 100; number++) {
            Instant due = minute(number);
            Fault fault = Fault.values()[number % Fault.values().length];
            jobs.advanceTo(due.minusSeconds(5));
            passDueTime(due, fault);
            jobs.advanceTo(due.plusSeconds(30));

            expected.add("schedule " + due);
            RunInfo newest = jobs.runs().get(0);
            assertThat(newest.number()).as("runs after %s at %s", fault, due).isEqualTo(number);
            assertThat(newest.trigger()).isEqualTo("schedule " + due);
            assertThat(jobs.tasks().stream().filter(task -> task.run() == newest.number()))
                    .hasSize(1);
            jobs.finishRuns(0);
        }

        assertThat(jobs.states()).hasSize(5).containsOnly(State.SUCCEEDED);
        assertThat(jobs.state().skippedTotal()).isZero();
        assertThat(swarm.events())
                .extracting(event -> event.attributes().get("trigger"))
                .isEqualTo(expected);
    }

    private void passDueTime(Instant due, Fault fault) {
        switch (fault) {
            case LEADER_CHANGES_BEFORE -> swarm.changeLeader();
            case NO_LEADER_AT_DUE_TIME -> swarm.loseLeader();
            case COMMIT_LOST, COMMIT_LOST_WITH_LEADER -> swarm.failNextCommit(false);
            case RESPONSE_LOST, RESPONSE_LOST_WITH_LEADER -> swarm.failNextCommit(true);
            default -> {}
        }
        jobs.advanceTo(due.plusSeconds(1));
        switch (fault) {
            case NO_LEADER_AT_DUE_TIME -> swarm.electLeader();
            case COMMIT_LOST_WITH_LEADER, RESPONSE_LOST_WITH_LEADER -> swarm.changeLeader();
            case NEW_LEADERS_CLOCK_IS_BEHIND -> {
                swarm.setClockBack(Duration.ofSeconds(90));
                swarm.changeLeader();
            }
            default -> {}
        }
    }

    @Test
    void createAndUpdateStartNoRun() {
        jobs.passMinute(30);
        swarm.deploy(scheduled("0 3 * * *"));
        swarm.deploy(scheduled("0 3 * * *").image("report:v2"));
        jobs.passMinute(50);
        // The new schedule was last due ten minutes ago.
        swarm.deploy(scheduled("40 * * * *").image("report:v2"));
        jobs.passMinute(99);
        assertThat(jobs.runs()).isEmpty();
        assertThat(jobs.tasks()).isEmpty();

        jobs.passMinute(100);
        assertThat(jobs.triggers()).containsExactly("schedule 2030-01-01T01:40:00Z");
        assertThat(swarm.failures()).isEmpty();
    }

    @Test
    void firstDueTimeIsNotLostIfTheControllerStartsLate() {
        swarm.stop(jobs.controller);
        swarm.deploy(scheduled("10 * * * *"));
        jobs.passMinute(11);
        assertThat(jobs.tasks()).isEmpty();

        swarm.start(jobs.controller);
        assertThat(jobs.triggers()).containsExactly("schedule 2030-01-01T00:10:00Z");
    }

    @Test
    void smallClockCorrectionRepeatsNoDueTime() {
        swarm.deploy(scheduled("*/10 * * * *").option(JobOptions.OVERLAP, "replace"));
        jobs.passMinute(150);
        swarm.setClockBack(Duration.ofHours(2));
        jobs.passMinute(159);
        assertThat(jobs.runs().get(0).number()).isEqualTo(15);

        jobs.passMinute(160);
        assertThat(jobs.runs().get(0).number()).isEqualTo(16);
    }

    @Test
    void scheduleRecoversFromAClockThatWasFarAhead() {
        swarm.deploy(scheduled("0 * * * *"));
        swarm.loseLeader();
        jobs.passMinute(24 * 60);
        swarm.electLeader();
        jobs.passMinute(25 * 60);
        jobs.finishRuns(0);
        assertThat(jobs.state().skipped().get(0).due()).isEqualTo(minute(25 * 60));

        swarm.setClockBack(Duration.between(minute(90), swarm.now()));
        jobs.passMinute(119);
        assertThat(jobs.triggers()).containsExactly("schedule 2030-01-02T00:00:00Z");
        assertThat(jobs.state().skipped())
                .extracting(ScheduleState.Skipped::due)
                .containsExactly(minute(60));

        jobs.passMinute(120);
        assertThat(jobs.triggers()).containsExactly("schedule 2030-01-01T02:00:00Z", "schedule 2030-01-02T00:00:00Z");
    }

    @Test
    void largeClockCorrectionDoesNotRepeatAListedRun() {
        swarm.deploy(scheduled("0 5 * * *").option(JobOptions.OVERLAP, "allow"));
        jobs.passMinute(300);
        swarm.setClockBack(Duration.ofHours(4));
        jobs.passMinute(300);

        assertThat(jobs.triggers()).containsExactly("schedule 2030-01-01T05:00:00Z");
        assertThat(jobs.state().skipped())
                .containsExactly(new ScheduleState.Skipped(minute(300), "run 1 was already started for this time"));
    }

    @Test
    void stateFromABackupStartsNoRun() throws InterruptedException {
        String expression = "*/10 * * * *";
        swarm.stop(jobs.controller);
        jobs.passMinute(15);
        // A restore keeps the service's ID, and sets its creation time to the time of the restore.
        String id = swarm.deploy(scheduled(expression));
        ScheduleState restored = new ScheduleState(
                expression, "", false, Optional.of(minute(10)), "", List.of(), 0, minute(0), minute(0));
        swarm.swarm().update(tx -> tx.put(ScheduleState.TYPE, id, restored));

        swarm.start(jobs.controller);
        jobs.passMinute(20);
        assertThat(jobs.triggers()).containsExactly("schedule 2030-01-01T00:20:00Z");
    }

    @Test
    void usesTheTimeZone() {
        swarm.deploy(scheduled("0 3 * * *").option(JobOptions.TIMEZONE, "Europe/Berlin"));
        jobs.passMinute(200);

        assertThat(jobs.triggers()).containsExactly("schedule 2030-01-01T02:00:00Z");
    }

    @Test
    void outageStartsOnlyTheLatestDueTime() {
        swarm.deploy(scheduled("*/10 * * * *").option(JobOptions.OVERLAP, "allow"));
        jobs.passMinute(1);
        swarm.loseLeader();
        jobs.passMinute(185);
        swarm.electLeader();

        assertThat(jobs.triggers()).containsExactly("schedule 2030-01-01T03:00:00Z");
        assertThat(jobs.state().skipped())
                .extracting(ScheduleState.Skipped::due)
                .containsExactly(minute(10));
    }

    @Test
    void dueTimeOlderThanAnHourIsSkipped() {
        swarm.deploy(scheduled("0 3 * * *"));
        jobs.passMinute(1);
        swarm.loseLeader();
        jobs.passMinute(241);
        swarm.electLeader();

        assertThat(jobs.runs()).isEmpty();
        assertThat(jobs.state().skippedTotal()).isEqualTo(1);
        assertThat(jobs.state().nextDue()).contains(Instant.parse("2030-01-02T03:00:00Z"));
    }

    @Test
    void forbidSkipsDueTimesWhileARunIsActive() {
        swarm.deploy(scheduled(EVERY_MINUTE));
        jobs.passMinute(8);
        assertThat(jobs.states()).containsExactly(State.RUNNING);
        assertThat(jobs.state().skippedTotal()).isEqualTo(7);
        assertThat(jobs.state().skipped()).hasSize(5);
        assertThat(jobs.state().skipped().get(0))
                .isEqualTo(new ScheduleState.Skipped(minute(8), "run 1 is still active"));

        jobs.finishRuns(1);
        jobs.passMinute(9);
        assertThat(jobs.states()).containsExactly(State.RUNNING, State.FAILED);
    }

    @Test
    void allowStartsUpToTwentyRuns() {
        swarm.deploy(scheduled(EVERY_MINUTE).option(JobOptions.OVERLAP, "allow"));
        jobs.passMinute(21);

        assertThat(jobs.states()).hasSize(20).containsOnly(State.RUNNING);
        assertThat(jobs.state().skipped())
                .containsExactly(new ScheduleState.Skipped(minute(21), "20 runs are still active"));
    }

    @Test
    void replaceStopsTheActiveRun() {
        swarm.deploy(scheduled(EVERY_MINUTE).option(JobOptions.OVERLAP, "replace"));
        jobs.passMinute(1);
        swarm.runTasks(JobsFixture.NAME);
        jobs.passMinute(2);

        assertThat(jobs.states()).containsExactly(State.RUNNING, State.STOPPED);
        assertThat(jobs.tasks().stream().filter(TaskInfo::stopping).map(TaskInfo::run))
                .containsExactly(1L);
    }

    @Test
    void timeoutFailsTheRunAndLetsTheNextRunStart() {
        swarm.deploy(scheduled("*/10 * * * *").option(JobOptions.TIMEOUT, "5m30s"));
        jobs.passMinute(15);
        assertThat(jobs.states()).containsExactly(State.RUNNING);

        jobs.advanceTo(minute(15).plusSeconds(35));
        assertThat(jobs.runs()).extracting(RunInfo::reason).containsExactly("timed out after 5m30s");

        // The timeout of the second run and the third due time both pass without a leader.
        jobs.passMinute(20);
        swarm.loseLeader();
        jobs.passMinute(30);
        swarm.electLeader();
        assertThat(jobs.states()).containsExactly(State.RUNNING, State.FAILED, State.FAILED);
    }

    @Test
    void resumedScheduleDoesNotCatchUp() {
        TestService job = scheduled("*/10 * * * *");
        swarm.deploy(job);
        swarm.deploy(job.option(JobOptions.SUSPEND, "true"));
        jobs.passMinute(25);
        swarm.deploy(job);
        jobs.passMinute(29);
        assertThat(jobs.runs()).isEmpty();

        jobs.passMinute(30);
        assertThat(jobs.triggers()).containsExactly("schedule 2030-01-01T00:30:00Z");
        assertThat(jobs.state().skipped()).isEmpty();
    }

    @Test
    void invalidLabelsAffectNoOtherJob() {
        swarm.deploy(TestService.job("broken").option(JobOptions.SCHEDULE, "every day"));
        swarm.deploy(scheduled(EVERY_MINUTE).option(JobOptions.TIMEOUT, "soon"));
        jobs.passMinute(1);

        assertThat(jobs.states()).containsExactly(State.RUNNING);
        assertThat(swarm.view().service("broken").orElseThrow().runs()).isEmpty();
        assertThat(swarm.failures()).isEmpty();
    }

    @Test
    void deletesTheStateOfARemovedJob() {
        swarm.deploy(scheduled("@daily"));
        jobs.passMinute(1);
        assertThat(swarm.view().resources(ScheduleState.TYPE)).hasSize(1);

        swarm.removeService(JobsFixture.NAME);
        jobs.passMinute(2);
        assertThat(swarm.view().resources(ScheduleState.TYPE)).isEmpty();
    }

    @Test
    void restorePausesTheScheduleWithoutSkippedRuns() {
        swarm.deploy(scheduled(EVERY_MINUTE));
        swarm.setRestoreMode(RestoreMode.RESTORING);
        jobs.passMinute(3);
        swarm.setRestoreMode(RestoreMode.REHEARSAL);
        jobs.passMinute(6);
        assertThat(jobs.runs()).isEmpty();

        swarm.setRestoreMode(RestoreMode.NONE);
        jobs.passMinute(7);
        assertThat(jobs.triggers()).containsExactly("schedule " + minute(7));
        assertThat(jobs.state().skippedTotal()).isZero();
    }

    @Test
    void slowFailureOfOneJobDoesNotDelayAnotherJob() throws Exception {
        swarm.deploy(scheduled(EVERY_MINUTE));
        jobs.advanceTo(minute(1).minusSeconds(10));
        swarm.stop(jobs.controller);
        swarm.deploy(TestService.job("slow").option(JobOptions.SCHEDULE, "@daily"));
        Swarm slow = (Swarm) Proxy.newProxyInstance(
                Swarm.class.getClassLoader(), new Class<?>[] {Swarm.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("update")) {
                        swarm.advance(Duration.ofSeconds(9));
                        throw SkepException.state("OUTCOME_UNKNOWN", "the commit has timed out", "");
                    }
                    return method.invoke(swarm.swarm(), arguments);
                });

        Duration delay = jobs.controller.reconcile(slow).orElseThrow();

        assertThat(swarm.now()).isEqualTo(minute(1).minusSeconds(1));
        assertThat(swarm.now().plus(delay)).isEqualTo(minute(1));
    }
}
