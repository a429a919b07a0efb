package org.skep.api.runtime;

import java.util.List;

/**
 * The status of a task in its runtime.
 *
 * @param runtimeId the container ID, or the runtime's equivalent; empty before {@code prepare}
 * @param pid the process ID on this host; 0 if there is none
 * @param ports the ports that are actually published
 */
public record TaskRuntimeStatus(String runtimeId, long pid, List<PublishedPort> ports) {
    public TaskRuntimeStatus {
        ports = List.copyOf(ports);
    }
}
