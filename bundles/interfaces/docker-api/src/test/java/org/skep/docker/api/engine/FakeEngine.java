package org.skep.docker.api.engine;

import java.io.Closeable;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.skep.http.SocketListener;

/**
 * A fake engine on a test socket. It reports its API versions and networks, and the test scripts all other responses.
 */
final class FakeEngine implements Closeable {

    private final SocketListener listener;
    private final List<String> heads = new CopyOnWriteArrayList<>();
    private volatile String name = "Docker/20.10.24 (linux)";
    private volatile String oldest = "1.12";
    private volatile String newest = "1.41";
    private volatile String networks = "[]";
    private volatile Responder responder = end -> end.send("HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n\r\n");

    /** Responds to a request whose head has been read. */
    interface Responder {
        void to(RawConnection client) throws IOException;
    }

    FakeEngine(Path socket) throws IOException {
        ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        server.bind(UnixDomainSocketAddress.of(socket));
        listener = new SocketListener("engine", server, channel -> serve(new RawConnection(channel)));
    }

    private void serve(RawConnection client) throws IOException {
        String head = client.readHead();
        if (head.startsWith("GET /_ping ") || head.startsWith("GET /version ")) {
            client.send("HTTP/1.1 200 OK\r\nApi-Version: " + newest + "\r\nServer: " + name + "\r\n\r\n"
                    + "{\"MinAPIVersion\":\"" + oldest + "\"}");
            return;
        }
        if (head.contains("/networks?filters=")) {
            client.send("HTTP/1.1 200 OK\r\nServer: " + name + "\r\n\r\n" + networks);
            return;
        }
        heads.add(head);
        responder.to(client);
    }

    void setVersions(String serverName, String minVersion, String maxVersion) {
        name = serverName;
        oldest = minVersion;
        newest = maxVersion;
    }

    /** @param json the engine networks that implement swarm networks */
    void setNetworks(String json) {
        networks = json;
    }

    void respondWith(Responder newResponder) {
        responder = newResponder;
    }

    void respondWith(String text) {
        respondWith(client -> client.send(text));
    }

    /** Returns the heads of all requests, except version and network queries. */
    List<String> heads() {
        return heads;
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
