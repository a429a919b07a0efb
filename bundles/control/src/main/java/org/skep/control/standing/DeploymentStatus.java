package org.skep.control.standing;

import java.util.List;

/**
 * The status of all services that a command waits for.
 *
 * @param services the services that the command waits for, without dependencies that are only followed
 * @param causes after a failure or timeout, the services that are responsible; a dependency can be among them
 * @param waiting after a failure or timeout, the services that only wait for one of the causes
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

    /** Whether the only fault is that programs, which did start, exited with an error. */
    public boolean onlyProgramsFailed() {
        return waiting.isEmpty()
                && causes.stream().allMatch(cause -> cause.failedTask()
                        .filter(task -> TaskStatuses.exitCode(task).isPresent())
                        .isPresent());
    }
}
