package org.skep.api.runtime;

import java.time.Instant;

/**
 * The resource usage of a task. Values that the runtime cannot measure are 0.
 *
 * @param time when the sample was taken
 * @param cpuNanos the CPU time since the task started, in nanoseconds
 * @param memoryBytes the memory in use, without the page cache
 * @param memoryLimitBytes the task's memory limit, or the host's memory
 * @param receivedBytes the bytes received on all networks since the start
 * @param sentBytes the bytes sent on all networks since the start
 * @param readBytes the bytes read from disks since the start
 * @param writtenBytes the bytes written to disks since the start
 * @param processes the number of processes and threads
 */
public record TaskUsage(
        Instant time,
        long cpuNanos,
        long memoryBytes,
        long memoryLimitBytes,
        long receivedBytes,
        long sentBytes,
        long readBytes,
        long writtenBytes,
        long processes) {}
