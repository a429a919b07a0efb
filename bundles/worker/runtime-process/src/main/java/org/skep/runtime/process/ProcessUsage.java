package org.skep.runtime.process;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import org.skep.api.runtime.TaskUsage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sums the resource usage of all processes in a task's session (see {@code setsid}) from {@code /proc}. The CPU time of
 * an exited process counts while its parent is alive. There are no network statistics, because tasks share the host's
 * network.
 */
final class ProcessUsage {

    private static final Logger LOG = LoggerFactory.getLogger(ProcessUsage.class);

    /** The length of a clock tick. The kernel's USER_HZ is 100 on all current Linux architectures. */
    private static final long NANOS_PER_TICK = 10_000_000;

    /** The CPU fields are utime, stime, cutime and cstime. */
    private static final int FIRST_CPU_FIELD = 11;

    private static final int LAST_CPU_FIELD = 14;

    private final String sessionId;
    private long cpuNanos;
    private long memoryBytes;
    private long readBytes;
    private long writtenBytes;
    private long threads;

    private ProcessUsage(long sessionId) {
        this.sessionId = Long.toString(sessionId);
    }

    /**
     * @param cgroupUsage the more accurate CPU time and memory from the task's cgroup, if it has one
     * @param memoryLimit 0 for no limit
     */
    static TaskUsage of(SessionIndex sessions, long sessionId, Optional<Cgroups.Usage> cgroupUsage, long memoryLimit) {
        ProcessUsage usage = new ProcessUsage(sessionId);
        sessions.processesOf(usage.sessionId).forEach(usage::add);
        return new TaskUsage(
                Instant.now(),
                cgroupUsage.map(Cgroups.Usage::cpuNanos).orElse(usage.cpuNanos),
                cgroupUsage.map(Cgroups.Usage::memoryBytes).orElse(usage.memoryBytes),
                memoryLimit > 0 ? memoryLimit : HostInfo.memoryBytes(),
                0,
                0,
                usage.readBytes,
                usage.writtenBytes,
                usage.threads);
    }

    private void add(Path process) {
        try {
            String[] fields = HostInfo.stat(process);
            if (!fields[SessionIndex.SESSION_FIELD].equals(sessionId)) {
                return;
            }
            cpuNanos += NANOS_PER_TICK
                    * Arrays.stream(fields, FIRST_CPU_FIELD, LAST_CPU_FIELD + 1)
                            .mapToLong(Long::parseLong)
                            .sum();
            String status = HostInfo.read(process.resolve("status"));
            memoryBytes += HostInfo.number(status, "VmRSS:", 0) << 10;
            threads += HostInfo.number(status, "Threads:", 0);
            String io = HostInfo.read(process.resolve("io"));
            readBytes += HostInfo.number(io, "read_bytes:", 0);
            writtenBytes += HostInfo.number(io, "write_bytes:", 0);
        } catch (IOException e) {
            LOG.trace("{} has exited or is not readable", process, e);
        }
    }
}
