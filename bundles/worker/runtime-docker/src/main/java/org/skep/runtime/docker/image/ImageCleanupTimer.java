package org.skep.runtime.docker.image;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.node.EngineAddress;
import org.skep.api.node.NodeConfig;
import org.skep.api.util.Threads;
import org.skep.runtime.docker.client.EngineClient;
import org.skep.runtime.docker.client.EngineGateway;

/** Runs the {@link ImageCleaner} periodically while the engine has images that Skep added. */
@Component(service = ImageCleanupTimer.class)
public final class ImageCleanupTimer {

    private static final Duration INTERVAL = Duration.ofMinutes(1);

    private final ScheduledExecutorService executor = Threads.scheduler("docker-image-cleanup");
    private final Optional<PulledImages> pulled;
    private final Consumer<PulledImages> cleaner;
    private final Duration interval;
    private boolean scheduled;

    @Activate
    public ImageCleanupTimer(@Reference NodeConfig config, @Reference EngineClient client) {
        this(PulledImages.of(config), cleaner(config, new EngineGateway(client, EngineAddress.of(config))), INTERVAL);
    }

    ImageCleanupTimer(Optional<PulledImages> records, Consumer<PulledImages> cleaner, Duration interval) {
        this.cleaner = cleaner;
        this.interval = interval;
        pulled = records.map(found -> new PulledImages(found.directory(), this::scheduleIfNeeded));
        scheduleIfNeeded();
    }

    private static Consumer<PulledImages> cleaner(NodeConfig config, EngineGateway engine) {
        return pulled -> {
            // The disk of an engine at a TCP address cannot be measured.
            if (engine.address().isLocal()) {
                new ImageCleaner(engine, pulled, ImageDirectory.of(config)).run();
            }
        };
    }

    /** Returns empty if the cleanup is disabled. Adding an image to the result starts the timer. */
    public Optional<PulledImages> pulledImages() {
        return pulled;
    }

    private synchronized void scheduleIfNeeded() {
        if (!scheduled
                && !executor.isShutdown()
                && pulled.filter(ImageCleanupTimer::hasImages).isPresent()) {
            scheduled = true;
            executor.schedule(this::run, interval.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private static boolean hasImages(PulledImages pulled) {
        try {
            return !pulled.list().isEmpty();
        } catch (IOException e) {
            return true; // The cleaner reports the error.
        }
    }

    private void run() {
        pulled.ifPresent(cleaner);
        synchronized (this) {
            scheduled = false;
            scheduleIfNeeded();
        }
    }

    @Deactivate
    public synchronized void close() {
        executor.shutdownNow();
    }
}
