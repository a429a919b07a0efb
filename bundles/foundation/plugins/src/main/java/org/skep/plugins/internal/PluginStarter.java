package org.skep.plugins.internal;

import java.io.File;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.osgi.framework.Bundle;
import org.skep.api.SkepException;
import org.skep.api.node.SwarmBundles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the installed plug-ins after the daemon's start. A start has no time limit, so a driver that waits for its
 * storage starts when the storage returns. Meanwhile, the node reports the plug-in, and the others start.
 */
final class PluginStarter {

    private static final Logger LOG = LoggerFactory.getLogger(PluginStarter.class);
    private static final Duration NO_TIMEOUT = Duration.ofDays(36_500);
    private static final long NEXT_PLUGIN_MILLIS = 3000;

    private final BundleInstaller installer;
    private final Thread sequence;
    private final Map<Bundle, Thread> starts = new ConcurrentHashMap<>();
    private final Set<Bundle> cancelled = ConcurrentHashMap.newKeySet();

    PluginStarter(BundleInstaller installer) {
        this.installer = installer;
        sequence = new Thread(this::startAll, "skep-plugin-starter");
        sequence.setDaemon(true);
    }

    static boolean isPending(Bundle bundle) {
        return marker(bundle).filter(File::exists).isPresent();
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
                Thread thread = new Thread(() -> startOne(bundle), "skep-plugin-starter");
                synchronized (this) {
                    if (cancelled.contains(bundle)
                            || !BundleStates.unlessUninstalled(bundle, PluginStarter::isPending)
                                    .orElse(false)) {
                        continue;
                    }
                    starts.put(bundle, thread);
                    thread.start();
                }
                thread.join(NEXT_PLUGIN_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void startOne(Bundle bundle) {
        try {
            installer.start(bundle, NO_TIMEOUT, () -> cancelled.contains(bundle));
        } catch (SkepException e) {
            LOG.warn("{}", e.line());
        }
    }

    /**
     * Ends the bundle's start before another change of the bundle. The caller must not hold the installer's lock.
     */
    void cancel(Bundle bundle) throws InterruptedException {
        synchronized (this) {
            cancelled.add(bundle);
        }
        Thread thread = starts.remove(bundle);
        if (thread != null) {
            thread.join();
        }
    }

    void close() throws InterruptedException {
        sequence.interrupt();
        sequence.join();
        cancelled.addAll(starts.keySet());
        for (Thread thread : starts.values()) {
            thread.join(NEXT_PLUGIN_MILLIS);
        }
    }
}
