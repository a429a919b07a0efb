package org.skep.runtime.docker.image;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.skep.runtime.docker.client.EngineErrors;

/**
 * Monitors the progress of a pull. Repeated messages do not count as progress, because some engines keep repeating the
 * last message during a stall.
 */
final class PullProgress {

    /**
     * Some engines send nothing while they extract a layer. This timeout is enough to extract 18 GB to a slow memory
     * card that writes 10 MB/s.
     */
    private static final Duration EXTRACT_TIMEOUT = Duration.ofMinutes(30);

    private static final Set<String> DOWNLOADED_STATUSES = Set.of("Download complete", "Extracting", "Pull complete");
    private static final Set<String> DOWNLOADING_STATUSES =
            Set.of("Pulling fs layer", "Waiting", "Downloading", "Verifying Checksum");

    private record LayerProgress(String status, long bytesDone) {}

    /**
     * Progress, a failure or the end of the pull. {@code error} is an error that the engine reported, and {@code cause}
     * is a failure of the request itself. Both may be null.
     */
    private record PullEvent(boolean last, String error, Throwable cause) {}

    private final Duration startTimeout;
    private final Duration idleTimeout;
    private final Map<String, LayerProgress> layers = new ConcurrentHashMap<>();
    private final BlockingQueue<PullEvent> events = new LinkedBlockingQueue<>();

    /**
     * @param startTimeout how long to wait for the first message
     * @param idleTimeout how long a download may make no progress
     */
    PullProgress(Duration startTimeout, Duration idleTimeout) {
        this.startTimeout = startTimeout;
        this.idleTimeout = idleTimeout;
    }

    void await(String image) throws InterruptedException {
        while (true) {
            Duration timeout = timeout();
            PullEvent event = events.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
            if (event == null) {
                throw EngineErrors.pullFailure(
                        image, "no progress for " + timeout.toSeconds() + " s", new TimeoutException());
            }
            if (event.error() != null) {
                throw EngineErrors.pullFailure(image, EngineErrors.toLine(event.error()), null);
            }
            if (event.cause() != null) {
                throw EngineErrors.pullFailure(image, EngineErrors.toLine(event.cause()), event.cause());
            }
            if (event.last()) {
                return;
            }
        }
    }

    /** How long the pull may make no progress in its current phase. */
    Duration timeout() {
        if (layers.isEmpty()) {
            return startTimeout;
        }
        boolean downloaded = layers.values().stream().anyMatch(layer -> DOWNLOADED_STATUSES.contains(layer.status()));
        boolean downloading = layers.values().stream().anyMatch(layer -> isDownloading(layer.status()));
        return downloaded && !downloading ? EXTRACT_TIMEOUT : idleTimeout;
    }

    private static boolean isDownloading(String status) {
        return DOWNLOADING_STATUSES.contains(status) || status.startsWith("Retrying");
    }

    void onNext(JsonNode message) {
        if (message.has("errorDetail")) {
            events.add(new PullEvent(false, message.at("/errorDetail/message").asText(), null));
            return;
        }
        LayerProgress progress = new LayerProgress(
                message.path("status").asText(),
                message.at("/progressDetail/current").asLong());
        if (!progress.equals(layers.put(message.path("id").asText(), progress))) {
            events.add(new PullEvent(false, null, null));
        }
    }

    void onError(Throwable failure) {
        events.add(new PullEvent(true, null, failure));
    }

    void onComplete() {
        events.add(new PullEvent(true, null, null));
    }
}
