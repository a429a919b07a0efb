package org.skep.network.proxy;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Proxies a published TCP port. */
final class TcpProxyPort implements ProxyPort {

    private static final Logger LOG = LoggerFactory.getLogger(TcpProxyPort.class);

    /** The length of the accept queue. The kernel may cap it. */
    private static final int BACKLOG = 1_024;

    private final SelectorLoop loop;
    private final ByteBuffer buffer;
    private final ConnectionLimit connectionLimit;
    private final InetSocketAddress source;
    private final ServerSocketChannel server = ServerSocketChannel.open();
    private final SelectionKey key;
    private final RoundRobin roundRobin = new RoundRobin();
    private final Set<ProxiedConnection> connections = new HashSet<>();

    /** The number of ticks, about one second each, to wait for a backend before trying the next backend. */
    private int connectTimeoutTicks = 3;

    /** @param source the local address to connect to tasks from, or null for any */
    TcpProxyPort(
            SelectorLoop loop,
            ByteBuffer buffer,
            ConnectionLimit connectionLimit,
            InetSocketAddress address,
            InetSocketAddress source)
            throws IOException {
        this.source = source;
        this.loop = loop;
        this.buffer = buffer;
        this.connectionLimit = connectionLimit;
        try {
            server.bind(address, BACKLOG);
            key = loop.register(server, SelectionKey.OP_ACCEPT, this::accept);
        } catch (IOException e) {
            server.close();
            throw e;
        }
    }

    @Override
    public void setBackends(List<InetSocketAddress> backends) {
        roundRobin.setBackends(backends);
    }

    TcpProxyPort withConnectTimeout(int ticks) {
        connectTimeoutTicks = ticks;
        return this;
    }

    void abortConnectionsExcept(List<InetSocketAddress> backends) {
        List.copyOf(connections).stream()
                .filter(connection -> connection.isConnectedToOtherThan(backends))
                .forEach(ProxiedConnection::abort);
    }

    @Override
    public void tick() {
        List.copyOf(connections).forEach(connection -> connection.tick(connectTimeoutTicks));
        if (key.isValid()) {
            key.interestOps(SelectionKey.OP_ACCEPT);
        }
    }

    @Override
    public void close() {
        try {
            server.close();
        } catch (IOException e) {
            LOG.debug("Cannot close a TCP port", e);
        }
    }

    private void accept() {
        try {
            for (SocketChannel client = server.accept(); client != null; client = server.accept()) {
                ProxiedConnection connection = new ProxiedConnection(
                        loop, buffer, client, roundRobin.nextCandidates(), source, this::onClosed);
                if (connectionLimit.tryAcquire()) {
                    connections.add(connection);
                    connection.connect();
                } else {
                    LOG.warn(
                            "Rejecting a connection to port {}: too many connections are open",
                            server.socket().getLocalPort());
                    connection.abort();
                }
            }
        } catch (IOException e) {
            // Pause until the next tick. Without a free file descriptor, accept would fail in a busy loop.
            key.interestOps(0);
            LOG.warn("Cannot accept a connection: {}", e.toString());
        }
    }

    private void onClosed(ProxiedConnection connection) {
        if (connections.remove(connection)) {
            connectionLimit.release();
        }
    }
}
