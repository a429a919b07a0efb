package org.skep.docker.api.engine;

import java.io.Closeable;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.skep.api.command.Role;
import org.skep.api.node.EngineAddress;
import org.skep.api.runtime.NodeRuntime;
import org.skep.control.Control;
import org.skep.docker.api.testing.PartialStub;
import org.skep.http.Caller;
import org.skep.http.SocketConnection;
import org.skep.http.SocketListener;
import org.skep.http.server.BlockingHttpServer;

/** Serves the engine proxy on a socket, for a user with a given role. The engine's socket is in the same directory. */
final class ProxySocket implements Closeable {

    private final Path socket;
    private final EngineProxy proxy;
    private final SocketListener listener;

    volatile Role role = Role.ADMIN;
    volatile String user = "anna";
    /** The API version that clients request. */
    volatile String version = "1.44";

    /** @param control null if the node is not in a swarm */
    ProxySocket(Path directory, Control control) throws IOException {
        this(directory, control, "docker");
    }

    /** @param runtime the name of the node's task runtime */
    ProxySocket(Path directory, Control control, String runtime) throws IOException {
        socket = directory.resolve("skep");
        Files.deleteIfExists(socket);
        proxy = new EngineProxy(
                EngineAddress.of("unix://" + directory.resolve("engine")),
                control,
                PartialStub.of(NodeRuntime.class, Map.of("name", args -> runtime)));
        BlockingHttpServer server = new BlockingHttpServer();
        ServerSocketChannel channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        channel.bind(UnixDomainSocketAddress.of(socket));
        listener = new SocketListener(
                "door",
                channel,
                client -> server.serve(
                        new SocketConnection(client),
                        new Caller(user, () -> role, "test"),
                        exchange -> proxy.handle(exchange, version, exchange.path())));
    }

    EngineProxy proxy() {
        return proxy;
    }

    RawConnection client() throws IOException {
        return RawConnection.connect(socket);
    }

    /** Sends a raw request and returns the complete response. */
    String send(String request) throws IOException {
        try (RawConnection client = client()) {
            client.send(request.replace("\r\n\r\n", "\r\nHost: x\r\nConnection: close\r\n\r\n"));
            return client.readAll();
        }
    }

    /** Sends a JSON request and returns the complete response. */
    String post(String path, String json) throws IOException {
        return send("POST " + path + " HTTP/1.1\r\nContent-Type: application/json\r\nContent-Length: " + json.length()
                + "\r\n\r\n" + json);
    }

    @Override
    public void close() throws IOException {
        listener.close();
        proxy.close();
    }
}
