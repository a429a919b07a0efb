package org.skep.network.proxy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.time.Duration;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Proxies a published UDP port. All datagrams from one client go to the same task until the flow is idle. */
final class UdpProxyPort implements ProxyPort {

    private static final Logger LOG = LoggerFactory.getLogger(UdpProxyPort.class);

    /** The same as the Linux default for nf_conntrack_udp_timeout_stream. */
    private static final long IDLE_TIMEOUT_NANOS = Duration.ofSeconds(120).toNanos();

    /** A task that has stopped serving keeps its flows as long as the task replies at least this often. */
    private static final long DRAIN_TIMEOUT_NANOS = Duration.ofSeconds(5).toNanos();

    private final SelectorLoop loop;
    private final ByteBuffer buffer;
    private final ConnectionLimit connectionLimit;
    private final LongSupplier clock;
    private final InetSocketAddress source;
    private final DatagramChannel wildcardChannel = DatagramChannel.open();

    /**
     * One socket per host address, within the connection limit. The wildcard socket receives the rest, such as
     * broadcasts.
     */
    private final Map<InetAddress, DatagramChannel> channelsByAddress = new HashMap<>();

    private final RoundRobin roundRobin = new RoundRobin();
    private Set<InetSocketAddress> servingBackends = Set.of();
    private boolean resendsRefusedDatagrams;

    /** In access order, with the longest idle flow first. */
    private final Map<Client, Flow> flows = new LinkedHashMap<>(16, 0.75f, true);

    /** @param channel the socket that received the client's datagrams and must send the replies */
    private record Client(SocketAddress address, DatagramChannel channel) {}

    /**
     * @param clock in nanoseconds
     * @param source the local address to send to tasks from, or null for any
     */
    UdpProxyPort(
            SelectorLoop loop,
            ByteBuffer buffer,
            ConnectionLimit connectionLimit,
            LongSupplier clock,
            InetSocketAddress address,
            InetSocketAddress source)
            throws IOException {
        this.source = source;
        this.loop = loop;
        this.buffer = buffer;
        this.connectionLimit = connectionLimit;
        this.clock = clock;
        try {
            wildcardChannel.bind(address);
            loop.register(wildcardChannel, SelectionKey.OP_READ, () -> receive(wildcardChannel));
        } catch (IOException e) {
            wildcardChannel.close();
            throw e;
        }
    }

    /** Sends a refused datagram to the next backend. Each flow then keeps its last datagram until the first reply. */
    UdpProxyPort resendRefusedDatagrams() {
        resendsRefusedDatagrams = true;
        return this;
    }

    /**
     * Opens one socket per host address. A reply must come from the address that the client used, which a wildcard
     * socket cannot determine.
     *
     * @param hostAddresses this host's addresses
     */
    void setReplyAddresses(Set<InetAddress> hostAddresses) {
        channelsByAddress.entrySet().removeIf(entry -> {
            boolean removed = !hostAddresses.contains(entry.getKey());
            if (removed) {
                closeAddressChannel(entry.getValue());
            }
            return removed;
        });
        hostAddresses.stream()
                .filter(address -> !channelsByAddress.containsKey(address))
                .forEach(this::openAddressChannel);
    }

    /**
     * Opens a socket on one address of the wildcard socket's port. Both sockets have SO_REUSEADDR only during the bind,
     * so that no other program can share the port.
     */
    private void openAddressChannel(InetAddress address) {
        if (!connectionLimit.tryAcquireSpare()) {
            return;
        }
        try {
            DatagramChannel channel = DatagramChannel.open();
            try {
                wildcardChannel.setOption(StandardSocketOptions.SO_REUSEADDR, true);
                channel.setOption(StandardSocketOptions.SO_REUSEADDR, true);
                channel.bind(
                        new InetSocketAddress(address, wildcardChannel.socket().getLocalPort()));
                channel.setOption(StandardSocketOptions.SO_REUSEADDR, false);
                loop.register(channel, SelectionKey.OP_READ, () -> receive(channel));
                channelsByAddress.put(address, channel);
            } catch (IOException e) {
                channel.close();
                throw e;
            } finally {
                wildcardChannel.setOption(StandardSocketOptions.SO_REUSEADDR, false);
            }
        } catch (IOException e) {
            connectionLimit.release();
            LOG.debug("Cannot open a UDP socket on {}", address, e);
        }
    }

    private void closeAddressChannel(DatagramChannel channel) {
        close(channel);
        connectionLimit.release();
    }

    @Override
    public void setBackends(List<InetSocketAddress> backends) {
        roundRobin.setBackends(backends);
        servingBackends = Set.copyOf(backends);
    }

