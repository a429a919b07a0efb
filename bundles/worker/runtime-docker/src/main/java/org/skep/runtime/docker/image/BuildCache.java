package org.skep.runtime.docker.image;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.api.SkepException;
import org.skep.runtime.docker.client.EngineErrors;
import org.skep.runtime.docker.client.EngineGateway;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the size of BuildKit's cache, and of the untagged images that builds leave behind. Those images are the cache
 * of the classic builder.
 */
record BuildCache(EngineGateway engine, Optional<PulledImages> pulled, long maxBytes) {

    private static final Logger LOG = LoggerFactory.getLogger(BuildCache.class);
    private static final String LIMIT_LABEL = "skep.build-cache";
    private static final Pattern SIZE = Pattern.compile("(\\d{1,6})([kmgt])i?b?");

    /** The name of a build's result in {@link PulledImages}. No tag can have this name. */
    private static final String BUILT = "(built)";

    /** @param labels the node's labels */
    static long limit(Map<String, String> labels) {
        String value = labels.getOrDefault(LIMIT_LABEL, "10g");
        Matcher size = SIZE.matcher(value.toLowerCase(Locale.ROOT));
        if (!size.matches()) {
            throw SkepException.user(
                    "INVALID_ARGUMENT",
                    "cannot build: the label " + LIMIT_LABEL + "=" + value + " of this node is not a size",
                    "use a number with k, m, g or t, such as 20g");
        }
        return Long.parseLong(size.group(1)) << 10 * ("kmgt".indexOf(size.group(2)) + 1);
    }

    /**
     * Records the images of a build, and removes the least recently used data that exceeds the limit. A failure is only
     * logged, because it must not hide the result of the build.
     */
    void trim(Instant start, List<String> builtImages, boolean usedBuildKit) throws InterruptedException {
        try {
            if (pulled.isPresent()) {
                if (usedBuildKit) {
                    new BuildKitCache(engine, pulled.get()).trim(start, maxBytes);
                }
                for (String name : builtImages) {
                    inspect(name)
                            .ifPresent(
                                    image -> pulled.get().add(image.path("Id").asText(), BUILT));
                }
                trimImages(pulled.get());
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("Cannot limit the build cache: {}", EngineErrors.toLine(e));
        }
    }

    /** Removes the cache of Skep's builds. A failure must not stop the removal of images. */
    static void clear(EngineGateway engine, PulledImages pulled) throws InterruptedException {
        try {
            long bytes = new BuildKitCache(engine, pulled).clear();
            if (bytes > 0) {
                LOG.info("Removed {} MiB of build cache, because the disk is nearly full", bytes >> 20);
            }
        } catch (IOException | DockerException e) {
            LOG.warn("Cannot remove the build cache: {}", EngineErrors.toLine(e));
        }
    }

    private void trimImages(PulledImages records) throws IOException, InterruptedException {
        List<PulledImages.Entry> newestFirst = new ArrayList<>(records.list());
        Collections.reverse(newestFirst);
        long bytes = 0;
        for (PulledImages.Entry entry : newestFirst) {
            Optional<JsonNode> image = entry.names().equals(Set.of(BUILT)) ? inspect(entry.id()) : Optional.empty();
            if (image.isEmpty() || !image.get().path("RepoTags").isEmpty()) {
                continue;
            }
            bytes += image.get().path("Size").asLong();
            if (bytes > maxBytes) {
                try {
                    engine.call(client -> client.removeImageCmd(entry.id()).exec());
                    records.remove(entry.id());
                } catch (ConflictException | NotFoundException e) {
                    LOG.debug("Cannot remove the build stage {}: {}", entry.id(), EngineErrors.toLine(e));
                }
            }
        }
    }

    private Optional<JsonNode> inspect(String image) throws InterruptedException {
        return EngineImages.inspect(engine, image);
    }
}
