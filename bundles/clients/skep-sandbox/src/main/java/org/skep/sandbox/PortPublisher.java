package org.skep.sandbox;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The background process of a sandbox. Opens the swarm's published ports on localhost, until the sandbox is removed.
 * Also reserves the sandbox's addresses, because stopped nodes need their addresses again.
 */
public final class PortPublisher {

    static final String READY = "ready";

    private static final int MAX_PORTS = 50;
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);
    private static final Duration IDLE_INTERVAL = Duration.ofSeconds(10);
    private static final String IN_USE = "another program on this machine uses the port";

    private final SandboxDirectory directory;
    private final Nodes nodes;
    private final Map<Port, Closeable> openPorts = new HashMap<>();
    private final Map<Port, String> errors = new HashMap<>();
    private String applied = "";
    private Optional<String> reported = Optional.empty();
    private boolean outdated;
    private long appliedAt;

    private PortPublisher(SandboxDirectory directory, Nodes nodes) {
        this.directory = directory;
        this.nodes = nodes;
    }

    /** Prints one line: {@link #READY}, or an error. */
    public static void main(String[] arguments) throws InterruptedException {
        try {
            Context context = Context.ofThisProcess(Context.configuredTimeout());
            try (ServerSocketChannel _ = reserve(context.directory())) {
                Nodes nodes = Nodes.of(context, context.directory().settings());
                if (nodes instanceof ContainerNodes containers) {
                    containers.ports().openNodeEndpoints();
                }
                System.out.println(READY);
                new PortPublisher(context.directory(), nodes).run();
            }
        } catch (IOException e) {
            System.out.println(SandboxException.describe(e));
        }
        System.exit(0);
    }

    /** Chooses the addresses of a new sandbox. The command that starts this process holds the sandbox's lock. */
    private static ServerSocketChannel reserve(SandboxDirectory directory) throws IOException, InterruptedException {
        Settings settings = directory.settings();
        if (settings.block() != 0) {
            // A publisher that has just been killed can still have the socket.
            for (int attempt = 0; attempt < 20; attempt++) {
                Optional<ServerSocketChannel> socket = settings.addresses().reserve();
                if (socket.isPresent()) {
                    return socket.get();
                }
                Thread.sleep(100);
            }
            throw new SandboxException("cannot use the port "
                    + settings.addresses().firstPort() + " again: remove the other sandbox that uses the port");
        }
        for (int number = AddressBlock.FIRST; number <= AddressBlock.LAST; number++) {
            Settings candidate = settings.withBlock(number);
            Optional<ServerSocketChannel> socket = candidate.addresses().reserve();
            if (socket.isPresent()) {
                if (candidate.addresses().isFree()) {
                    directory.save(candidate);
                    return socket.get();
                }
                socket.get().close();
            }
        }
        throw new SandboxException("cannot find free ports for the nodes on any loopback address");
    }

    private void run() throws InterruptedException {
        String lastFailure = "";
        while (directory.hasSandbox()) {
            try {
                String requested =
                        nodes.awaitRequestedPorts(applied, errors.isEmpty() ? IDLE_INTERVAL : RETRY_INTERVAL);
                for (Port port : nodes.findLost(openPorts.keySet())) {
                    outdated = true;
                    openPorts.get(port).close();
                    openPorts.remove(port);
                }
                boolean changed = outdated || !requested.equals(applied);
                if (changed || (!errors.isEmpty() && System.nanoTime() - appliedAt >= RETRY_INTERVAL.toNanos())) {
                    // Only the check for another program is cheap enough to repeat without a change.
                    errors.values().removeIf(error -> changed || error.equals(IN_USE));
                    try (FileChannel _ = directory.lock()) {
                        apply(requested);
                    }
                }
            } catch (IOException e) {
                // The same outage may have caused the errors of ports.
                outdated = true;
                String failure = SandboxException.describe(e);
                if (!failure.equals(lastFailure)) {
                    System.err.println(failure);
                }
                lastFailure = failure;
                Thread.sleep(RETRY_INTERVAL);
            }
        }
    }

    private void apply(String requested) throws IOException, InterruptedException {
        Map<String, Port> portsByLine = new LinkedHashMap<>();
        requested
                .lines()
                .filter(line -> line.matches("\\d{1,5}/(tcp|udp)\t.*"))
                .forEach(line -> portsByLine.put(line, Port.parse(line.substring(0, line.indexOf('\t')))));
        Set<Port> ports = Set.copyOf(portsByLine.values());
        for (Port port : List.copyOf(openPorts.keySet())) {
            if (!ports.contains(port)) {
                openPorts.get(port).close();
                openPorts.remove(port);
            }
        }
        StringBuilder status = new StringBuilder();
        for (Map.Entry<String, Port> line : portsByLine.entrySet()) {
            Port port = line.getValue();
            if (!openPorts.containsKey(port) && !errors.containsKey(port)) {
                open(port);
            }
            status.append(line.getKey() + "\t" + errors.getOrDefault(port, "") + "\n");
        }
        Optional<String> current = Optional.of(status.toString());
        if (!current.equals(reported)) {
            directory.write("ports", current.get());
            nodes.writeExchangeFile("ports", current.get());
            reported = current;
        }
        applied = requested;
        outdated = false;
        appliedAt = System.nanoTime();
    }

    private void open(Port port) throws InterruptedException {
        try {
            if (openPorts.size() >= MAX_PORTS) {
                errors.put(port, "the sandbox opens at most " + MAX_PORTS + " ports");
            } else if (port.isInUse()) {
                errors.put(port, IN_USE);
            } else {
                openPorts.put(port, nodes.open(port));
            }
        } catch (IOException e) {
            errors.put(port, SandboxException.describe(e).lines().findFirst().orElse("unknown error"));
        }
    }
}
