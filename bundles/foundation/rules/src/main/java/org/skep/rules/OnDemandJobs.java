package org.skep.rules;

import java.util.Optional;
import org.skep.protocol.JobRun;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;

/**
 * Identifies jobs that a create, an update or a deploy does not start. The rule depends only on labels, so that a
 * deploy does not start a scheduled job while the jobs plug-in is stopped.
 */
public final class OnDemandJobs {

    private static final String ON_DEMAND = "skep.on-demand";

    /** Marks a job that is on-demand only because it has lost its schedule. */
    private static final String UNSCHEDULED = "org.skep.unscheduled";

    private OnDemandJobs() {}

    public static boolean isOnDemand(ServiceSpec spec) {
        return isJob(spec)
                && (hasSchedule(spec)
                        || spec.getAnnotations()
                                .getLabelsOrDefault(ON_DEMAND, "")
                                .equals("true"));
    }

    private static boolean isJob(ServiceSpec spec) {
        return spec.hasReplicatedJob() || spec.hasGlobalJob();
    }

    private static boolean hasSchedule(ServiceSpec spec) {
        return !spec.getAnnotations().getLabelsOrDefault("skep.schedule", "").isBlank();
    }

    public static boolean isSuspended(ServiceSpec spec) {
        return spec.getAnnotations()
                .getLabelsOrDefault("skep.schedule.suspend", "")
                .equals("true");
    }

    /**
     * Returns whether the change would start the job only because the job has no schedule any more. A change that
     * keeps the mark and removes the on-demand label is deliberate, because files have neither.
     */
    public static boolean losesSchedule(ServiceSpec before, ServiceSpec after) {
        boolean onlyScheduled =
                isJob(before) && hasSchedule(before) && !before.getAnnotations().containsLabels(ON_DEMAND);
        return (onlyScheduled || isUnscheduled(before))
                && !isOnDemand(after)
                && !after.getAnnotations().containsLabels(ON_DEMAND)
                && !after.getAnnotations().containsLabels(UNSCHEDULED);
    }

    /** Returns the changed specification, as an on-demand job if the job {@linkplain #losesSchedule loses its schedule}. */
    public static ServiceSpec withoutUnintendedRun(ServiceSpec before, ServiceSpec after) {
        ServiceSpec.Builder changed = after.toBuilder();
        if (isJob(after) && losesSchedule(before, after)) {
            changed.getAnnotationsBuilder().putLabels(ON_DEMAND, "true").putLabels(UNSCHEDULED, "true");
        } else if (!after.getAnnotations().getLabelsOrDefault(ON_DEMAND, "").equals("true")) {
            changed.getAnnotationsBuilder().removeLabels(UNSCHEDULED);
        }
        return changed.build();
    }

    public static boolean isUnscheduled(ServiceSpec spec) {
        return isOnDemand(spec) && spec.getAnnotations().containsLabels(UNSCHEDULED);
    }

    /** Returns the newest run that has not ended. */
    public static Optional<JobRun> newestActiveRun(Service job) {
        return job.getJobStatus().getRunsList().stream()
                .filter(run -> run.getState() == JobRun.State.RUNNING)
                .findFirst();
    }
}
