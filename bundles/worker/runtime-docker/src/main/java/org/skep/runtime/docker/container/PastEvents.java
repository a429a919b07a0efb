package org.skep.runtime.docker.container;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.Event;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.skep.runtime.docker.client.EngineErrors;
import org.skep.runtime.docker.client.EngineGateway;

/** Reads the events that the engine keeps in memory, to explain an exit that happened while skepd was stopped. */
record PastEvents(EngineGateway engine) {
    private static final int KEPT_EVENTS = 256;
    private static final long TIMEOUT_SECONDS = 5;
    private static final int UNOBSERVED_EXIT = 255;
    private static final Duration SHUTDOWN_MARGIN = Duration.ofSeconds(5);

    /** Returns the container's remaining events, or empty if the engine may have lost them in a restart. */
    Optional<List<Event>> of(ContainerSnapshot container) {
        List<Event> events = new CopyOnWriteArrayList<>();
        ResultCallback.Adapter<Event> reader = new ResultCallback.Adapter<>() {
            @Override
            public void onNext(Event event) {
                events.add(event);
            }
        };
        boolean complete;
        try {
            complete = engine.call(DockerClient::eventsCmd)
                    .withSince(format(container.startedAt()))
                    .withUntil(format(Instant.now()))
                    .exec(reader)
                    .awaitCompletion(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw engine.unavailable("the request for its events was interrupted", e);
        } catch (RuntimeException e) {
            throw engine.unavailable(EngineErrors.toLine(e), e);
        }
        if (!complete) {
            throw engine.unavailable("the request for its events timed out", null);
        }
        List<Event> own = events.stream()
                .filter(event -> event.getActor() != null
                        && container.id().equals(event.getActor().getId()))
                .toList();
        return own.isEmpty() && (events.size() < KEPT_EVENTS || !hasRunSince(container.endedAt()))
                ? Optional.empty()
                : Optional.of(own);
    }

    /**
     * Whether the engine was not shutting down when the container ended. An engine that shuts down stops all containers
     * together, so none of them runs longer than its grace period after the first has ended.
     */
    boolean engineRanAfter(ContainerSnapshot ended) {
        for (JsonNode listed : get("/containers/json?all=1")) {
            ContainerSnapshot other =
                    new ContainerSnapshot(get("/containers/" + listed.path("Id").asText() + "/json"));
            Optional<Duration> gracePeriod = other.stopTimeout();
            Instant lastSeen = other.hasEnded() ? other.endedAt() : Instant.now();
            // The engine records a later end for a container that has crashed with the engine or the host.
            if (gracePeriod.isPresent()
                    && !other.neverRan()
                    && other.exitCode() != UNOBSERVED_EXIT
                    && other.startedAt().isBefore(ended.endedAt())
                    && lastSeen.isAfter(ended.endedAt().plus(gracePeriod.get()).plus(SHUTDOWN_MARGIN))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether a client may have sent a signal, such as with {@code docker stop}. The engine saves this fact in the
     * container's directory, and does not report it in its API.
     */
    boolean mayHaveBeenSignaled(ContainerSnapshot ended) {
        Path state = Path.of(ended.inspected().path("HostnamePath").asText()).resolveSibling("config.v2.json");
        try {
            return new ObjectMapper()
                    .readTree(state.toFile())
                    .path("HasBeenManuallyStopped")
                    .asBoolean(true);
        } catch (IOException e) {
            return true;
        }
    }

    private JsonNode get(String path) {
        try {
            return engine.callUninterruptibly(client -> engine.raw().get(path, Map.of()));
        } catch (DockerException e) {
            return MissingNode.getInstance();
        }
    }

    /** The engine creates its default bridge network at each start, unless that network is turned off. */
    private boolean hasRunSince(Instant time) {
        try {
            String created = get("/networks/bridge").path("Created").asText();
            return OffsetDateTime.parse(created).toInstant().isBefore(time);
        } catch (DateTimeParseException e) {
            return false;
        }
    }

    private static String format(Instant time) {
        return String.format(Locale.ROOT, "%d.%09d", Math.max(1, time.getEpochSecond()), time.getNano());
    }
}
