package org.skep.runtime.process;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.api.runtime.PublishedPort;

/**
 * Allocates host ports to tasks. A task binds its port some time after starting, so a port counts as taken from the
 * moment the port is allocated.
 */
final class HostPortAllocator {

    private static final int MAX_ATTEMPTS = 100;

    private final Map<String, String> taskIdByPort = new HashMap<>();
    private final Optional<String> address;

    /** @param address the address on which tasks must listen; empty for all addresses */
    HostPortAllocator(Optional<String> address) {
        this.address = address;
    }

    Optional<String> address() {
        return address;
    }

    /**
     * Allocates the task's host ports. Chooses a free port for each entry without a published port, and checks that the
     * other ports are free.
     */
    synchronized List<PublishedPort> claim(String taskId, List<PublishedPort> requested) {
        List<PublishedPort> claimed = new ArrayList<>();
        try {
            for (PublishedPort port : requested) {
                PublishedPort chosen = port.published() == 0 ? chooseFreePort(port) : requireFree(port);
                taskIdByPort.put(key(chosen), taskId);
                claimed.add(chosen);
            }
        } catch (SkepException e) {
            release(taskId);
            throw e;
        }
        return claimed;
    }

    /** Registers the ports of a task that a previous daemon run started. */
    synchronized void adopt(String taskId, List<PublishedPort> ports) {
        ports.forEach(port -> taskIdByPort.put(key(port), taskId));
    }

    synchronized void release(String taskId) {
        taskIdByPort.values().removeIf(taskId::equals);
    }

    private PublishedPort requireFree(PublishedPort port) {
        if (taskIdByPort.containsKey(key(port)) || !isFree(port)) {
            throw SkepException.resource(
                    "PORT_IN_USE",
                    "port " + key(port) + " is already in use on this host",
                    "publish a different port",
                    null);
        }
        return port;
    }

    private PublishedPort chooseFreePort(PublishedPort port) {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            PublishedPort candidate = new PublishedPort(port.protocol(), port.target(), tryBind(port.protocol(), 0));
            if (candidate.published() > 0 && !taskIdByPort.containsKey(key(candidate))) {
                return candidate;
            }
        }
        throw SkepException.resource("NO_FREE_PORT", "there is no free port on this host", "", null);
    }

    private boolean isFree(PublishedPort port) {
        return tryBind(port.protocol(), port.published()) > 0;
    }

    /**
     * Binds the port and closes it again.
     *
     * @param port 0 for any free port
     * @return the port that was bound, or -1 if the bind failed
     */
    private int tryBind(PublishedPort.Protocol protocol, int port) {
        InetSocketAddress local = new InetSocketAddress(address.orElse("0.0.0.0"), port);
        if (protocol == PublishedPort.Protocol.UDP) {
            try (DatagramSocket socket = new DatagramSocket(local)) {
                return socket.getLocalPort();
            } catch (IOException e) {
                return -1;
            }
        }
        try (ServerSocket socket = new ServerSocket(port, 0, local.getAddress())) {
            return socket.getLocalPort();
        } catch (IOException e) {
            return -1;
        }
    }

    private static String key(PublishedPort port) {
        return port.published() + "/" + port.protocol().name().toLowerCase(Locale.ROOT);
    }

    /** Formats the ports for the task's {@code ports} file, one port per line. */
    static String format(List<PublishedPort> ports) {
        StringBuilder text = new StringBuilder();
        ports.forEach(port -> text.append(port.protocol())
                .append(' ')
                .append(port.target())
                .append(' ')
                .append(port.published())
                .append('\n'));
        return text.toString();
    }

    List<PublishedPort> parse(String text) {
        return text.lines()
                .map(line -> line.split(" "))
                .map(words -> new PublishedPort(
                        PublishedPort.Protocol.valueOf(words[0]),
                        Integer.parseInt(words[1]),
                        Integer.parseInt(words[2]),
                        address.orElse("")))
                .toList();
    }
}
