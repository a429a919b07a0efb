package org.skep.runtime.docker.image;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.skep.api.file.DurableFile;
import org.skep.api.file.IoReasons;
import org.skep.api.node.NodeConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the images that Skep added to the engine, because only these images may be removed automatically. Each image
 * has a file that lists the names that Skep gave it. The file's modification time is the image's last use.
 *
 * @param onAdded called after an image is recorded
 */
public record PulledImages(Path directory, Runnable onAdded) {

    private static final Logger LOG = LoggerFactory.getLogger(PulledImages.class);
    private static final Pattern ID = Pattern.compile("sha256:[0-9a-f]{64}");
    private static final String SERVICES_FILE = "services";
    private static final String BUILD_CACHE_FILE = "build-cache";
    private static final String CLEANUP_LABEL = "skep.image-cleanup";

    record Entry(String id, Set<String> names, Instant lastUsed) {}

    public PulledImages(Path directory) {
        this(directory, () -> {});
    }

    /** Returns empty if the node's labels disable the cleanup. */
    static Optional<PulledImages> of(NodeConfig config) {
        return "false".equals(config.labels().get(CLEANUP_LABEL))
                ? Optional.empty()
                : Optional.of(new PulledImages(config.stateDir().resolve("pulled-images")));
    }

    /** A failure is only logged, because it must not prevent a task from starting. */
    void add(String id, String name) {
        try {
            Files.createDirectories(directory);
            Path file = directory.resolve(id);
            if (Files.exists(file) && Files.readAllLines(file).contains(name)) {
                markUsed(id, Instant.now());
            } else {
                Files.writeString(file, name + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            }
            onAdded.run();
        } catch (IOException e) {
            LOG.warn("Cannot record the image {} for automatic removal: {}", name, IoReasons.of(e));
        }
    }

    /** Whether Skep gave the image this name. Returns false if the record cannot be read. */
    public boolean hasName(String id, String name) {
        try {
            return Files.readAllLines(directory.resolve(id)).contains(name);
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns the images, least recently used first. */
    List<Entry> list() throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        List<Entry> entries = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                String id = file.getFileName().toString();
                if (ID.matcher(id).matches()) {
                    entries.add(new Entry(
                            id,
                            Set.copyOf(Files.readAllLines(file)),
                            Files.getLastModifiedTime(file).toInstant()));
                }
            }
        }
        return entries.stream().sorted(Comparator.comparing(Entry::lastUsed)).toList();
    }

    void markUsed(String id, Instant time) throws IOException {
        Files.setLastModifiedTime(directory.resolve(id), FileTime.from(time));
    }

    void remove(String id) throws IOException {
        Files.deleteIfExists(directory.resolve(id));
    }

    /** Returns the IDs of the current and the previous image, by service ID. */
    Map<String, List<String>> readServices() throws IOException {
        Path file = directory.resolve(SERVICES_FILE);
        Map<String, List<String>> images = new HashMap<>();
        for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
            List<String> words = List.of(line.split(" "));
            images.put(words.get(0), words.subList(1, words.size()));
        }
        return images;
    }

    void writeServices(Map<String, List<String>> images) throws IOException {
        String lines = images.entrySet().stream()
                .map(service -> service.getKey() + " " + String.join(" ", service.getValue()) + "\n")
                .collect(Collectors.joining());
        DurableFile.write(directory.resolve(SERVICES_FILE), lines.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the IDs of the records that Skep's builds have added to BuildKit's cache, most recently used first. */
    Set<String> readBuildCache() throws IOException {
        Path file = directory.resolve(BUILD_CACHE_FILE);
        return new LinkedHashSet<>(Files.exists(file) ? Files.readAllLines(file) : List.of());
    }

    void writeBuildCache(List<String> ids) throws IOException {
        Files.createDirectories(directory);
        DurableFile.write(
                directory.resolve(BUILD_CACHE_FILE), String.join("\n", ids).getBytes(StandardCharsets.UTF_8));
    }
}
