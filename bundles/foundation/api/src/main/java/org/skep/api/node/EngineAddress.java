package org.skep.api.node;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.skep.api.SkepException;
import org.skep.api.runtime.RuntimeDriver;

/** The address of this node's Docker Engine. */
public record EngineAddress(URI uri) {

    private static final String DEFAULT_ADDRESS = "unix:///var/run/docker.sock";
    private static final int DEFAULT_TCP_PORT = 2375;
    private static final int CONNECT_TIMEOUT_MILLIS = 2000;

    /** Returns the address of the default socket. */
    public static EngineAddress local() {
        return of(DEFAULT_ADDRESS);
    }

    /** Returns the configured address, or the default socket. */
    public static EngineAddress of(NodeConfig config) {
        return config.dockerHost().map(EngineAddress::of).orElseGet(EngineAddress::local);
    }

    /** @param text an address in the format of {@code DOCKER_HOST} */
    public static EngineAddress of(String text) {
        try {
            URI uri = new URI(text);
            if ("unix".equals(uri.getScheme())
                    && uri.getPath() != null
                    && uri.getPath().startsWith("/")) {
                return new EngineAddress(uri);
            }
            if ("tcp".equals(uri.getScheme()) && uri.getHost() != null) {
                int port = uri.getPort() < 0 ? DEFAULT_TCP_PORT : uri.getPort();
                return new EngineAddress(new URI("tcp", null, uri.getHost(), port, uri.getPath(), null, null));
            }
        } catch (URISyntaxException e) {
            // Reported below.
        }
        throw SkepException.user(
                "DOCKER_HOST_INVALID",
                "\"" + text + "\" is not the address of a Docker Engine",
                "unix:///PATH or tcp://HOST:PORT");
    }

    /** Whether the address is a Unix socket. */
    public boolean isLocal() {
        return uri.getScheme().equals("unix");
    }

    /** Opens and closes a connection. This is cheap, and gives a clearer error than a failed request. */
    public void probe() {
        try {
            connect().close();
        } catch (IOException e) {
            throw unavailable(e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage(), e);
        }
    }

    public SocketChannel connect() throws IOException {
        if (isLocal()) {
            Path socket = Path.of(uri.getPath());
            if (!Files.exists(socket)) {
                throw new IOException("there is no such socket");
            }
            return SocketChannel.open(UnixDomainSocketAddress.of(socket));
        }
        SocketChannel channel = SocketChannel.open();
        try {
            channel.socket().connect(new InetSocketAddress(uri.getHost(), uri.getPort()), CONNECT_TIMEOUT_MILLIS);
            return channel;
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    public SkepException unavailable(String reason, Throwable cause) {
        return SkepException.external(
                RuntimeDriver.UNAVAILABLE,
                "the Docker Engine at " + uri + " does not answer: " + reason,
                "start it, or name another with --docker-host",
                cause);
    }
}
