package org.skep.docker.api.swarm;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.skep.docker.api.http.DisconnectWatcher;
import org.skep.docker.api.http.LocalEngineClient;

/**
 * Caches the engine's Builder-Version header. Clients ping before every command, so a hanging engine must not delay the
 * ping.
 */
public final class BuilderVersionCache {

    private static final long TIMEOUT_MILLIS = 500;

    private final LocalEngineClient engine;
    private final DisconnectWatcher disconnectWatcher;
    private CompletableFuture<Void> pendingQuery = CompletableFuture.completedFuture(null);
    private volatile Optional<String> cached = Optional.empty();

    public BuilderVersionCache(LocalEngineClient engine, DisconnectWatcher disconnectWatcher) {
        this.engine = engine;
        this.disconnectWatcher = disconnectWatcher;
    }

    /** Returns the current value, or the cached value if the engine does not respond in time. */
    Optional<String> version() throws InterruptedException {
        CompletableFuture<Void> query = refresh();
        try {
            query.get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            // Use the cached value.
        }
        return cached;
    }

    /**
     * Starts a query unless one is pending. If a query is pending, returns a completed future, so that the caller uses
     * the cached value immediately.
     */
    private synchronized CompletableFuture<Void> refresh() {
        if (!pendingQuery.isDone()) {
            return CompletableFuture.completedFuture(null);
        }
        pendingQuery = disconnectWatcher.runAsync(() -> cached = engine.getHeader("/_ping", "builder-version"));
        return pendingQuery;
    }
}
