package org.skep.docker.api.engine;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.api.SkepException;
import org.skep.docker.api.http.ApiVersion;
import org.skep.docker.api.http.EngineResponse;

/**
 * Determines the API versions that the engine supports. Queries the engine on first use, and again when the engine's
 * Server response header changes.
 */
final class EngineVersionNegotiator {

    private static final Pattern MIN_API_VERSION = Pattern.compile("\"MinAPIVersion\"\\s*:\\s*\"(\\d+\\.\\d+)\"");
    private static final int MAX_RESPONSE_SIZE = 64 * 1024;
    private static final int LOCK_TIMEOUT_SECONDS = 2;

    private final EngineConnections connections;
    private final Lock queryLock = new ReentrantLock();
    private volatile SupportedVersions supported;
    private volatile boolean engineIsSkep;

    EngineVersionNegotiator(EngineConnections connections) {
        this.connections = connections;
    }

    /** @param server the engine's Server header, which includes its version */
    private record SupportedVersions(String server, ApiVersion oldest, ApiVersion newest) {}

    /**
     * Returns the supported version that is closest to the requested version.
     *
     * @throws SkepException if the engine is unreachable, or if its address is Skep's own API
     */
    ApiVersion nearest(ApiVersion requested) {
        SupportedVersions cached = supported;
        if (cached == null) {
            cached = load();
        }
        if (requested.compareTo(cached.oldest()) < 0) {
            return cached.oldest();
        }
        return requested.compareTo(cached.newest()) > 0 ? cached.newest() : requested;
    }

    /** Clears the cache if the response comes from a different engine version. */
    void onResponse(Map<String, String> headers) {
        SupportedVersions cached = supported;
        if (cached != null && !cached.server().equals(headers.getOrDefault("server", ""))) {
            supported = null;
        }
    }

    private SupportedVersions load() {
        if (engineIsSkep) {
            throw engineIsSkepError();
        }
        // If the engine address points to Skep itself, the query re-enters this method. The timeout breaks the
        // deadlock.
        if (!tryLock()) {
            throw connections.unavailable("the API version check is still in progress", null);
        }
        try {
            if (supported == null) {
                supported = query();
            }
            return supported;
        } catch (IOException e) {
            throw connections.unavailable(e);
        } finally {
            queryLock.unlock();
        }
    }

    private boolean tryLock() {
        try {
            return queryLock.tryLock(LOCK_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private SupportedVersions query() throws IOException {
        String server;
        ApiVersion newest;
        try (EngineResponse ping = connections.request("GET", "/_ping", new byte[0])) {
            server = ping.headers().getOrDefault("server", "");
            if (server.startsWith("Skep")) {
                engineIsSkep = true;
                throw engineIsSkepError();
            }
            newest = parseVersion(ping.headers().getOrDefault("api-version", ""));
        }
        try (EngineResponse response = connections.request("GET", "/version", new byte[0])) {
            String text = new String(response.body().readNBytes(MAX_RESPONSE_SIZE), StandardCharsets.UTF_8);
            Matcher oldest = MIN_API_VERSION.matcher(text);
            return new SupportedVersions(server, parseVersion(oldest.find() ? oldest.group(1) : ""), newest);
        }
    }

    /** Parses an API version. Returns the oldest version that Skep supports if the text is empty or invalid. */
    private static ApiVersion parseVersion(String text) {
        return ApiVersion.parse("v" + text).orElse(ApiVersion.OLDEST);
    }

    private SkepException engineIsSkepError() {
        return SkepException.resource(
                "ENGINE_IS_SKEP",
                connections.address().uri() + " is Skep's own API, not a Docker Engine",
                "set the engine's address with --docker-host",
                null);
    }
}
