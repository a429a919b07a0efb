package org.skep.control.status;

import java.util.List;

/**
 * The status of all services that a command waits for.
 *
 * @param services the services that the command waits for, without those that are tracked only as dependencies
 * @param causes after a failure or timeout, the services that are responsible, which may include a dependency
 * @param waiting after a failure or timeout, the services that are blocked only by one of the causes
 */
public record DeploymentStatus(
        Result result, List<ServiceStatus> services, List<ServiceStatus> causes, List<ServiceStatus> waiting) {

    public DeploymentStatus {
        services = List.copyOf(services);
        causes = List.copyOf(causes);
        waiting = List.copyOf(waiting);
    }

    /** Whether the command has to keep waiting. */
    public enum Result {
        IN_PROGRESS,
        SUCCEEDED,
        FAILED,
        TIMED_OUT
    }

    public boolean succeeded() {
        return result == Result.SUCCEEDED;
    }

    /** Whether every cause is a task that started and then exited with an error, and no other service is blocked. */
    public boolean onlyProgramsFailed() {
        return waiting.isEmpty()
                && causes.stream()
                        .allMatch(cause -> cause.failedTask()
                                .filter(task -> TaskStatuses.exitCode(task).isPresent())
                                .isPresent());
    }
}
