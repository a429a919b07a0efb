package org.skep.control.status;

import java.time.Duration;
import java.util.Optional;
import org.skep.protocol.Task;

/**
 * The progress of one service toward its {@link Goal}.
 *
 * @param serviceState the latest snapshot of the service's slots and tasks
 * @param reason why the goal is not reached
 * @param failedTask the task whose log may explain a failure
 * @param monitor the monitoring period: how long tasks must run to count as stable
 * @param monitorLeft the rest of the monitoring period while the state is {@link State#VERIFYING}
 * @param restarted whether a task ended during the monitoring period
 */
public record ServiceStatus(
        ServiceState serviceState,
        State state,
        String reason,
        Optional<Task> failedTask,
        Duration monitor,
        Duration monitorLeft,
        boolean restarted) {

    /** The states of a service during a deployment. No state is final. */
    public enum State {
        IN_PROGRESS,
        /** The service's tasks or its update are held back until a dependency is ready. */
        WAITING,
        /** All tasks run, but not yet for the monitoring period. */
        VERIFYING,
        SUCCEEDED,
        FAILED
    }

    public String name() {
        return serviceState.name();
    }
}
