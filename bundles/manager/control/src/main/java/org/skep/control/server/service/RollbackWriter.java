package org.skep.control.server.service;

import java.util.Optional;
import java.util.Set;
import org.skep.control.server.validation.ServiceValidator;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.ProgramHistory;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.UpdateChecks;
import org.skep.rules.CheckedUpdates;
import org.skep.rules.JobVersions;
import org.skep.rules.OnDemandJobs;
import org.skep.rules.StartOrder;
import org.skep.rules.UpdateHolds;
import org.skep.store.Transaction;

/**
 * Applies what distinguishes every rollback and restore from an update: completed work is not repeated.
 *
 * @param completedJobs the awaited jobs that had completed in the restored state, in addition to the {@link ProgramHistory}
 */
public record RollbackWriter(Transaction tx, Set<String> completedJobs) {

    /**
     * Call this after all restored specifications are stored. Skips canaries, checks, completed steps and awaited jobs.
     *
     * @param before has only the ID if the rollback has created the service
     * @return whether a job is skipped
     */
    public boolean skipCompletedWork(Service before) {
        Service service = tx.services().get(before.getId()).orElseThrow();
        Service.Builder changed = service.toBuilder();
        if (service.getUpdateStatus().hasChecks()) {
            changed.setUpdateStatus(
                    CheckedUpdates.with(service, UpdateChecks.getDefaultInstance()).getUpdateStatus().toBuilder()
                            .clearChecks());
        }
        PreStartSteps.skipIfCompleted(changed);
        boolean skipsJob = !OnDemandJobs.isOnDemand(service.getSpec())
                && !service.getJobStatus().equals(before.getJobStatus())
                && hasMetCondition(before, service.getSpec());
        if (skipsJob) {
            long iteration =
                    Math.max(1, service.getJobStatus().getJobIteration().getIndex());
            changed.getJobStatusBuilder()
                    .setSkippedIteration(iteration)
                    .getJobIterationBuilder()
                    .setIndex(iteration);
            if (new StartOrder(tx).hasCompleted(before)) {
                changed.setJobStatus(before.getJobStatus());
            }
            changed.getJobStatusBuilder().clearOutdated();
        }
        tx.update(UpdateHolds.withoutUnusedRetainedSpec(changed.build()));
        return skipsJob;
    }

    /** Whether a service that runs once must stay as it is, or stay removed. Unlike a job, any change would run it again. */
    public boolean mustStay(ServiceSpec restored) {
        Optional<Service> service =
                tx.services().named(restored.getAnnotations().getName());
        return !ServiceValidator.isJob(restored)
                && hasMetCondition(service.orElse(Service.getDefaultInstance()), restored)
                && service.map(new StartOrder(tx)::hasCompleted).orElse(true);
    }

    /** Returns the specification without its dependencies on the completed services that stay removed. */
    public ServiceSpec withoutRemoved(ServiceSpec spec, Set<String> staying) {
        return spec.toBuilder()
                .clearDependsOn()
                .addAllDependsOn(spec.getDependsOnList().stream()
                        .filter(dependency -> !staying.contains(dependency.getService())
                                || tx.services().named(dependency.getService()).isPresent())
                        .toList())
                .build();
    }

    private boolean hasMetCondition(Service job, ServiceSpec restored) {
        String name = restored.getAnnotations().getName();
        JobVersions versions = new JobVersions(tx);
        return completedJobs.contains(name) || versions.hasCompleted(job, restored) && versions.isAwaited(name);
    }
}
