package org.skep.runtime.docker.client;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.Version;
import com.github.dockerjava.core.RemoteApiVersion;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.skep.api.SkepException;
import org.skep.api.node.EngineAddress;

/**
 * Sends requests to the engine, and distinguishes three failures: a rejected request, an unavailable engine and an
 * interrupt.
 */
public final class EngineGateway {

    /**
     * Higher than the size of the connection pool, because each pooled connection fails once after an engine restart.
     */
    private static final int MAX_ATTEMPTS = 64;

    private final EngineClient client;
    private final EngineAddress address;

    public EngineGateway(EngineClient client, EngineAddress address) {
        this.client = client;
        this.address = address;
    }

    public DockerClient client() {
        return client;
    }

    public RawRequests raw() {
        return new RawRequests(client);
    }

    /** Like {@link EngineConnection#open}, with the negotiated API version. */
    public EngineConnection open(String method, String path, Map<String, String> headers, String body)
            throws IOException {
        String version = "/" + client.versionNegotiator().get().asWebPathPart();
        return EngineConnection.open(address, method, version + path, headers, body);
    }

    public EngineAddress address() {
        return address;
    }

    /** Throws a {@link SkepException} if the engine is not reachable. */
    public void probe() {
        address.probe();
    }

    /**
     * Checks that the engine is reachable, and discards the negotiated API version, because the engine may have been
     * replaced.
     */
    public void renegotiate() {
        client.versionNegotiator().reset();
        address.probe();
    }

    public SkepException unavailable(String reason, Exception cause) {
        return address.unavailable(reason, cause);
    }

    /**
     * Runs a request, and retries it on stale connections. The request must be idempotent.
     *
     * @throws DockerException if the engine rejects the request
     * @throws SkepException if the engine is unavailable
     */
    public <T> T call(Function<DockerClient, T> request) throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            try {
                return request.apply(client);
            } catch (DockerException e) {
                throw e;
            } catch (RuntimeException e) {
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
                if (!(e.getCause() instanceof IOException)) {
                    throw e;
                }
                address.probe();
                // The probe succeeded, so the engine is reachable and the failed connection was probably stale.
                if (attempt == MAX_ATTEMPTS) {
                    throw address.unavailable(EngineErrors.toLine(e.getCause()), e);
                }
            }
        }
    }

    /**
     * A feature that needs a minimum API version.
     *
     * @param apiVersion the minimum API version
     * @param feature the command-line flag that enables the feature, for the error message
     */
    public record Requirement(String apiVersion, String feature) {}

    /** Whether the negotiated API version is at least the given one. */
    public boolean supportsApi(String apiVersion) throws InterruptedException {
        return call(_ -> client.versionNegotiator().get()).isGreaterOrEqual(RemoteApiVersion.parseConfig(apiVersion));
    }

    /** @throws SkepException if the engine is too old for any of the requirements */
    public void require(List<Requirement> requirements) throws InterruptedException {
        if (requirements.isEmpty()) {
            return;
        }
        Version version = call(client -> client.versionCmd().exec());
        RemoteApiVersion engineVersion = RemoteApiVersion.parseConfig(version.getApiVersion());
        for (Requirement requirement : requirements) {
            if (!engineVersion.isGreaterOrEqual(RemoteApiVersion.parseConfig(requirement.apiVersion()))) {
                throw SkepException.state(
                        "ENGINE_TOO_OLD",
                        requirement.feature() + " needs a newer Docker Engine than " + version.getVersion(),
                        "upgrade to an engine with API " + requirement.apiVersion() + " or later");
            }
        }
    }

    /** Like {@link #call}, for short requests that must complete. An interrupt is deferred until the request is done. */
    public <T> T callUninterruptibly(Function<DockerClient, T> request) {
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return call(request);
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
