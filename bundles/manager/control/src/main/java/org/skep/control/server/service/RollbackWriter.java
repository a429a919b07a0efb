package org.skep.control.server.service;

import org.skep.protocol.CheckedUpdates;
import org.skep.protocol.Names;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.ProgramHistory;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceDependency;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.UpdateChecks;
import org.skep.protocol.UpdateHolds;
import org.skep.store.StartOrder;
import org.skep.store.Transaction;

/** Applies what distinguishes every rollback and restore from an update: completed work is not repeated. */
public record RollbackWriter(Transaction tx) {

    /**
     * Call this after all restored specifications are stored. Skips canaries, checks, completed steps and awaited jobs.
     *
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
        boolean skipsJob =
                !service.getJobStatus().equals(before.getJobStatus()) && hasMetCondition(before, service.getSpec());
        if (skipsJob) {
            changed.setJobStatus(
                    new StartOrder(tx).hasCompleted(before)
                            ? before.getJobStatus()
                            : service.getJobStatus().toBuilder()
                                    .setSkippedIteration(service.getJobStatus()
                                            .getJobIteration()
                                            .getIndex())
                                    .build());
        }
        tx.update(UpdateHolds.withoutUnusedRetainedSpec(changed.build()));
        return skipsJob;
    }

    /** Whether a service that runs once must keep its specification. Unlike a job, any change would run it again. */
    public boolean mustStay(Service service, ServiceSpec restored) {
        return !service.hasJobStatus()
                && hasMetCondition(service, restored)
                && new StartOrder(tx).hasCompleted(service);
    }

    private boolean hasMetCondition(Service job, ServiceSpec restored) {
        return ProgramHistory.hasCompleted(job, restored.getTask())
                && tx.services().all().stream()
                        .flatMap(other -> other.getSpec().getDependsOnList().stream())
                        .anyMatch(dependency -> dependency.getCondition() == ServiceDependency.Condition.COMPLETED
                                && dependency.getService().equals(Names.of(job)));
    }
}
