package org.skep.runtime.docker.image;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.runtime.docker.client.EngineErrors;
import org.skep.runtime.docker.client.EngineGateway;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the build cache and the least recently used of the {@link PulledImages} when the disk of the images is nearly
 * full.
 *
 * @param usedPercent measures the file system of a directory
 */
public record ImageCleaner(
        EngineGateway engine,
        PulledImages pulled,
        ImageDirectory imageDirectory,
        InstantSource clock,
        ToIntFunction<String> usedPercent)
        implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(ImageCleaner.class);
    private static final int HIGH_PERCENT = 85;
    private static final int LOW_PERCENT = 80;
    private static final String SERVICE_LABEL = "com.docker.swarm.service.id";
    private static final String TASK_NAME_LABEL = "com.docker.swarm.task.name";

    /** The current and the previous image. */
    private static final int KEPT_PER_SERVICE = 2;

    /** A task has this long to create its container after the pull. */
    private static final Duration MIN_AGE = Duration.ofMinutes(2);

    public ImageCleaner(EngineGateway engine, PulledImages pulled, ImageDirectory imageDirectory) {
        this(engine, pulled, imageDirectory, InstantSource.system(), ImageCleaner::measure);
    }

    /** Like {@code df}, leaves out the blocks that are reserved for root. Returns 0 for an inaccessible directory. */
    private static int measure(String path) {
        File directory = new File(path);
        long used = directory.getTotalSpace() - directory.getFreeSpace();
        long size = used + directory.getUsableSpace();
        return size <= 0 ? 0 : (int) (100.0 * used / size);
    }

    @Override
    public void run() {
        try {
            clean();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (SkepException e) {
            // The node reports an unavailable engine elsewhere.
            LOG.debug("Cannot check for unused images: {}", e.line());
        } catch (IOException | RuntimeException e) {
            LOG.warn("Cannot check for unused images: {}", EngineErrors.toLine(e));
        }
    }

    void clean() throws IOException, InterruptedException {
        List<PulledImages.Entry> entries = pulled.list();
        if (entries.isEmpty()) {
            return;
        }
        List<JsonNode> containers = new ArrayList<>();
        get("/containers/json?all=1").forEach(containers::add);
        Map<String, List<String>> recorded = pulled.readServices();
        Map<String, List<String>> serviceImages = serviceImages(containers, recorded);
        Set<String> kept = new HashSet<>();
        containers.forEach(container -> kept.add(container.path("ImageID").asText()));
        serviceImages.values().forEach(kept::addAll);

        String root = imageDirectory.find(get("/info"));
        boolean full = usedPercent.applyAsInt(root) >= HIGH_PERCENT;
        if (full && !pulled.readBuildCache().isEmpty()) {
            // The cache comes first, because it keeps the layers of removed images.
            BuildCache.clear(engine, pulled);
            full = usedPercent.applyAsInt(root) > LOW_PERCENT;
        }
        Instant now = clock.instant();
        for (PulledImages.Entry entry : entries) {
            if (kept.contains(entry.id())) {
                pulled.markUsed(entry.id(), now);
            } else {
                cleanUnused(entry, full && entry.lastUsed().isBefore(now.minus(MIN_AGE)));
                full = full && usedPercent.applyAsInt(root) > LOW_PERCENT;
            }
        }
        // This write comes last, because it can fail on a full disk.
        if (!serviceImages.equals(recorded)) {
            pulled.writeServices(serviceImages);
        }
    }

    /** Returns the newest images of each service that has a container, running or not. */
    private static Map<String, List<String>> serviceImages(
            List<JsonNode> containers, Map<String, List<String>> recorded) {
        Map<String, List<String>> images = new HashMap<>();
        containers.stream()
                .filter(container -> container.path("Labels").has(SERVICE_LABEL) && !isPreStartStep(container))
                .sorted(Comparator.comparingLong(
                        container -> -container.path("Created").asLong()))
                .forEach(container -> images.computeIfAbsent(
                                container.path("Labels").path(SERVICE_LABEL).asText(), service -> new ArrayList<>())
                        .add(container.path("ImageID").asText()));
        images.replaceAll((service, current) -> {
            List<String> earlier = recorded.getOrDefault(service, List.of());
            return Stream.concat(current.stream(), earlier.stream())
                    .distinct()
                    .limit(KEPT_PER_SERVICE)
                    .toList();
        });
        return images;
    }

    /** A step can have its own image, which must not displace the service's previous image. */
    private static boolean isPreStartStep(JsonNode container) {
        return container.path("Labels").path(TASK_NAME_LABEL).asText().contains(".pre-start-");
    }

    /**
     * Removes the image if {@code needsSpace} is set. Always deletes the record of an image that is gone, because a user
     * may add the same image later.
     */
    private void cleanUnused(PulledImages.Entry entry, boolean needsSpace) throws IOException, InterruptedException {
        try {
            List<String> tags = new ArrayList<>();
            get("/images/" + entry.id() + "/json").path("RepoTags").forEach(tag -> tags.add(tag.asText()));
            if (!needsSpace) {
                return;
            }
            // The containerd image store lists digest references as tags.
            if (tags.stream()
                    .anyMatch(tag -> !tag.contains("@") && !entry.names().contains(tag))) {
                return; // A user has tagged the image.
            }
            // Without force, the engine refuses to remove an image by its ID if the image has several names.
            for (String name : tags.size() > 1 ? tags : List.of(entry.id())) {
                engine.call(client -> client.removeImageCmd(name).exec());
            }
            LOG.info("Removed the unused image {}, because the disk is nearly full", String.join(" ", entry.names()));
        } catch (NotFoundException e) {
            LOG.debug("Image {} is already removed", entry.id());
        } catch (ConflictException e) {
            LOG.debug("Image {} is in use: {}", entry.id(), EngineErrors.toLine(e));
            return;
        } catch (DockerException e) {
            LOG.warn("Cannot clean up the image {}: {}", entry.id(), EngineErrors.toLine(e));
            return;
        }
        pulled.remove(entry.id());
    }

    private JsonNode get(String path) throws InterruptedException {
        return engine.call(client -> engine.raw().get(path, Map.of()));
    }
}
