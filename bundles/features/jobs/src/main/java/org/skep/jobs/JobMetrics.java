package org.skep.jobs;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.monitor.Metric;
import org.skep.api.monitor.MetricSource;
import org.skep.api.swarm.RunInfo;
import org.skep.api.swarm.Swarm;

/** The metrics of scheduled and on-demand jobs. Every manager reports them from its copy of the state. */
@Component(service = MetricSource.class)
public final class JobMetrics implements MetricSource {

    private final Swarm swarm;

    @Activate
    public JobMetrics(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public List<Metric> metrics() {
        return Job.allLocal(swarm).stream()
                .flatMap(job -> metrics(job).stream())
                .toList();
    }

    private static List<Metric> metrics(Job job) {
        Map<String, String> labels = Map.of("service", job.name());
        double started = (double) job.lastRun().map(RunInfo::number).orElse(0L);
        double skipped = (double) job.state().skippedTotal();
        int active = job.activeRuns().size();
        int failed = lastRunFailed(job) ? 1 : 0;
        List<Metric> metrics = new ArrayList<>();
        metrics.add(Metric.counter("job_runs", "Runs of a job that have started.", labels, started));
        metrics.add(Metric.counter("job_skipped_runs", "Due times of a job that started no run.", labels, skipped));
        metrics.add(Metric.gauge("job_active_runs", "Runs of a job that have not ended.", labels, active));
        metrics.add(Metric.gauge("job_last_run_failed", "1 if the last finished run of a job failed.", labels, failed));
        Optional<Instant> next = job.nextDue();
        if (next.isPresent()) {
            double seconds = (double) next.get().getEpochSecond();
            metrics.add(Metric.gauge("job_next_run_timestamp_seconds", "Next due time of a job.", labels, seconds));
        }
        return metrics;
    }

    private static boolean lastRunFailed(Job job) {
        return job.service().runs().stream()
                .map(RunInfo::state)
                .filter(state -> state == RunInfo.State.SUCCEEDED || state == RunInfo.State.FAILED)
                .findFirst()
                .equals(Optional.of(RunInfo.State.FAILED));
    }
}
