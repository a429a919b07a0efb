package org.skep.overlay.config;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.nio.channels.NetworkChannel;
import java.nio.channels.SocketChannel;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.skep.api.runtime.PublishedPort;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reserves this host's routing mesh ports. The firewall rules would silently take traffic away from a program that
 * listens on a published port. So each port is first bound without listening, which detects conflicts and prevents new
 * ones.
 */
public final class PortReservations implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(PortReservations.class);

    /**
     * The DNS port. If a service publishes this port, the port is reserved on 127.0.0.1 only, because the host's DNS
     * servers may use the port on other addresses.
     */
    public static final int DNS_PORT = 53;

    private static final Closeable NO_SOCKET = () -> {};

    private final Map<IngressPort, Closeable> reserved = new HashMap<>();
    private volatile Set<IngressPort> conflicts = Set.of();

    /** Reserves exactly the given ports, and returns those that could be reserved. */
    public Set<IngressPort> reserve(Set<IngressPort> requested) {
        for (Iterator<Map.Entry<IngressPort, Closeable>> entries =
                        reserved.entrySet().iterator();
                entries.hasNext(); ) {
            Map.Entry<IngressPort, Closeable> port = entries.next();
            if (!requested.contains(port.getKey())) {
                release(port.getValue());
                entries.remove();
            }
        }
        Set<IngressPort> inUse =
                new TreeSet<>(Comparator.comparingInt(IngressPort::number).thenComparing(IngressPort::protocol));
        for (IngressPort port : requested) {
            if (!reserved.containsKey(port)) {
                try {
                    reserved.put(port, bind(port));
                } catch (IOException e) {
                    inUse.add(port);
                }
            }
        }
        if (!inUse.equals(conflicts)) {
            inUse.stream()
                    .filter(port -> !conflicts.contains(port))
                    .forEach(port -> LOG.warn("{}", conflictWarning(port)));
            conflicts = inUse;
        }
        return Set.copyOf(reserved.keySet());
    }

    /** Binds IPv4 only. Clients that try IPv6 first are refused immediately and fall back to IPv4. */
    private static Closeable bind(IngressPort port) throws IOException {
        if (port.protocol() == PublishedPort.Protocol.SCTP) {
            return NO_SOCKET;
        }
        NetworkChannel channel = port.protocol() == PublishedPort.Protocol.TCP
                ? SocketChannel.open(StandardProtocolFamily.INET)
                : DatagramChannel.open(StandardProtocolFamily.INET);
        try {
            // SO_REUSEADDR lets the bind succeed despite connections in TIME_WAIT. Clearing the option afterwards stops
            // other programs from binding the port.
            channel.setOption(StandardSocketOptions.SO_REUSEADDR, port.protocol() == PublishedPort.Protocol.TCP);
            channel.bind(new InetSocketAddress(port.number() == DNS_PORT ? "127.0.0.1" : "0.0.0.0", port.number()));
            channel.setOption(StandardSocketOptions.SO_REUSEADDR, false);
            return channel;
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    private static void release(Closeable socket) {
        try {
            socket.close();
        } catch (IOException e) {
            LOG.debug("Cannot release a published port", e);
        }
    }

    /** Returns a warning for each published port that another program uses. */
    public List<String> warnings() {
        return conflicts.stream().map(PortReservations::conflictWarning).toList();
    }

    public List<PublishedPort> conflicts() {
        return conflicts.stream()
                .map(port -> new PublishedPort(port.protocol(), 0, port.number()))
                .toList();
    }

    private static String conflictWarning(IngressPort port) {
        return "port " + port + " is in use on this host: it is not routed to the service that publishes it";
    }

    @Override
    public void close() {
        reserve(Set.of());
    }
}
