package org.skep.runtime.docker.image;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.api.exception.DockerException;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import org.skep.api.SkepException;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.runtime.SwarmImageName;
import org.skep.api.util.Threads;
import org.skep.runtime.docker.client.EngineConnection;
import org.skep.runtime.docker.client.EngineErrors;
import org.skep.runtime.docker.client.EngineGateway;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Pulls images from registries. */
public final class ImagePuller {

    private static final Logger LOG = LoggerFactory.getLogger(ImagePuller.class);

    private static final ObjectMapper JSON = new ObjectMapper();

    /**
     * The timeout for the first progress message of a refresh. It is short, because the local image can be used
     * instead.
     */
    private static final Duration REFRESH_START_TIMEOUT = Duration.ofSeconds(10);

    /**
     * How long refreshes of an image are skipped after a timeout. Otherwise every task would wait for the same
     * unresponsive registry.
     */
    private static final Duration REFRESH_BACKOFF = Duration.ofMinutes(1);

    /** The part of a name that the engine omits for images from the default registry. */
    private static final String DEFAULT_REGISTRY_PREFIX = "^((index\\.)?docker\\.io/)?(library/)?";

    private final EngineGateway engine;
    private final Duration idleTimeout;
    private final SwarmImageTransfer swarmImages;
    private final Optional<PulledImages> pulled;
    /** The time of the last refresh timeout, by image. */
    private final Map<String, Instant> lastTimeouts = new ConcurrentHashMap<>();

    /** @param idleTimeout how long a pull may make no progress before it fails */
    public ImagePuller(EngineGateway engine, Duration idleTimeout) {
        this(engine, idleTimeout, new SwarmImageTransfer(engine, Optional::empty), Optional.empty());
    }

    /** @param pulled records the new images; empty if they must never be removed automatically */
    public ImagePuller(
            EngineGateway engine, Duration idleTimeout, SwarmImageTransfer swarmImages, Optional<PulledImages> pulled) {
        this.engine = engine;
        this.idleTimeout = idleTimeout;
        this.swarmImages = swarmImages;
        this.pulled = pulled;
    }

    public void pullIfMissing(String image, String registryAuth) throws InterruptedException {
        if (findId(SwarmImageTransfer.localName(image)).isEmpty()) {
            pull(image, registryAuth);
        }
    }

    /** Pulls a tag again if the local image came from a registry. If the pull fails, the local image is used. */
    public void refresh(String image, String registryAuth) throws InterruptedException {
        if (isImmutable(image) || !isFromRegistry(image)) {
            return;
        }
        lastTimeouts.values().removeIf(Instant.now().minus(REFRESH_BACKOFF)::isAfter);
        if (lastTimeouts.containsKey(image)) {
            LOG.warn("Using the local image {}, because its registry timed out recently", image);
            return;
        }
        try {
            pull(
                    image,
                    registryAuth,
                    idleTimeout.compareTo(REFRESH_START_TIMEOUT) < 0 ? idleTimeout : REFRESH_START_TIMEOUT);
        } catch (SkepException e) {
            if (e.code().equals(RuntimeDriver.UNAVAILABLE)) {
                throw e;
            }
            if (e.getCause() instanceof TimeoutException) {
                lastTimeouts.put(image, Instant.now());
            }
            LOG.warn("Using the local image {}: {}", image, e.getMessage());
        }
    }

    /** Whether the reference is a digest or an image ID. */
    private static boolean isImmutable(String image) {
        return image.contains("@") || image.matches("(sha256:)?[0-9a-f]{64}");
    }

    /**
     * Returns false for images that were built, loaded or tagged locally. The containerd image store gives local images
     * a digest too, which equals the image ID. In that case, Skep's record or the image's {@code Identity} field shows
     * whether the image was pulled.
     */
    private boolean isFromRegistry(String image) throws InterruptedException {
        if (SwarmImageName.hasHost(image)) {
            return findId(image).isPresent();
        }
        try {
            JsonNode found = engine.call(client -> engine.raw().inspect("images", image));
            List<String> digests = new ArrayList<>();
            found.path("RepoDigests").forEach(digest -> digests.add(digest.asText()));
            String id = found.path("Id").asText();
            String prefix = repository(image) + "@";
            return digests.contains(prefix + id)
                    ? isRecorded(id, image) || wasPulled(id, repository(image))
                    : digests.stream().anyMatch(digest -> digest.startsWith(prefix));
        } catch (DockerException e) {
            return false;
        }
    }

    private boolean isRecorded(String id, String image) {
        return pulled.filter(records -> records.hasName(id, recordedName(image)))
                .isPresent();
    }

