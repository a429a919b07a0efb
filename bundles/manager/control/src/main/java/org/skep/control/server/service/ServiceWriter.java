package org.skep.control.server.service;

import com.google.protobuf.Timestamp;
import java.time.Clock;
import java.time.Instant;
import java.util.Set;
import org.skep.control.server.ManagerDriverRegistry;
import org.skep.control.server.network.RoutingMeshValidator;
import org.skep.control.server.validation.ServiceValidator;
import org.skep.control.server.volume.VolumeMountValidator;
import org.skep.control.server.volume.VolumeOperations;
import org.skep.protocol.Endpoint;
import org.skep.protocol.JobStatus;
import org.skep.protocol.LogPosition;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceDefaults;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.TaskState;
import org.skep.protocol.Times;
import org.skep.protocol.UpdateStatus;
import org.skep.protocol.Version;
import org.skep.protocol.revision.Requester;
import org.skep.protocol.revision.Revision;
import org.skep.rules.JobVersions;
import org.skep.rules.OnDemandJobs;
import org.skep.rules.Outdated;
import org.skep.rules.Revisions;
import org.skep.rules.RollbackTransition;
import org.skep.rules.SpecsInUse;
import org.skep.store.Kind;
import org.skep.store.Transaction;
import org.skep.store.View;

/**
 * Creates, updates and removes services within a transaction. Specifications must be resolved by
 * {@link ServiceResolver}.
 */
