package org.skep.network.proxy;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A client's TCP connection and the corresponding connection to a task. */
final class ProxiedConnection {

    private static final Logger LOG = LoggerFactory.getLogger(ProxiedConnection.class);

    private final SelectorLoop loop;
    private final ByteBuffer buffer;
    private final SocketChannel clientChannel;
    private final Deque<InetSocketAddress> backends;
    private final InetSocketAddress source;
    private final Consumer<ProxiedConnection> onClose;
    private InetSocketAddress backend;
    private SocketChannel taskChannel;
    private SelectionKey clientKey;
    private SelectionKey taskKey;
    private StreamCopier clientToTask;
    private StreamCopier taskToClient;
    private int connectTicks;

    /**
     * @param buffer shared by all connections of the loop
     * @param backends the backends to try, in order
     * @param source the local address to connect from, or null for any
     */
    ProxiedConnection(
            SelectorLoop loop,
            ByteBuffer buffer,
            SocketChannel clientChannel,
            Deque<InetSocketAddress> backends,
            InetSocketAddress source,
            Consumer<ProxiedConnection> onClose) {
        this.source = source;
        this.loop = loop;
        this.buffer = buffer;
        this.clientChannel = clientChannel;
        this.backends = backends;
        this.onClose = onClose;
    }

    void connect() {
        connectTicks = 0;
        while (!backends.isEmpty()) {
            backend = backends.remove();
            try {
                taskChannel = SocketChannel.open();
                if (source != null) {
                    taskChannel.bind(source);
                }
                taskKey = loop.register(taskChannel, SelectionKey.OP_CONNECT, this::onConnected);
                if (taskChannel.connect(backend)) {
                    onConnected();
                }
                return;
            } catch (IOException e) {
                LOG.debug("Cannot connect to {}", backend, e);
                close(taskChannel);
            }
        }
        abort();
    }

    boolean isConnectedToOtherThan(List<InetSocketAddress> allowed) {
        return clientToTask != null && !allowed.contains(backend);
    }

    /** Tries the next backend if the pending connection attempt has timed out. */
    void tick(int timeoutTicks) {
        if (clientToTask == null && ++connectTicks > timeoutTicks) {
            close(taskChannel);
            connect();
        }
    }

    /** Resets both connections, so that the client does not mistake the failure for a normal end of the stream. */
    void abort() {
        reset(clientChannel);
        if (taskChannel != null) {
            reset(taskChannel);
        }
        onClose.accept(this);
    }

    private void onConnected() {
        try {
            taskChannel.finishConnect();
        } catch (IOException e) {
            LOG.debug("Cannot connect to a task", e);
            close(taskChannel);
            connect();
            return;
        }
        try {
            setOptions(clientChannel);
            setOptions(taskChannel);
            clientToTask = new StreamCopier(clientChannel, taskChannel);
            taskToClient = new StreamCopier(taskChannel, clientChannel);
            taskKey.attach((SelectorLoop.ReadyHandler) this::transfer);
            clientKey = loop.register(clientChannel, SelectionKey.OP_READ, this::transfer);
            taskKey.interestOps(SelectionKey.OP_READ);
        } catch (IOException e) {
            LOG.debug("The client disconnected", e);
            abort();
        }
    }

    private void transfer() {
        try {
            clientToTask.transfer(buffer);
            taskToClient.transfer(buffer);
            if (clientToTask.ended() && taskToClient.ended()) {
                clientChannel.close();
                taskChannel.close();
                onClose.accept(this);
                return;
            }
            clientKey.interestOps(clientToTask.readInterest() | taskToClient.writeInterest());
            taskKey.interestOps(taskToClient.readInterest() | clientToTask.writeInterest());
        } catch (IOException e) {
            LOG.debug("A proxied connection failed", e);
            abort();
        }
    }

    private static void setOptions(SocketChannel channel) throws IOException {
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
    }

    private static void reset(SocketChannel channel) {
        try {
            channel.setOption(StandardSocketOptions.SO_LINGER, 0);
        } catch (IOException e) {
            LOG.trace("The channel is already closed", e);
        }
        close(channel);
    }

    private static void close(SocketChannel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            LOG.debug("Cannot close a connection", e);
        }
    }
}
