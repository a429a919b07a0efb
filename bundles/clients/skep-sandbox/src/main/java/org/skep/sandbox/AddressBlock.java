package org.skep.sandbox;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The loopback addresses and ports of one sandbox. Each process node has its own address. Container nodes have their own
 * ports instead, because macOS has only the address 127.0.0.1.
 */
record AddressBlock(int number, boolean containers) {

    static final int FIRST = 10;
    static final int LAST = 250;
    static final String LOCALHOST = "127.0.0.1";

    String host(String node) {
        return host(Settings.numberOf(node));
    }

    private String host(int offset) {
        return containers ? LOCALHOST : "127.0." + number + "." + offset;
    }

    /** For process nodes, also the port of the manager. */
    int firstPort() {
        return containers ? 15_000 + 20 * number : 12_000 + 10 * number;
    }

    int sshPort(String node) {
        return firstPort() + (containers ? Settings.numberOf(node) : 2);
    }

    /** Only for container nodes. */
    int dashboardPort(String node) {
        return sshPort(node) + 10;
    }

    /** Returns a socket that keeps other sandboxes from choosing this block, unless another sandbox has the block. */
    Optional<ServerSocketChannel> reserve() throws IOException {
        return listen(new InetSocketAddress(host(254), firstPort()));
    }

    boolean isFree() throws IOException {
        List<InetSocketAddress> addresses = Settings.nodeNames(Settings.MAX_NODES).stream()
                .flatMap(node -> (containers
                                ? Stream.of(sshPort(node), dashboardPort(node))
                                : Stream.of(firstPort(), firstPort() + 1, sshPort(node)))
                        .map(port -> new InetSocketAddress(host(node), port)))
                .toList();
        for (InetSocketAddress address : addresses) {
            Optional<ServerSocketChannel> socket = listen(address);
            if (socket.isEmpty()) {
                return false;
            }
            socket.get().close();
        }
        return true;
    }

    private static Optional<ServerSocketChannel> listen(InetSocketAddress address) throws IOException {
        ServerSocketChannel socket = ServerSocketChannel.open();
        try {
            return Optional.of(socket.bind(address));
        } catch (IOException _) {
            socket.close();
            return Optional.empty();
        }
    }
}
