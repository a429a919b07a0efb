package org.skep.agent.session;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.agent.state.TaskStateStore;
import org.skep.api.file.DirectoryTree;
import org.skep.api.runtime.DiskConsumer;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.value.ByteSize;

/** Lists the largest items on a disk, each with the action that frees its space. */
final class DiskReport {

    private static final int MAX_ITEMS = 5;
    private static final long MIN_BYTES = 1 << 20;
    private static final Duration MEASURE_TIMEOUT = Duration.ofSeconds(1);

    private record Item(String description, String remedy, Path directory, long bytes) {}

    private final List<Item> items = new ArrayList<>();

    /** Measures the state directory. */
    DiskReport(Path stateDir, List<DiskConsumer> runtimeConsumers) {
        List<Task> tasks = TaskStateStore.loadAll(stateDir).stream()
                .map(stored -> stored.getTask())
                .toList();
        Stream.concat(runtimeConsumers.stream(), localVolumes(stateDir.resolve("volumes")))
                .forEach(consumer -> items.add(describe(consumer, tasks)));
        addDirectory(stateDir.resolve("images"), "the swarm's stored images", "\"image prune --all\"");
        for (String name : List.of("log-archive", "restic-cache")) {
            Path directory = stateDir.resolve(name);
            addDirectory(directory, directory.toString(), "delete its files");
        }
    }

    private static Stream<DiskConsumer> localVolumes(Path root) {
        List<File> volumes = Stream.ofNullable(root.toFile().listFiles(File::isDirectory))
                .flatMap(Stream::of)
                .toList();
        return volumes.stream()
                .map(volume -> new DiskConsumer(
                        DiskConsumer.Kind.VOLUME,
                        volume.getName(),
                        root,
                        DirectoryTree.size(volume.toPath(), MEASURE_TIMEOUT.dividedBy(volumes.size()))));
    }

    private void addDirectory(Path directory, String description, String remedy) {
        items.add(new Item(description, remedy, directory, DirectoryTree.size(directory, MEASURE_TIMEOUT)));
    }

    private static Item describe(DiskConsumer consumer, List<Task> tasks) {
        String name = consumer.name();
        Optional<Task> task =
                tasks.stream().filter(known -> known.getId().equals(name)).findFirst();
        String taskName = task.map(TaskNames::of).orElse(name);
        String service = task.map(known -> known.getServiceAnnotations().getName())
                .filter(known -> !known.isEmpty())
                .orElse("SERVICE");
        String removeTask = "\"service scale " + service + "=0\" or \"service rm " + service + "\"";
        return switch (consumer.kind()) {
            case TASK_LOG -> item(consumer, "the log of task " + taskName, removeTask);
            case TASK_FILES -> item(consumer, "the files of task " + taskName, removeTask);
            case CONTAINER -> item(consumer, "container " + name, "\"docker rm --force " + name + "\" on the host");
            case VOLUME -> item(consumer, "volume " + name, "delete data in the volume");
            case IMAGES -> item(consumer, "the engine's images", "\"docker image prune --all\" on the host");
            case BUILD_CACHE -> item(consumer, "the build cache", "\"docker builder prune --all\" on the host");
        };
    }

    private static Item item(DiskConsumer consumer, String description, String remedy) {
        return new Item(description, remedy, consumer.directory(), consumer.bytes());
    }

    /** Returns how to free space on the disk of a directory. */
    String fix(Path directory) {
        String largest = items.stream()
                .filter(item ->
                        item.bytes() >= MIN_BYTES && disk(item.directory()).equals(disk(directory)))
                .sorted(Comparator.comparingLong(Item::bytes).reversed())
                .limit(MAX_ITEMS)
                .map(item -> item.description() + ", " + ByteSize.print(item.bytes() / MIN_BYTES * MIN_BYTES) + " ("
                        + item.remedy() + ")")
                .collect(Collectors.joining("; "));
        return (largest.isEmpty() ? "" : "Free the space of " + largest + ". ")
                + "Find other large files with \"du -x\", or enlarge the disk.";
    }

    /** Returns a value that is equal for the directories of one file system. */
    static Object disk(Path directory) {
        try {
            return Files.getAttribute(directory, "unix:dev");
        } catch (IOException e) {
            return directory;
        }
    }
}
