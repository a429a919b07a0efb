package org.skep.protocol;

import java.util.Optional;

/**
 * Identifies jobs that a create, an update or a deploy does not start. The rule depends only on labels, so that a
 * deploy does not start a scheduled job while the jobs plug-in is stopped.
 */
public final class OnDemandJobs {

    private static final String ON_DEMAND = "skep.on-demand";

    /** Marks a job that a deploy has made on-demand, although the file does not say so. */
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

    /** Returns whether the change would start the job at once, only because the job's schedule is removed. */
    public static boolean losesSchedule(ServiceSpec before, ServiceSpec after) {
        return isOnDemand(before)
                && hasSchedule(before)
                && !isOnDemand(after)
                && !before.getAnnotations().containsLabels(ON_DEMAND)
                && !after.getAnnotations().containsLabels(ON_DEMAND);
    }

    /** Returns the changed specification, as an on-demand job if the job {@linkplain #losesSchedule loses its schedule}. */
    public static ServiceSpec withoutUnintendedRun(ServiceSpec before, ServiceSpec after) {
        if (!losesSchedule(before, after)) {
            return after;
        }
        ServiceSpec.Builder changed = after.toBuilder();
        changed.getAnnotationsBuilder().putLabels(ON_DEMAND, "true");
        return changed.build();
    }

    /** Like {@link #withoutUnintendedRun}, and keeps the job on-demand when the same file is deployed again. */
    public static ServiceSpec forDeploy(ServiceSpec before, ServiceSpec requested) {
        boolean staysUnscheduled = isUnscheduled(before)
                && !isOnDemand(requested)
                && !requested.getAnnotations().containsLabels(ON_DEMAND);
        if (!isJob(requested) || !(staysUnscheduled || losesSchedule(before, requested))) {
            return requested;
        }
        ServiceSpec.Builder changed = requested.toBuilder();
        changed.getAnnotationsBuilder().putLabels(ON_DEMAND, "true").putLabels(UNSCHEDULED, "true");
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
