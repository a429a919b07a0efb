package org.skep.node.address;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.skep.daemon.Endpoint;

/** The network interfaces, name resolution and routes of this host. */
public interface HostNetworkInfo {

    /**
     * A network interface.
     *
     * @param loopback whether this is a loopback interface
     * @param up whether the interface is enabled and has a link
     */
    record Interface(String name, boolean loopback, boolean up, List<InetAddress> addresses) {
        public Interface {
            addresses = List.copyOf(addresses);
        }
    }

    /** Returns the interfaces in order of their index. */
    List<Interface> interfaces();

    List<InetAddress> resolve(String name) throws UnknownHostException;

    /** Returns the source address for packets to the endpoint, or empty if there is no route. */
    Optional<InetAddress> sourceAddressFor(Endpoint remote);

    /** Returns the implementation that queries the operating system. */
    static HostNetworkInfo local() {
        return new SystemNetworkInfo();
    }

    /** Queries the operating system. */
    final class SystemNetworkInfo implements HostNetworkInfo {

        @Override
        public List<Interface> interfaces() {
            try {
                return NetworkInterface.networkInterfaces()
                        .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
                        .map(nic -> new Interface(
                                nic.getName(),
                                isLoopback(nic),
                                isUp(nic),
                                nic.inetAddresses().toList()))
                        .toList();
            } catch (SocketException e) {
                return List.of();
            }
        }

        private static boolean isUp(NetworkInterface candidate) {
            try {
                return candidate.isUp();
            } catch (SocketException e) {
                return false;
            }
        }

        private static boolean isLoopback(NetworkInterface candidate) {
            try {
                return candidate.isLoopback();
            } catch (SocketException e) {
                return false;
            }
        }

        @Override
        public List<InetAddress> resolve(String name) throws UnknownHostException {
            return List.of(InetAddress.getAllByName(name));
        }

        @Override
        public Optional<InetAddress> sourceAddressFor(Endpoint remote) {
            // Connecting a datagram socket sends nothing. It only looks up the route.
            try (DatagramSocket probe = new DatagramSocket()) {
                probe.connect(new InetSocketAddress(InetAddress.getByName(remote.host()), remote.port()));
                return Optional.of(probe.getLocalAddress()).filter(address -> !address.isAnyLocalAddress());
            } catch (IOException | java.io.UncheckedIOException e) {
                return Optional.empty();
            }
        }
    }
}