    private static String recordedName(String image) {
        return RegistryClient.withDefaultTag(image).replaceFirst(DEFAULT_REGISTRY_PREFIX, "");
    }

    /** @throws DockerException if the engine is older than API 1.53, which added the identity of images */
    private boolean wasPulled(String id, String repository) throws InterruptedException {
        JsonNode image = engine.call(client -> engine.raw().get("/v1.53/images/" + id + "/json", Map.of()));
        for (JsonNode source : image.at("/Identity/Pull")) {
            if (repository(source.path("Repository").asText()).equals(repository)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the repository name in the engine's short form. */
    private static String repository(String image) {
        return image.replaceFirst(":[^:/]*$", "").replaceFirst(DEFAULT_REGISTRY_PREFIX, "");
    }

    /** @param registryAuth the registry credentials; empty to use the Docker credentials of the host */
    public void pull(String image, String registryAuth) throws InterruptedException {
        pull(image, registryAuth, idleTimeout);
    }

    private void pull(String image, String registryAuth, Duration startTimeout) throws InterruptedException {
        engine.probe();
        Optional<String> previousId =
                pulled.isPresent() ? findId(SwarmImageTransfer.localName(image)) : Optional.empty();
        if (SwarmImageName.hasHost(image)) {
            String localName = swarmImages.pull(image, (source, auth) -> download(image, source, auth, startTimeout));
            recordPull(localName, Optional.empty());
            if (!image.contains("@")) {
                // The pull has also set the tag.
                recordPull(SwarmImageTransfer.localName(image), previousId);
            }
            return;
        }
        download(image, image, registryAuth, startTimeout);
        recordPull(image, previousId);
    }

    /** Records the image unless the pull changed nothing, in which case a user may have pulled the image. */
    private void recordPull(String image, Optional<String> previousId) throws InterruptedException {
        if (pulled.isEmpty()) {
            return;
        }
        Optional<String> id = findId(image);
        if (id.isPresent() && !id.equals(previousId)) {
            String name = recordedName(image);
            // A user's tag remains the user's when a pull moves the tag. The image is then recorded only by its ID,
            // and is kept while it has the tag.
            boolean isUserTag = previousId.isPresent() && !pulled.get().hasName(previousId.get(), name);
            pulled.get().add(id.get(), isUserTag ? id.get() : name);
        }
    }

    /** Returns empty if the engine rejects the name, because the pull reports a better error. */
    private Optional<String> findId(String image) throws InterruptedException {
        try {
            return Optional.of(engine.call(client -> engine.raw().inspect("images", image))
                    .path("Id")
                    .asText());
        } catch (DockerException e) {
            return Optional.empty();
        }
    }

    /** @param source the reference that the engine pulls; messages use {@code image} */
    private void download(String image, String source, String registryAuth, Duration startTimeout)
            throws InterruptedException {
        LOG.info("Pulling {}", image);
        // Without a tag, the engine would pull all tags. The library's command refuses valid names, and changes logins.
        String path = "/images/create?fromImage="
                + URLEncoder.encode(RegistryClient.withDefaultTag(source), StandardCharsets.UTF_8);
        Map<String, String> headers = HostDockerConfig.authHeaders(source, registryAuth);
        PullProgress progress = new PullProgress(startTimeout, idleTimeout);
        Thread reader = Threads.start("pull", () -> read(path, headers, progress));
        try {
            await(progress, image);
        } finally {
            // This closes the connection, which cancels the pull.
            reader.interrupt();
        }
        LOG.info("Pulled {}", image);
    }

    private void read(String path, Map<String, String> headers, PullProgress progress) {
        try (EngineConnection connection = engine.open("POST", path, headers, "");
                MappingIterator<JsonNode> messages =
                        JSON.readerFor(JsonNode.class).readValues(connection.responseBody())) {
            while (messages.hasNextValue()) {
                progress.onNext(messages.nextValue());
            }
            progress.onComplete();
        } catch (IOException | RuntimeException e) {
            progress.onError(e);
        }
    }

    private void await(PullProgress progress, String image) throws InterruptedException {
        try {
            progress.await(image);
        } catch (SkepException e) {
            // The cause may be an unavailable engine instead of the registry, so check the engine.
            engine.probe();
            for (Throwable cause = e.getCause(); cause != null; cause = cause.getCause()) {
                if (cause instanceof IOException broken) {
                    throw engine.unavailable(EngineErrors.toLine(broken), broken);
                }
            }
            throw e;
        }
    }
}
