package org.skep.plugins.internal;

import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.osgi.framework.Bundle;
import org.skep.api.SkepException;
import org.skep.api.util.Backoff;
import org.skep.api.util.Threads;
import org.skep.daemon.SwarmBundles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts pending plug-ins: all plug-ins after the daemon's start, and those that a rollback could not start. A start
 * has no time limit and is retried, so a driver that waits for its storage starts when the storage returns.
 */
final class PluginStarter {

    private static final Logger LOG = LoggerFactory.getLogger(PluginStarter.class);
    private static final Duration NO_TIMEOUT = Duration.ofDays(36_500);
    private static final long NEXT_PLUGIN_MILLIS = 3000;

    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(1));

    private record Start(Thread thread, CountDownLatch cancellation) {}

    private final BundleInstaller installer;
    private final Thread sequence;
    private final Map<Bundle, Start> starts = new ConcurrentHashMap<>();

    PluginStarter(BundleInstaller installer) {
        this.installer = installer;
        sequence = new Thread(this::startAll, "skep-plugin-starter");
        sequence.setDaemon(true);
    }

    static boolean isPending(Bundle bundle) {
        return marker(bundle).filter(File::exists).isPresent();
    }

    static void setPending(Bundle bundle) {
        Optional<File> marker = marker(bundle);
        try {
            if (marker.isPresent()) {
                marker.get().createNewFile();
            }
        } catch (IOException e) {
            LOG.warn("The start of {} will not be retried: {}", bundle.getSymbolicName(), e.toString());
        }
    }

    static void clearPending(Bundle bundle) {
        marker(bundle).ifPresent(File::delete);
    }

    private static Optional<File> marker(Bundle bundle) {
        return Optional.of(bundle)
                .filter(BundleInstaller::isPlugin)
                .map(plugin -> plugin.getDataFile(SwarmBundles.START_PENDING));
    }

    void start() {
        sequence.start();
    }

    private void startAll() {
        try {
            installer.awaitFrameworkStart();
            for (Bundle bundle : installer.readBundles(each -> each)) {
                Optional<Thread> thread = installer.exclusively(() -> begin(bundle));
                if (thread.isPresent()) {
                    thread.get().join(NEXT_PLUGIN_MILLIS);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Starts the plug-ins that are pending after a change. */
    void resume() {
        installer.readBundles(each -> each).forEach(this::begin);
    }

    private synchronized Optional<Thread> begin(Bundle bundle) {
        if (starts.containsKey(bundle)
                || !BundleStates.unlessUninstalled(bundle, PluginStarter::isPending)
                        .orElse(false)) {
            return Optional.empty();
        }
        CountDownLatch cancellation = new CountDownLatch(1);
        Thread thread = Threads.start("skep-plugin-starter", () -> startWithRetries(bundle, cancellation));
        starts.put(bundle, new Start(thread, cancellation));
        return Optional.of(thread);
    }

    private void startWithRetries(Bundle bundle, CountDownLatch cancellation) {
        try {
            for (Duration delay = BACKOFF.first(); isPending(bundle); delay = BACKOFF.next(delay)) {
                try {
                    if (!installer.isBlocked(bundle.getSymbolicName())) {
                        installer.start(bundle, NO_TIMEOUT, () -> cancellation.getCount() == 0);
                    }
                } catch (SkepException e) {
                    LOG.warn(e.line(), delay.equals(BACKOFF.first()) ? e.getCause() : null);
                }
                if (isPending(bundle) && cancellation.await(delay.toMillis(), TimeUnit.MILLISECONDS)) {
                    return;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Ends the bundle's start before another change of the bundle. The caller must not hold the installer's lock.
     */
    void cancel(Bundle bundle) throws InterruptedException {
        Start start = starts.remove(bundle);
        if (start != null) {
            start.cancellation().countDown();
            start.thread().join();
        }
    }

    void close() throws InterruptedException {
        sequence.interrupt();
        sequence.join(NEXT_PLUGIN_MILLIS);
        starts.values().forEach(start -> start.cancellation().countDown());
        for (Start start : starts.values()) {
            start.thread().join(NEXT_PLUGIN_MILLIS);
        }
    }
}
