package org.skep.orchestrator.plan;

import org.skep.protocol.Service;
import org.skep.store.View;

/** Orchestrates the services of one mode, such as replicated or global. */
public interface ModeOrchestrator {

    /** Plans the task changes that bring the service to its desired state. Idempotent. */
    void reconcile(ServicePlan plan);

    /**
     * Returns whether the mode is a job mode. Jobs have no rolling updates, and a job's slots cannot be reconciled
     * separately, because a task that finishes in one slot lets a task start in another slot.
     */
    default boolean isJob() {
        return false;
    }

    /** Plans the changes for one filled slot. */
    void reconcileSlot(ServicePlan plan, Slot slot);

    /** Returns whether a rolling update may replace the slot's task. */
    boolean isUpdatable(View view, Service service, Slot slot);
}
