package org.skep.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.jobs.JobsFixture.scheduled;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.SkepException;
import org.skep.api.swarm.RunInfo;
import org.skep.testkit.TestService;
import org.skep.testkit.TestSwarm;

class ScheduleExtensionTest {

    private final JobsFixture jobs = new JobsFixture();
    private final TestSwarm swarm = jobs.swarm;
    private final ScheduleExtension extension = new ScheduleExtension(swarm.swarm(), swarm.schedules());

    @AfterEach
    void close() {
        jobs.close();
    }

    private void assertRejected(TestService service, String message) {
        assertThatThrownBy(() -> extension.validate(service.definition(), List.of()))
                .isInstanceOf(SkepException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource({
        "skep.schedule, 0 3 * *, it must have 5 fields",
        "skep.schedule, 0 0 30 2 *, it is never due",
        "skep.schedule.timezone, Mars/Olympus, unknown time zone",
        "skep.schedule.overlap, queue, for --schedule-overlap",
        "skep.schedule.timeout, 10, for --schedule-timeout",
        "skep.schedule.timeout, -1h, for --schedule-timeout",
        "skep.schedule.timeout, 99999999999999999999h, for --schedule-timeout",
        "skep.schedule.suspend, yes, for --schedule-suspend"
    })
    void rejectsInvalidValues(String label, String value, String message) {
        assertRejected(scheduled("@daily").label(label, value), message);
    }

    @Test
    void rejectsOptionsThatHaveNoEffect() {
        assertRejected(TestService.replicated("web", 1).option(JobOptions.SCHEDULE, "@daily"), "requires a job");
        assertRejected(TestService.job("once").option(JobOptions.TIMEOUT, "1h"), "requires a schedule");
    }

    private void assertAccepted(TestService service) {
        assertThatCode(() -> extension.validate(service.definition(), List.of()))
                .doesNotThrowAnyException();
    }

    @Test
    void rejectsJobWithoutReplicas() {
        assertRejected(scheduled("@daily").completions(0), "has 0 replicas");
        assertRejected(
                TestService.job("once").option(JobOptions.ON_DEMAND, "true").completions(0), "has 0 replicas");
        assertAccepted(scheduled("@daily").completions(0).option(JobOptions.SUSPEND, "true"));
    }

    @Test
    void rejectsScheduleWhoseFailingRunNeverEnds() {
        TestService endless = scheduled("@daily").restartOnFailure(0);

        assertRejected(endless, "would never end");
        assertRejected(endless.option(JobOptions.TIMEOUT, "0"), "would never end");
        assertAccepted(endless.option(JobOptions.TIMEOUT, "1h"));
        assertAccepted(scheduled("@daily").restartOnFailure(3));
    }

    @Test
    void acceptsUnlimitedRestartsOnlyIfJobAlreadyHasThem() {
        TestService endless = scheduled("@daily").restartOnFailure(0);
        swarm.deploy(scheduled("@daily"));
        assertRejected(endless, "would never end");

        swarm.deploy(endless);
        assertAccepted(endless.option(JobOptions.SCHEDULE, "@hourly"));
    }

    @Test
    void runWithoutTasksFails() {
        swarm.deploy(scheduled("* * * * *").completions(0));
        jobs.passMinute(1);

        assertThat(jobs.states()).containsExactly(RunInfo.State.FAILED);
        assertThat(jobs.runs().get(0).reason()).contains("0 replicas");
    }

    @Test
    void acceptsTimeoutForJobWithoutSchedule() {
        TestService job =
                TestService.job("once").option(JobOptions.ON_DEMAND, "true").option(JobOptions.TIMEOUT, "1h30m");

        assertThatCode(() -> extension.validate(job.definition(), List.of())).doesNotThrowAnyException();
        assertThat(new JobOptions(job.definition()).timeout()).contains(Duration.ofMinutes(90));
    }

    @Test
    void explainsTheNextRunTheLastRunAndASkippedRun() {
        String id = swarm.deploy(scheduled("* * * * *"));
        jobs.passMinute(2);
        assertThat(extension.explain(id))
                .containsExactly(
                        "next run at 2030-01-01T00:03:00Z",
                        "run 1 is running",
                        "skipped the run of 2030-01-01T00:02:00Z: run 1 is still active");

        swarm.setClockBack(Duration.ofHours(1));
        assertThat(extension.explain(id).get(0)).contains("00:03:00Z, because the clock was set back");
    }

    @Test
    void explainsLabelsThatWereNotValidated() {
        String id = swarm.deploy(scheduled("often").option(JobOptions.OVERLAP, "queue"));

        assertThat(extension.explain(id))
                .containsExactly(
                        "no run starts: invalid schedule \"often\": it must have 5 fields",
                        "ignored: invalid value \"queue\" for --schedule-overlap");
        assertThat(extension.explain(swarm.deploy(TestService.replicated("web", 1))))
                .isEmpty();
    }
}