public record ServiceWriter(
        PlacementStrategyRegistry strategies, RoutingMeshValidator mesh, VolumeMountValidator volumes, Clock clock) {
    public ServiceWriter(PlacementStrategyRegistry strategies, ManagerDriverRegistry drivers, Clock clock) {
        this(strategies, new RoutingMeshValidator(drivers), new VolumeMountValidator(drivers), clock);
    }

    /**
     * Validates a specification against the other objects of the swarm.
     *
     * @param id the service ID; empty for a new service
     * @param before the previous specification. Some checks apply only to changed settings, so that a service can still
     *     be updated after its strategy or driver was uninstalled.
     */
    public void check(String id, ServiceSpec before, ServiceSpec after, View view) {
        String strategy = after.getTask().getPlacement().getStrategy();
        if (!strategy.equals(before.getTask().getPlacement().getStrategy())) {
            strategies.check(strategy);
        }
        ServiceResolver.check(id, before, after, view);
        ServiceDependencyValidator.check(before, after, view);
        CanaryValidator.check(after, view);
        VolumeMountValidator.checkRelocateLabel(before, after);
        volumes.check(after, view);
        mesh.check(before, after, view);
    }

    public Service create(Transaction tx, String id, ServiceSpec spec, Requester by) {
        VolumeOperations.createMounted(ServiceSpec.getDefaultInstance(), spec, tx);
        Service.Builder created = Service.newBuilder()
                .setId(id)
                .setSpec(spec)
                .setSpecVersion(Version.getDefaultInstance())
                // Set the endpoint now, so that the allocator need not update a service without ports and networks.
                .setEndpoint(Endpoint.newBuilder().setSpec(spec.getEndpoint()));
        if (ServiceValidator.isJob(spec)) {
            JobStatus.Builder status = JobStatus.newBuilder().setJobIteration(Version.getDefaultInstance());
            created.setJobStatus(OnDemandJobs.isOnDemand(spec) ? status : status.setLastExecution(now()));
        }
        PreStartSteps.begin(created);
        tx.create(Revisions.record(tx, created.build(), by, 0));
        return new UpdateHoldWriter(tx).afterChange(Service.getDefaultInstance(), id, dependency -> true);
    }

    /** An update without changes resumes a paused update, retries a failed pre-start step, or runs a job again. */
    public Service update(Transaction tx, Service service, ServiceSpec spec, Requester by) {
        return update(tx, service, spec, by, /* independent= */ true);
    }

    /** @param independent whether a change that replaces no tasks outlasts the rollback of an unfinished update */
    public Service update(Transaction tx, Service service, ServiceSpec spec, Requester by, boolean independent) {
        if (ServiceSpecUpdater.onlyImageRenamed(service.getSpec(), spec)) {
            // The client compares image names and would keep sending this update. Store the name without replacing
            // tasks.
            tx.update(service.toBuilder().setSpec(spec).build());
            return stored(tx, service.getId());
        }
        VolumeOperations.createMounted(service.getSpec(), spec, tx);
        Service.Builder changed = service.toBuilder();
        boolean same = spec.equals(service.getSpec());
        boolean staysPaused = independent
                && ServiceSpecUpdater.isRejected(service)
                && ServiceSpecUpdater.onlyScales(service.getSpec(), spec);
        if (staysPaused || ServiceSpecUpdater.keepsUpdateRunning(service, spec)) {
            RollbackTarget.amend(changed.setSpec(spec), service.getSpec(), independent);
            ManagedScaling.recordChange(changed, service, spec);
        } else {
            if (!same) {
                ServiceSpecUpdater.apply(tx, changed, spec, service);
            }
            if (SpecsInUse.isUnfinished(service) && !ServiceSpecUpdater.tasksDiffer(service.getSpec(), spec)) {
                RollbackTarget.amend(changed, service.getSpec(), independent);
            }
            beginUpdate(tx, changed, service, now());
            CheckedUpdateWriter.begin(changed, service);
        }
        JobVersions.startNextIteration(changed, now());
        tx.update(same ? changed.build() : Revisions.record(tx, changed.build(), by, 0));
        return new UpdateHoldWriter(tx).afterUpdate(service);
    }

    /** Replaces a service's specification. A job is not run again; the change applies to its next execution. */
    public static Service replace(Transaction tx, Service service, ServiceSpec spec, Requester by) {
        Service.Builder changed = service.toBuilder();
        ServiceSpecUpdater.apply(tx, changed, spec, service);
        beginUpdate(tx, changed, service, Times.timestamp(Instant.now()));
        CheckedUpdateWriter.begin(changed, service);
        if (JobVersions.runsOnChange(spec)) {
            changed.getJobStatusBuilder().clearRuns();
            new JobVersions(tx).recordChange(changed, service);
        }
        tx.update(Revisions.record(tx, changed.build(), by, 0));
        return new UpdateHoldWriter(tx).afterUpdate(service);
    }

    /** Replaces the specification of a paused update, and keeps the update's status and its rollback target. */
    public static void replaceWithoutResuming(Transaction tx, Service service, ServiceSpec spec, Requester by) {
        Service changed = service.toBuilder()
                .setSpec(spec)
                .setSpecVersion(service.getMeta().getVersion())
                .build();
        tx.update(Revisions.record(tx, changed, by, 0));
    }

    /**
     * Sets the update status in the same transaction, so that a watcher cannot mistake a pending update for a finished
     * one.
     */
    private static void beginUpdate(Transaction tx, Service.Builder changed, Service before, Timestamp now) {
        PreStartSteps.retry(changed);
        Service service = changed.clearUpdateStatus().build();
        // Jobs and stopped ("resting") services have no rolling updates.
        boolean hasRollingUpdates =
                !ServiceValidator.isJob(service.getSpec()) && !ServiceDefaults.isStopped(service.getSpec());
        // A paused update stays unfinished, even if the update has stopped all old tasks.
        boolean retried = SpecsInUse.isUnfinished(before)
                && before.getUpdateStatus().getState() == UpdateStatus.UpdateState.PAUSED
                && before.getSpecVersion().equals(service.getSpecVersion());
        if (hasRollingUpdates
                && (retried
                        || tx.tasks().ofService(service.getId()).stream()
                                .filter(task -> task.getDesiredState().getNumber() <= TaskState.RUNNING_VALUE)
                                .anyMatch(task -> Outdated.test(task, service, tx.nodes()::get)))) {
            changed.setUpdateStatus(new LogPosition(tx.index(), Times.instant(now))
                    .start(UpdateStatus.UpdateState.UPDATING)
                    .setRetried(retried)
                    .setMessage("update in progress"));
        }
    }

    /** @param target the revision that the specification comes from */
    Service rollback(Transaction tx, Service service, ServiceSpec spec, Revision target, Requester by) {
        VolumeOperations.createMounted(service.getSpec(), spec, tx);
        Service.Builder changed = service.toBuilder();
        ServiceSpecUpdater.apply(tx, changed, ManagedScaling.keep(tx, service, spec), service);
        JobVersions.startNextIteration(changed, now());
        UpdateStatus.Builder status = RollbackTransition.started(
                "manually requested rollback", new LogPosition(tx.index(), Times.instant(now())));
        tx.update(Revisions.record(tx, RollbackTransition.apply(changed, status), by, target.getNumber()));
        new RollbackWriter(tx, Set.of()).skipCompletedWork(service);
        return new UpdateHoldWriter(tx).afterRollback(service);
    }

    public static void remove(Transaction tx, Service service) {
        tx.delete(Kind.SERVICE, service.getId());
        Revisions.forget(tx, service.getId());
    }

    private static Service stored(Transaction tx, String id) {
        return tx.services().get(id).orElseThrow();
    }

    private Timestamp now() {
        return Times.timestamp(clock.instant());
    }
}
