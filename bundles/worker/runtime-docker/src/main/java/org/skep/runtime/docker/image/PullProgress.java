package org.skep.runtime.docker.image;

import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.model.PullResponseItem;
import com.github.dockerjava.api.model.ResponseItem.ProgressDetail;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.skep.runtime.docker.client.EngineErrors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Monitors the progress of a pull. Repeated messages do not count as progress, because some engines keep repeating the
 * last message during a stall.
 */
final class PullProgress implements ResultCallback<PullResponseItem> {

    private static final Logger LOG = LoggerFactory.getLogger(PullProgress.class);

    /**
     * Some engines send nothing while they extract a layer. This timeout is enough to extract 18 GB to a slow memory
     * card that writes 10 MB/s.
     */
    private static final Duration EXTRACT_TIMEOUT = Duration.ofMinutes(30);

    private static final Set<String> DOWNLOADED_STATUSES = Set.of("Download complete", "Extracting", "Pull complete");
    private static final Set<String> DOWNLOADING_STATUSES =
            Set.of("Pulling fs layer", "Waiting", "Downloading", "Verifying Checksum");

    private record LayerProgress(String status, Long bytesDone) {}

    /**
     * Progress, a failure or the end of the pull. {@code error} is an error that the engine reported, and {@code cause}
     * is a failure of the request itself. Both may be null.
     */
    private record PullEvent(boolean last, String error, Throwable cause) {}

    private final Duration startTimeout;
    private final Duration idleTimeout;
    private final Map<String, LayerProgress> layers = new ConcurrentHashMap<>();
    private final BlockingQueue<PullEvent> events = new LinkedBlockingQueue<>();
    private volatile Closeable stream;
    private volatile boolean closed;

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

    @Override
    public void onStart(Closeable started) {
        stream = started;
        if (closed) {
            close();
        }
    }

    @Override
    public void onNext(PullResponseItem item) {
        if (item.getErrorDetail() != null) {
            events.add(new PullEvent(false, item.getErrorDetail().getMessage(), null));
            return;
        }
        ProgressDetail detail = item.getProgressDetail();
        LayerProgress progress = new LayerProgress(
                Objects.requireNonNullElse(item.getStatus(), ""), detail == null ? null : detail.getCurrent());
        if (!progress.equals(layers.put(Objects.requireNonNullElse(item.getId(), ""), progress))) {
            events.add(new PullEvent(false, null, null));
        }
    }

    @Override
    public void onError(Throwable failure) {
        events.add(new PullEvent(true, null, failure));
    }

    @Override
    public void onComplete() {
        events.add(new PullEvent(true, null, null));
    }

    @Override
    public void close() {
        closed = true;
        try {
            if (stream != null) {
                stream.close();
            }
        } catch (IOException e) {
            LOG.debug("Cannot close the pull stream", e);
        }
    }
}
