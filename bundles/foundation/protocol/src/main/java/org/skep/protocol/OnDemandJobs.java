package org.skep.protocol;

import java.util.Map;
import java.util.Optional;

/**
 * Identifies jobs that a create, an update or a deploy does not start. The rule depends only on labels, so that a
 * deploy does not start a scheduled job while the jobs plug-in is stopped.
 */
public final class OnDemandJobs {

    private OnDemandJobs() {}

    public static boolean isOnDemand(ServiceSpec spec) {
        Map<String, String> labels = spec.getAnnotations().getLabelsMap();
        return (spec.hasReplicatedJob() || spec.hasGlobalJob())
                && (!labels.getOrDefault("skep.schedule", "").isBlank() || "true".equals(labels.get("skep.on-demand")));
    }

    /** Returns the newest run that has not ended. */
    public static Optional<JobRun> newestActiveRun(Service job) {
        return job.getJobStatus().getRunsList().stream()
                .filter(run -> run.getState() == JobRun.State.RUNNING)
                .findFirst();
    }
}
