package org.skep.proxy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A UDP port of this host. What comes from one client goes to one task, until it has been silent. */
final class UdpPort implements ServedPort {

    private static final Logger LOG = LoggerFactory.getLogger(UdpPort.class);

    /** As Linux keeps such flows in mind: nf_conntrack_udp_timeout_stream. */
    private static final long IDLE_NANOS = Duration.ofSeconds(120).toNanos();

    /** A task that serves no more may finish what it has begun, as long as its answers are no further apart. */
    private static final long FINISHING_NANOS = Duration.ofSeconds(5).toNanos();

    private final EventLoop loop;
    private final ByteBuffer buffer;
    private final Budget budget;
    private final LongSupplier clock;
    private final InetSocketAddress source;
    private final DatagramChannel door = DatagramChannel.open();

    /** At single addresses of this host, as far as there is room. The other one has what else comes, such as broadcasts. */
    private final Map<InetAddress, DatagramChannel> sideDoors = new HashMap<>();

    private final Turns turns = new Turns();
    private Set<InetSocketAddress> serving = Set.of();

    /** The one that was silent for the longest time comes first. */
    private final Map<Client, Flow> flows = new LinkedHashMap<>(16, 0.75f, true);

    /** @param door through which it came, and expects its answers */
    private record Client(SocketAddress address, DatagramChannel door) {}

    /**
     * @param clock in nanoseconds
     * @param source to send to tasks from; null for any
     */
    UdpPort(
            EventLoop loop,
            ByteBuffer buffer,
            Budget budget,
            LongSupplier clock,
            InetSocketAddress address,
            InetSocketAddress source)
            throws IOException {
        this.source = source;
        this.loop = loop;
        this.buffer = buffer;
        this.budget = budget;
        this.clock = clock;
        try {
            door.bind(address);
            loop.register(door, SelectionKey.OP_READ, () -> receive(door));
        } catch (IOException e) {
            door.close();
            throw e;
        }
    }

    /**
     * Answers go out from the address that was asked: only a socket of one address knows which one that was.
     *
     * @param own addresses of this host
     */
    void answerFrom(Set<InetAddress> own) {
        sideDoors.entrySet().removeIf(each -> {
            boolean gone = !own.contains(each.getKey());
            if (gone) {
                closeSideDoor(each.getValue());
            }
            return gone;
        });
        own.stream().filter(address -> !sideDoors.containsKey(address)).forEach(this::openSideDoor);
    }

    /** Two sockets may share a port if both allow it; nobody else may. */
    private void openSideDoor(InetAddress address) {
        if (!budget.takeSpare()) {
            return;
        }
        try {
            DatagramChannel side = DatagramChannel.open();
            try {
                door.setOption(StandardSocketOptions.SO_REUSEADDR, true);
                side.setOption(StandardSocketOptions.SO_REUSEADDR, true);
                side.bind(new InetSocketAddress(address, door.socket().getLocalPort()));
                side.setOption(StandardSocketOptions.SO_REUSEADDR, false);
                loop.register(side, SelectionKey.OP_READ, () -> receive(side));
                sideDoors.put(address, side);
            } catch (IOException e) {
                side.close();
                throw e;
            } finally {
                door.setOption(StandardSocketOptions.SO_REUSEADDR, false);
            }
        } catch (IOException e) {
            budget.giveBack();
            LOG.debug("no socket for {} alone", address, e);
        }
    }

    private void closeSideDoor(DatagramChannel side) {
        close(side);
        budget.giveBack();
    }

    @Override
    public void lead(List<InetSocketAddress> places) {
        turns.set(places);
        serving = Set.copyOf(places);
    }

    @Override
    public void tick() {
        Iterator<Flow> oldest = flows.values().iterator();
        while (oldest.hasNext()) {
            Flow flow = oldest.next();
            if (clock.getAsLong() - flow.lastUsed < IDLE_NANOS) {
                return;
            }
            oldest.remove();
            flow.close();
        }
    }

    @Override
    public void close() {
        // Answers could not go out from the port any more.
        List.copyOf(flows.values()).forEach(Flow::end);
        close(door);
        sideDoors.values().forEach(this::closeSideDoor);
    }

    private void receive(DatagramChannel asked) {
        try {
            SocketAddress address = asked.receive(buffer.clear());
            if (address != null) {
                tick();
                Client client = new Client(address, asked);
                Flow flow = flows.get(client);
                if (flow != null && flow.isLost()) {
                    flow.end();
                    flow = null;
                }
                if (flow == null) {
                    flow = begin(client);
                }
                if (flow != null) {
                    flow.send();
                }
            }
        } catch (IOException e) {
            LOG.debug("a datagram was lost", e);
        }
    }

    /** @return null if nobody is there to answer */
    private Flow begin(Client client) throws IOException {
        InetSocketAddress place = turns.take().peek();
        if (place == null) {
            return null;
        }
        if (!budget.take()) {
            if (flows.isEmpty()) {
                return null;
            }
            flows.values().iterator().next().end();
            budget.take();
        }
        Flow flow = new Flow(client, place, DatagramChannel.open());
        flows.put(client, flow);
        flow.begin();
        return flow;
    }

    private static void close(DatagramChannel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            LOG.debug("closing", e);
        }
    }

    /** Between one client and one task. */
    private final class Flow {

        private final Client client;
        private final InetSocketAddress place;
        private final DatagramChannel task;
        private long lastUsed = clock.getAsLong();
        private long lastAnswered = lastUsed;

        Flow(Client client, InetSocketAddress place, DatagramChannel task) {
            this.client = client;
            this.place = place;
            this.task = task;
        }

        void begin() throws IOException {
            try {
                task.bind(source).connect(place);
                loop.register(task, SelectionKey.OP_READ, this::answer);
            } catch (IOException e) {
                end();
                throw e;
            }
        }

        /** Whether another task is to have what comes: a host that is gone would take it for ever. */
        boolean isLost() {
            return !serving.isEmpty()
                    && !serving.contains(place)
                    && clock.getAsLong() - lastAnswered >= FINISHING_NANOS;
        }

        void send() {
            lastUsed = clock.getAsLong();
            try {
                task.write(buffer.flip());
            } catch (IOException e) {
                LOG.debug("the task is gone", e);
                end();
            }
        }

        void end() {
            if (flows.remove(client, this)) {
                close();
            }
        }

        void close() {
            UdpPort.close(task);
            budget.giveBack();
        }

        private void answer() {
            try {
                if (task.read(buffer.clear()) < 0) {
                    return;
                }
            } catch (IOException e) {
                LOG.debug("the task is gone", e);
                end();
                return;
            }
            flows.get(client);
            lastUsed = clock.getAsLong();
            lastAnswered = lastUsed;
            try {
                client.door().send(buffer.flip(), client.address());
            } catch (IOException e) {
                LOG.debug("{} gets no answer", client.address(), e);
            }
        }
    }
}
