package org.skep.rules;

import org.skep.protocol.LogPosition;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.UpdateStatus;

/** The change of a service in a manual rollback, an automatic rollback, and the restore of an unfinished update. */
public final class RollbackTransition {

    private RollbackTransition() {}

    public static UpdateStatus.Builder started(String message, LogPosition now) {
        return now.start(UpdateStatus.UpdateState.ROLLBACK_STARTED).setMessage(message);
    }

    /**
     * Replaces the specification of an unfinished update, so that no later rollback returns to that update. The
     * specification gets a new version, which distinguishes the rollback's tasks from the tasks before the update.
     */
    public static Service.Builder discardUpdate(Service service, ServiceSpec restored) {
        Service.Builder changed = service.toBuilder()
                .setSpec(restored)
                .setSpecVersion(service.getMeta().getVersion())
                .clearPreviousSpec()
                .clearPreviousSpecVersion();
        PreStartSteps.begin(changed);
        return changed;
    }

    /**
     * Puts a restored specification into effect, without canaries, checks and completed pre-start steps.
     *
     * @param status ignored for a job, which has no rolling updates
     */
    public static Service apply(Service.Builder restored, UpdateStatus.Builder status) {
        if (restored.hasJobStatus()) {
            restored.clearUpdateStatus();
        } else {
            restored.setUpdateStatus(status);
        }
        PreStartSteps.retry(restored);
        PreStartSteps.skipIfCompleted(restored);
        return UpdateHolds.withoutUnusedRetainedSpec(restored.build());
    }
}