    @Override
    public void tick() {
        Iterator<Flow> oldestFirst = flows.values().iterator();
        while (oldestFirst.hasNext()) {
            Flow flow = oldestFirst.next();
            if (clock.getAsLong() - flow.lastUsed < IDLE_TIMEOUT_NANOS) {
                return;
            }
            oldestFirst.remove();
            flow.close();
        }
    }

    @Override
    public void close() {
        // End the flows too, because replies cannot be sent once the port is closed.
        List.copyOf(flows.values()).forEach(Flow::end);
        close(wildcardChannel);
        channelsByAddress.values().forEach(this::closeAddressChannel);
    }

    private void receive(DatagramChannel channel) {
        try {
            SocketAddress address = channel.receive(buffer.clear());
            if (address != null) {
                tick();
                Client client = new Client(address, channel);
                Flow flow = flows.get(client);
                if (flow != null && flow.isStale()) {
                    flow.end();
                    flow = null;
                }
                if (flow == null) {
                    flow = openFlow(client, roundRobin.nextCandidates());
                }
                if (flow != null) {
                    flow.send();
                }
            }
        } catch (IOException e) {
            LOG.debug("Cannot forward a datagram", e);
        }
    }

    /**
     * Opens a flow to the next backend. At the connection limit, first ends the longest idle flow. Returns null if
     * there is no backend, or no flow to end.
     */
    private Flow openFlow(Client client, Deque<InetSocketAddress> candidates) throws IOException {
        InetSocketAddress backend = candidates.poll();
        if (backend == null) {
            return null;
        }
        if (!connectionLimit.tryAcquire()) {
            if (flows.isEmpty()) {
                return null;
            }
            flows.values().iterator().next().end();
            connectionLimit.tryAcquire();
        }
        Flow flow = new Flow(client, backend, DatagramChannel.open());
        flow.fallbacks = resendsRefusedDatagrams ? candidates : null;
        flows.put(client, flow);
        flow.connect();
        return flow;
    }

    private static void close(DatagramChannel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            LOG.debug("Cannot close a UDP socket", e);
        }
    }

    /** The datagrams between one client and one task. */
    private final class Flow {

        private final Client client;
        private final InetSocketAddress backend;
        private final DatagramChannel taskChannel;
        private long lastUsed = clock.getAsLong();
        private long lastReply = lastUsed;

        /** The backends for a refused datagram, or null if the datagram is dropped. */
        private Deque<InetSocketAddress> fallbacks;

        private byte[] unanswered;

        Flow(Client client, InetSocketAddress backend, DatagramChannel taskChannel) {
            this.client = client;
            this.backend = backend;
            this.taskChannel = taskChannel;
        }

        void connect() throws IOException {
            try {
                taskChannel.bind(source).connect(backend);
                loop.register(taskChannel, SelectionKey.OP_READ, this::forwardReply);
            } catch (IOException e) {
                end();
                throw e;
            }
        }

        /**
         * Returns whether the client should move to another task. Otherwise it would keep sending to a dead host
         * indefinitely.
         */
        boolean isStale() {
            return !servingBackends.isEmpty()
                    && !servingBackends.contains(backend)
                    && clock.getAsLong() - lastReply >= DRAIN_TIMEOUT_NANOS;
        }

        void send() {
            lastUsed = clock.getAsLong();
            buffer.flip();
            if (fallbacks != null) {
                unanswered = new byte[buffer.remaining()];
                buffer.get(0, unanswered);
            }
            try {
                taskChannel.write(buffer);
            } catch (IOException e) {
                LOG.debug("Cannot send to a task", e);
                fail();
            }
        }

        private void fail() {
            end();
            try {
                Flow next = unanswered == null ? null : openFlow(client, fallbacks);
                if (next != null) {
                    buffer.clear().put(unanswered);
                    next.send();
                }
            } catch (IOException e) {
                LOG.debug("Cannot forward a datagram", e);
            }
        }

        void end() {
            if (flows.remove(client, this)) {
                close();
            }
        }

        void close() {
            UdpProxyPort.close(taskChannel);
            connectionLimit.release();
        }

        /** Moves this flow to the end of the access-ordered map. */
        private void markRecentlyUsed() {
            flows.get(client);
        }

        private void forwardReply() {
            try {
                if (taskChannel.read(buffer.clear()) < 0) {
                    return;
                }
            } catch (IOException e) {
                LOG.debug("Cannot receive from a task", e);
                fail();
                return;
            }
            fallbacks = null;
            unanswered = null;
            markRecentlyUsed();
            lastUsed = clock.getAsLong();
            lastReply = lastUsed;
            try {
                client.channel().send(buffer.flip(), client.address());
            } catch (IOException e) {
                LOG.debug("Cannot send a reply to {}", client.address(), e);
            }
        }
    }
}
