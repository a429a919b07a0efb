package org.skep.network.proxy;

import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;

/** The proxy for one port, for {@code skep-sandbox}. Its backends are nodes, of which only some may have the port. */
public final class PortForwarder implements Closeable {

    private static final int BUFFER_BYTES = 1 << 16;

    /** The nodes are on this machine, so only a lost task takes longer. */
    private static final int CONNECT_TIMEOUT_TICKS = 1;

    private final Supplier<List<InetSocketAddress>> backends;
    private final SelectorLoop loop = new SelectorLoop(this::tick, () -> false);
    private ProxyPort port;

    private PortForwarder(Supplier<List<InetSocketAddress>> backends) {
        this.backends = backends;
    }

    /** @param backends called about once a second */
    public static PortForwarder open(InetSocketAddress address, boolean tcp, Supplier<List<InetSocketAddress>> backends)
            throws IOException, InterruptedException {
        PortForwarder forwarder = new PortForwarder(backends);
        FutureTask<Void> bind = new FutureTask<>(() -> {
            forwarder.bind(address, tcp);
            return null;
        });
        forwarder.loop.execute(bind);
        try {
            bind.get();
            return forwarder;
        } catch (ExecutionException e) {
            forwarder.close();
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e);
        }
    }

    private void bind(InetSocketAddress address, boolean tcp) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
        ConnectionLimit limit = ConnectionLimit.ofThisProcess();
        port = tcp
                ? new TcpProxyPort(loop, buffer, limit, address, null).withConnectTimeout(CONNECT_TIMEOUT_TICKS)
                : new UdpProxyPort(loop, buffer, limit, System::nanoTime, address, null).resendRefusedDatagrams();
        tick();
    }

    private void tick() {
        if (port != null) {
            List<InetSocketAddress> current = backends.get();
            port.setBackends(current);
            if (port instanceof TcpProxyPort tcp) {
                // A killed container does not close its connections, so a browser would wait for them.
                tcp.abortConnectionsExcept(current);
            }
            port.tick();
        }
    }

    /** Also ends the connections. */
    @Override
    public void close() throws InterruptedIOException {
        try {
            loop.close();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }
}
