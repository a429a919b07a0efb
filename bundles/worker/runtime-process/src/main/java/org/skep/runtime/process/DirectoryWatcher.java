package org.skep.runtime.process;

import static java.nio.file.StandardWatchEventKinds.ENTRY_CREATE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_MODIFY;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Watches task directories for changes, on one thread. */
final class DirectoryWatcher implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(DirectoryWatcher.class);

    private final WatchService service;
    private final Map<WatchKey, Runnable> listeners = new ConcurrentHashMap<>();
    private final Map<Path, WatchKey> keys = new ConcurrentHashMap<>();
    private final Thread thread = new Thread(this::run, "process-watch");

    DirectoryWatcher() {
        try {
            service = FileSystems.getDefault().newWatchService();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        thread.setDaemon(true);
        thread.start();
    }

    /** @param includeWrites whether to report modified files as well as new ones */
    void watch(Path directory, boolean includeWrites, Runnable listener) {
        WatchEvent.Kind<?>[] kinds = includeWrites
                ? new WatchEvent.Kind<?>[] {ENTRY_CREATE, ENTRY_MODIFY}
                : new WatchEvent.Kind<?>[] {ENTRY_CREATE};
        try {
            WatchKey key = directory.register(service, kinds);
            listeners.put(key, listener);
            keys.put(directory, key);
        } catch (IOException e) {
            // The periodic poll of all tasks detects the change later.
            LOG.warn("cannot watch {}: {}", directory, e.toString());
        } catch (ClosedWatchServiceException e) {
            LOG.debug("closed", e);
        }
    }

    void unwatch(Path directory) {
        WatchKey key = keys.remove(directory);
        if (key != null) {
            listeners.remove(key);
            key.cancel();
        }
    }

    @Override
    public void close() {
        try {
            service.close();
        } catch (IOException e) {
            LOG.debug("closing", e);
        }
    }

    private void run() {
        try {
            while (true) {
                WatchKey key = service.take();
                key.pollEvents();
                key.reset();
                Runnable listener = listeners.get(key);
                if (listener != null) {
                    runSafely(listener);
                }
            }
        } catch (ClosedWatchServiceException | InterruptedException e) {
            LOG.debug("the directory watcher stopped");
        }
    }

    private static void runSafely(Runnable listener) {
        try {
            listener.run();
        } catch (RuntimeException e) {
            LOG.error("unexpected error in the process runtime", e);
        }
    }
}
