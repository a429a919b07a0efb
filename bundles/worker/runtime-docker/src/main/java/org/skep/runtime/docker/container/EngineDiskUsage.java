package org.skep.runtime.docker.container;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.skep.api.runtime.DiskConsumer;
import org.skep.api.runtime.DiskConsumer.Kind;

/**
 * Finds what uses the disks of a local engine.
 *
 * @param root the engine's directory for containers and volumes
 * @param imageDirectory the engine's directory for images
 */
public record EngineDiskUsage(Path root, Path imageDirectory) {

    /**
     * Measures the log files, which the engine does not report.
     *
     * @param containers the response to {@code /containers/json}
     */
    public List<DiskConsumer> logs(JsonNode containers) {
        List<DiskConsumer> consumers = new ArrayList<>();
        for (JsonNode container : containers) {
            File directory = root.resolve("containers")
                    .resolve(container.path("Id").asText())
                    .toFile();
            long bytes = Stream.of(directory, new File(directory, "local-logs"))
                    .flatMap(parent -> Stream.ofNullable(parent.listFiles((ignored, name) -> name.contains(".log"))))
                    .flatMap(Stream::of)
                    .mapToLong(File::length)
                    .sum();
            consumers.add(ofContainer(container, Kind.TASK_LOG, root, bytes));
        }
        return consumers;
    }

    /** @param usage the response to {@code /system/df} */
    public List<DiskConsumer> data(JsonNode usage) {
        List<DiskConsumer> consumers = new ArrayList<>();
        for (JsonNode container : usage.path("Containers")) {
            consumers.add(ofContainer(
                    container,
                    Kind.TASK_FILES,
                    imageDirectory,
                    container.path("SizeRw").asLong()));
        }
        for (JsonNode volume : usage.path("Volumes")) {
            consumers.add(new DiskConsumer(
                    Kind.VOLUME,
                    volume.path("Name").asText(),
                    root,
                    volume.at("/UsageData/Size").asLong()));
        }
        long cacheBytes = 0;
        for (JsonNode entry : usage.path("BuildCache")) {
            cacheBytes +=
                    entry.path("Shared").asBoolean() ? 0 : entry.path("Size").asLong();
        }
        consumers.add(new DiskConsumer(Kind.BUILD_CACHE, "", imageDirectory, cacheBytes));
        consumers.add(new DiskConsumer(
                Kind.IMAGES, "", imageDirectory, usage.path("LayersSize").asLong()));
        return consumers;
    }

    private static DiskConsumer ofContainer(JsonNode container, Kind taskKind, Path directory, long bytes) {
        String taskId = container.path("Labels").path(OwnerLabels.TASK).asText();
        return taskId.isEmpty()
                ? new DiskConsumer(
                        Kind.CONTAINER, container.at("/Names/0").asText().replaceFirst("^/", ""), directory, bytes)
                : new DiskConsumer(taskKind, taskId, directory, bytes);
    }
}
