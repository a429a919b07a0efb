package org.skep.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.jobs.JobsFixture.scheduled;

import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.skep.api.alert.Condition;
import org.skep.api.monitor.Cell;
import org.skep.api.monitor.DashboardSection;
import org.skep.api.monitor.Metric;
import org.skep.testkit.TestSwarm;

/** Tests the metrics, the dashboard panel and the alert conditions. */
class JobMonitoringTest {

    private final JobsFixture jobs = new JobsFixture();
    private final TestSwarm swarm = jobs.swarm;

    @AfterEach
    void close() {
        jobs.close();
    }

    @Test
    void metricsReportRunsAndTheLastResult() {
        swarm.deploy(scheduled("* * * * *"));
        jobs.passMinute(2);
        jobs.finishRuns(1);
        jobs.passMinute(3);

        Map<String, Double> values =
                new JobMetrics(swarm.swarm()).metrics().stream().collect(Collectors.toMap(Metric::name, Metric::value));
        double nextRun = (double) JobsFixture.minute(4).getEpochSecond();
        assertThat(values)
                .containsEntry("job_runs", 2.0)
                .containsEntry("job_skipped_runs", 1.0)
                .containsEntry("job_active_runs", 1.0)
                .containsEntry("job_last_run_failed", 1.0)
                .containsEntry("job_next_run_timestamp_seconds", nextRun);
    }

    @Test
    void panelOffersToResumeASuspendedJob() {
        swarm.deploy(scheduled("@daily").option(JobOptions.SUSPEND, "true"));

        DashboardSection.Row row = new JobSection(swarm.swarm())
                .content(DashboardSection.Page.OWN, "")
                .rows()
                .get(0);
        assertThat(row.cells()).extracting(Cell::text).containsExactly("report", "@daily", "suspended", "");
        assertThat(row.actions())
                .extracting(action -> String.join(" ", action.command()))
                .containsExactly("service run report", "service update --detach --schedule-suspend=false report");
    }

    @Test
    void skippedDueTimeIsAConditionUntilTheNextRunStarts() {
        JobConditions source = new JobConditions(swarm.swarm());
        swarm.deploy(scheduled("* * * * *"));
        jobs.passMinute(1);
        assertThat(source.conditions()).isEmpty();

        jobs.passMinute(2);
        assertThat(source.conditions())
                .extracting(Condition::summary)
                .containsExactly("Job report did not start on schedule: run 1 is still active");

        jobs.finishRuns(0);
        jobs.passMinute(3);
        assertThat(source.conditions()).isEmpty();
    }
}
