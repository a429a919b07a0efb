package org.skep.runtime.docker.container;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.NotFoundException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.Optional;
import org.skep.api.runtime.TaskUsage;
import org.skep.runtime.docker.client.EngineGateway;

/** Parses the engine's statistics for a container. */
public record ContainerStats(JsonNode stats) {

    /** Requests one sample. Newer engines respond immediately. Older engines take two samples, one second apart. */
    public static Optional<TaskUsage> of(EngineGateway engine, String containerId) {
        try {
            ContainerStats usage = new ContainerStats(engine.call(client ->
                    engine.raw().get("/containers/" + containerId + "/stats?stream=false&one-shot=true", Map.of())));
            return usage.isRunning() ? Optional.of(usage.toTaskUsage()) : Optional.empty();
        } catch (NotFoundException | ConflictException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            // The request was cancelled.
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    /** Engines report zeros for a stopped container. */
    private boolean isRunning() {
        return stats.at("/cpu_stats/cpu_usage/total_usage").asLong() > 0;
    }

    private TaskUsage toTaskUsage() {
        return new TaskUsage(
                time(),
                stats.at("/cpu_stats/cpu_usage/total_usage").asLong(),
                memory(),
                stats.at("/memory_stats/limit").asLong(),
                network("rx_bytes"),
                network("tx_bytes"),
                sumDiskBytes("read"),
                sumDiskBytes("write"),
                stats.at("/pids_stats/current").asLong());
    }

    private Instant time() {
        try {
            return Instant.parse(stats.path("read").asText());
        } catch (DateTimeParseException e) {
            return Instant.now();
        }
    }

    /**
     * Returns the memory usage without the inactive page cache, whose counter has different names in cgroup v1 and v2.
     */
    private long memory() {
        JsonNode memory = stats.path("memory_stats");
        long usage = memory.path("usage").asLong();
        JsonNode details = memory.path("stats");
        long inactiveFile = details.path("total_inactive_file")
                .asLong(details.path("inactive_file").asLong());
        return inactiveFile < usage ? usage - inactiveFile : usage;
    }

    private long network(String counter) {
        long sum = 0;
        for (JsonNode network : stats.path("networks")) {
            sum += network.path(counter).asLong();
        }
        return sum;
    }

    private long sumDiskBytes(String operation) {
        long sum = 0;
        for (JsonNode entry : stats.at("/blkio_stats/io_service_bytes_recursive")) {
            if (entry.path("op").asText().equalsIgnoreCase(operation)) {
                sum += entry.path("value").asLong();
            }
        }
        return sum;
    }
}
