package org.skep.runtime.docker.client;

import com.github.dockerjava.core.RemoteApiVersion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import org.skep.api.SkepException;
import org.skep.api.node.EngineAddress;

/**
 * Negotiates the Docker API version. Requests name this version, so that an engine upgrade does not change their
 * meaning. Thread-safe.
 */
final class ApiVersionNegotiator {

    /** Engine 17.12. Older engines silently ignore the working directory of an exec. */
    private static final RemoteApiVersion MIN_VERSION = RemoteApiVersion.create(1, 35);

    /** Engine 28.5, the newest that this driver is tested with. */
    private static final RemoteApiVersion MAX_VERSION = RemoteApiVersion.create(1, 51);

    private final EngineAddress address;
    private volatile RemoteApiVersion negotiated;

    ApiVersionNegotiator(EngineAddress address) {
        this.address = address;
    }

    /**
     * @throws SkepException if the engine is too old
     * @throws UncheckedIOException if the engine is unavailable
     */
    RemoteApiVersion get() {
        RemoteApiVersion version = negotiated;
        if (version == null) {
            // Several threads may negotiate at once. There is no lock, because a thread that waits for a monitor cannot
            // be interrupted.
            version = negotiate();
            negotiated = version;
        }
        return version;
    }

    /** Discards the negotiated version, because the engine may have been replaced. */
    void reset() {
        negotiated = null;
    }

    private RemoteApiVersion negotiate() {
        String reported;
        try (EngineConnection connection = EngineConnection.open(address, "GET", "/_ping", Map.of(), "")) {
            reported = connection.head().header("Api-Version").orElse("");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        RemoteApiVersion engineVersion = RemoteApiVersion.parseConfigWithDefault(reported);
        if (!engineVersion.isGreaterOrEqual(MIN_VERSION)) {
            throw SkepException.state(
                    "ENGINE_TOO_OLD",
                    "the Docker Engine at " + address.uri() + " is too old"
                            + (reported.isEmpty() ? "" : ": API " + reported),
                    "upgrade to an engine with API " + MIN_VERSION.getVersion() + " or later");
        }
        return engineVersion.isGreater(MAX_VERSION) ? MAX_VERSION : engineVersion;
    }
}
