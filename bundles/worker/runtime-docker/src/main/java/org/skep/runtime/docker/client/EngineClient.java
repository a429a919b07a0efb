package org.skep.runtime.docker.client;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.DockerClientDelegate;
import com.github.dockerjava.core.DefaultDockerClientConfig;
import com.github.dockerjava.core.DockerClientImpl;
import com.github.dockerjava.core.RemoteApiVersion;
import com.github.dockerjava.httpclient5.ApacheDockerHttpClient;
import com.github.dockerjava.transport.DockerHttpClient;
import java.io.IOException;
import java.security.NoSuchAlgorithmException;
import javax.net.ssl.SSLContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.node.EngineAddress;
import org.skep.api.node.NodeConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The Docker client that all bundles of this node share. It connects on first use. */
@Component(service = {DockerClient.class, DockerHttpClient.class, EngineClient.class})
public final class EngineClient extends DockerClientDelegate implements DockerHttpClient {

    private static final Logger LOG = LoggerFactory.getLogger(EngineClient.class);

    private final EngineAddress address;
    private final ApiVersionNegotiator versionNegotiator;
    private ApacheDockerHttpClient transport;
    private DockerClient client;
    private RemoteApiVersion clientVersion;
    private boolean closed;

    @Activate
    public EngineClient(@Reference NodeConfig config) {
        this(EngineAddress.of(config));
    }

    public EngineClient(EngineAddress address) {
        this.address = address;
        this.versionNegotiator = new ApiVersionNegotiator(address);
    }

    /** Returns the negotiator, so that requests that bypass the client library use the same API version. */
    ApiVersionNegotiator versionNegotiator() {
        return versionNegotiator;
    }

    @Override
    protected DockerClient getDockerClient() {
        // Get the version before taking the lock, because negotiation may send a request to the engine.
        RemoteApiVersion negotiated = versionNegotiator.get();
        synchronized (this) {
            if (closed || client == null || !negotiated.equals(clientVersion)) {
                client = connect(negotiated);
                clientVersion = negotiated;
            }
            return client;
        }
    }

    /** Sends a request without the library's models. A path without an API version gets the negotiated version. */
    @Override
    public Response execute(Request request) {
        String path = request.path().startsWith("/v1.")
                ? request.path()
                : "/" + versionNegotiator.get().asWebPathPart() + request.path();
        return transport().execute(Request.builder().from(request).path(path).build());
    }

    private DockerClient connect(RemoteApiVersion negotiated) {
        // Avoid the default builder, which would let DOCKER_* variables override the node's configuration.
        var config = new DefaultDockerClientConfig.Builder()
                .withDockerHost(address.uri().toString())
                .withApiVersion(negotiated)
                .build();
        return DockerClientImpl.getInstance(config, transport());
    }

    private synchronized DockerHttpClient transport() {
        if (closed) {
            throw new IllegalStateException("the engine's client is closed");
        }
        if (transport == null) {
            transport = new ApacheDockerHttpClient.Builder()
                    .dockerHost(address.uri())
                    .sslConfig(address.isLocal() ? EngineClient::placeholderSslContext : null)
                    .build();
        }
        return transport;
    }

    /**
     * Returns an SSL context that is never used, because local sockets have no TLS. Without a context, the client
     * library would load the system's trust store, which costs 100 ms and 10 MB.
     */
    private static SSLContext placeholderSslContext() throws NoSuchAlgorithmException {
        return SSLContext.getInstance("TLS");
    }

    /** Does nothing, because the client is shared. */
    @Override
    public void close() {}

    @Deactivate
    public synchronized void deactivate() {
        closed = true;
        if (transport == null) {
            return;
        }
        try {
            transport.close();
        } catch (IOException e) {
            LOG.debug("Cannot close the connections to the engine", e);
        }
    }
}
