package org.skep.http;

import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.skep.api.util.Threads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts connections on a socket and serves each connection in a separate thread. Closing the listener closes all of
 * these connections.
 */
public final class SocketListener implements AutoCloseable {

    /**
     * The length of the accept queue. It is large because Go clients fail immediately if a Unix socket's queue is full.
     */
    public static final int BACKLOG = 1024;

    private static final Logger LOG = LoggerFactory.getLogger(SocketListener.class);

    /** Higher than the HTTP server's limit, to allow for connections that are still in their handshake. */
    private static final int MAX_CONNECTIONS = 768;

    private static final long RETRY_DELAY_MILLIS = 100;

    private final String name;
    private final ServerSocketChannel socket;
    private final Reception handler;
    private final Set<SocketChannel> openChannels = ConcurrentHashMap.newKeySet();

    /** A connection handler. */
    @FunctionalInterface
    public interface Reception {

        /** Serves the connection. The channel is closed when this method returns. */
        void receive(SocketChannel channel) throws IOException;
    }

    /**
     * Starts accepting connections.
     *
     * @param name the name of the threads
     * @param socket a bound socket
     */
    public SocketListener(String name, ServerSocketChannel socket, Reception handler) {
        this.name = name;
        this.socket = socket;
        this.handler = handler;
        start(this::acceptLoop);
    }

    private void acceptLoop() {
        boolean failing = false;
        while (socket.isOpen()) {
            try {
                admit(socket.accept());
                failing = false;
            } catch (ClosedChannelException e) {
                return;
            } catch (IOException e) {
                if (!failing) {
                    LOG.warn(
                            "{} cannot accept connections: {} (see LimitNOFILE and TasksMax in skepd.service)",
                            name,
                            e.toString());
                }
                failing = true;
                pause();
            }
        }
    }

    private void admit(SocketChannel channel) throws IOException {
        if (openChannels.size() >= MAX_CONNECTIONS) {
            LOG.debug("{}: rejecting a connection: too many are open", name);
            channel.close();
            return;
        }
        openChannels.add(channel);
        try {
            start(() -> receive(channel));
        } catch (OutOfMemoryError e) {
            openChannels.remove(channel);
            channel.close();
            throw new IOException("cannot create a thread", e);
        }
        // If the listener was closed in the meantime, close() may have missed this channel.
        if (!socket.isOpen()) {
            channel.close();
        }
    }

    private void receive(SocketChannel channel) {
        try (channel) {
            handler.receive(channel);
        } catch (IOException e) {
            LOG.debug("{}: a connection ended early: {}", name, e.toString());
        } catch (RuntimeException | LinkageError e) {
            LOG.error("{}: a connection failed", name, e);
        } finally {
            openChannels.remove(channel);
        }
    }

    /** Delays the next accept, which would fail immediately while file descriptors are exhausted. */
    private static void pause() {
        try {
            Thread.sleep(RETRY_DELAY_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void start(Runnable work) {
        Thread thread = Threads.create(name, work);
        // Class and service lookups in libraries must not depend on the thread that accepted the connection.
        thread.setContextClassLoader(SocketListener.class.getClassLoader());
        thread.start();
    }

    @Override
    public void close() throws IOException {
        socket.close();
        for (SocketChannel channel : openChannels) {
            channel.close();
        }
    }
}
