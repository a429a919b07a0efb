package org.skep.docker.api.engine;

import java.util.List;
import java.util.Map;
import org.skep.docker.json.Tree;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.Times;
import org.skep.protocol.reach.Usage;

/** Builds the container stats response for a task from the usage that its node reports. */
final class TaskStatsJson {

    private TaskStatsJson() {}

    /**
     * Builds the response from two samples.
     *
     * @param previous the previous sample, from which clients compute rates; the default instance if there is no
     *     previous sample
     */
    static Map<String, Object> of(Task task, Usage previous, Usage current) {
        return new Tree()
                .put("id", TaskContainerLookup.containerId(task))
                .put("name", "/" + TaskNames.full(task))
                .put("read", Tree.time(current.getTime()))
                .put("preread", Tree.time(previous.getTime()))
                .put("pids_stats", Map.of("current", current.getProcesses()))
                .put("cpu_stats", cpu(current))
                .put("precpu_stats", cpu(previous))
                .put("memory_stats", memory(current))
                .put(
                        "blkio_stats",
                        Map.of(
                                "io_service_bytes_recursive",
                                List.of(
                                        disk("read", current.getReadBytes()),
                                        disk("write", current.getWrittenBytes()))))
                // The sum over all of the task's networks.
                .put("networks", Map.of("eth0", network(current)))
                .build();
    }

    /**
     * Clients compute the CPU percentage by dividing by {@code system_cpu_usage}. The response reports one online CPU,
     * so that wall-clock time can serve as the system CPU time.
     */
    private static Map<String, Object> cpu(Usage usage) {
        return new Tree()
                .put("cpu_usage", Map.of("total_usage", usage.getCpuNanos()))
                .put("system_cpu_usage", Times.instant(usage.getTime()).toEpochMilli() * 1_000_000)
                .put("online_cpus", 1)
                .build();
    }

    private static Map<String, Object> memory(Usage usage) {
        return new Tree()
                .put("usage", usage.getMemoryBytes())
                .put("limit", usage.getMemoryLimitBytes())
                .put("stats", Map.of())
                .build();
    }

    private static Map<String, Object> disk(String operation, long bytes) {
        return new Tree()
                .put("major", 0)
                .put("minor", 0)
                .put("op", operation)
                .put("value", bytes)
                .build();
    }

    private static Map<String, Object> network(Usage usage) {
        return new Tree()
                .put("rx_bytes", usage.getReceivedBytes())
                .put("tx_bytes", usage.getSentBytes())
                .build();
    }
}
