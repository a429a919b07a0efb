package org.skep.control.status;

import org.skep.protocol.Service;
import org.skep.protocol.UpdateStatus.UpdateState;

/** The condition that a command waits for in one service. */
public enum Goal {
    /** The command changed the service. All tasks must run for the monitoring period; a rollback is a failure. */
    CHANGED,
    /** As {@link #CHANGED}, but a rollback is expected. */
    ROLLED_BACK,
    /** All tasks must run. Only recently started tasks are monitored. */
    RUNNING,
    /** As {@link #RUNNING}, and an update that is in progress must complete. */
    CONVERGED,
    /** No update is in progress, and the last update was neither paused nor rolled back automatically. */
    UPDATED,
    /** The task of a one-off command is being started, or has ended. */
    TASK_STARTING,
    /** The task of a one-off command is running, or has ended. */
    TASK_STARTED,
    /** No condition. The service is tracked only because another service depends on it. */
    DEPENDENCY;

    /**
     * Returns the goal after a change. Scaling a service does not interrupt a rollback that is in progress.
     *
     * @param changed the service that the update call returned
     */
    public static Goal after(Service changed) {
        return changed.getUpdateStatus().getState() == UpdateState.ROLLBACK_STARTED ? ROLLED_BACK : CHANGED;
    }
}
