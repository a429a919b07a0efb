package org.skep.control.server.service;

import org.skep.protocol.ImageName;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceDefaults;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.TaskPorts;
import org.skep.protocol.UpdateStatus.UpdateState;
import org.skep.rules.JobVersions;
import org.skep.rules.SpecsInUse;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.View;

/**
 * Replaces a service's specification and keeps the previous specification for a rollback.
 */
public final class ServiceSpecUpdater {

    private ServiceSpecUpdater() {}

    static void apply(View view, Service.Builder changed, ServiceSpec next, Service before) {
        changed.setSpec(next);
        if (!ServiceDefaults.onlyStopsOrStarts(before, next)) {
            RollbackTarget.set(changed, RollbackTarget.before(view, before, next));
        }
        ManagedScaling.recordChange(changed, before, next);
        new JobVersions(view).recordIfCompleted(changed, before);
        if (before.getSpec().hasReplicated() && before.getSpec().getReplicated().getReplicas() == 0
                || view.tasks().ofService(before.getId()).stream().noneMatch(VolumeUse::isActive)) {
            // A stopped service waits for its dependencies as a new service does.
            changed.clearStartedPrograms();
        }
        if (tasksDiffer(before.getSpec(), next)) {
            changed.setSpecVersion(before.getMeta().getVersion());
            if (!onlyStarts(before.getSpec(), next)) {
                PreStartSteps.begin(changed);
            }
        }
        if (!ServiceDefaults.isStopped(next)) {
            changed.clearReplicasBeforeStop();
        } else if (!ServiceDefaults.isStopped(before.getSpec())) {
            changed.setReplicasBeforeStop(before.getSpec().getReplicated().getReplicas());
        }
    }

    /** Whether a stopped service starts with its earlier settings, as by {@code compose start} or {@code restart}. */
    private static boolean onlyStarts(ServiceSpec before, ServiceSpec next) {
        ServiceSpec.Builder restarted = before.toBuilder();
        restarted.getTaskBuilder().setForceUpdate(next.getTask().getForceUpdate());
        return ServiceDefaults.isStopped(before) && !tasksDiffer(restarted.build(), next);
    }

    /**
     * Whether an update or rollback is in progress and can continue with the new specification. Stopping a service ends
     * the update, because no tasks remain to update.
     */
    static boolean keepsUpdateRunning(Service service, ServiceSpec next) {
        return SpecsInUse.isUpdating(service)
                && !ServiceDefaults.isStopped(next)
                && !tasksDiffer(service.getSpec(), next);
    }

    /**
     * Whether an update is paused, and independent changes must not resume the update. Canaries and checks could pass a
     * second time for lack of requests, and added replicas could not start without the image.
     */
    public static boolean isRejected(Service service) {
        return service.getUpdateStatus().getState() == UpdateState.PAUSED
                && (service.getUpdateStatus().hasChecks()
                        || service.getUpdateStatus().getImage().getMissing())
                && !service.hasRetainedSpec();
    }

    static boolean onlyScales(ServiceSpec before, ServiceSpec after) {
        ServiceSpec.Builder scaled = before.toBuilder();
        scaled.getReplicatedBuilder().setReplicas(after.getReplicated().getReplicas());
        return !before.equals(after) && scaled.build().equals(after);
    }

    /** Whether the tasks must be replaced. The specification version changes only in that case. */
    public static boolean tasksDiffer(ServiceSpec before, ServiceSpec after) {
        return !ImageName.tagged(before.getTask()).equals(ImageName.tagged(after.getTask()))
                || !before.getEndpoint().equals(after.getEndpoint())
                || TaskPorts.added(before.getAnnotations(), after.getAnnotations());
    }

    /** Whether the only difference is an implicit tag, such as {@code nginx} and {@code nginx:latest}. */
    static boolean onlyImageRenamed(ServiceSpec before, ServiceSpec after) {
        return !before.equals(after)
                && !tasksDiffer(before, after)
                && before.toBuilder().setTask(after.getTask()).build().equals(after);
    }
}
