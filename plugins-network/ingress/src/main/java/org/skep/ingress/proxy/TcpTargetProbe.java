package org.skep.ingress.proxy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.network.NetworkDriver;
import org.skep.api.network.SwarmNetworks;
import org.skep.ingress.route.Site;
import org.skep.ingress.route.TargetProbe;
import org.skep.ingress.route.TaskProbe;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects to tasks as the proxy does. HAProxy's own results are not used, because a manager may run no proxy. All
 * references are optional, so that the commands that use this component are always available.
 */
@Component(service = {TargetProbe.class, TaskProbe.class})
public final class TcpTargetProbe implements TargetProbe, TaskProbe {

    private static final Logger LOG = LoggerFactory.getLogger(TcpTargetProbe.class);

    /** Applies to each of the two rounds. */
    private static final Duration TIMEOUT = Duration.ofMillis(800);

    private static final int MAX_CONNECTIONS = 2_000;

    private final AtomicReference<SwarmNetworks> networks = new AtomicReference<>();
    private volatile Optional<String> source = Optional.empty();

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void bindNetworks(SwarmNetworks service) {
        networks.set(service);
    }

    void unbindNetworks(SwarmNetworks service) {
        networks.compareAndSet(service, null);
    }

    /** Takes a {@link ServiceReference} and not the service, because getting the service would start the driver. */
    @Reference(
            service = NetworkDriver.class,
            target = "(skep.driver=overlay)",
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC)
    void bindOverlay(ServiceReference<NetworkDriver> driver) {
        if (driver.getProperty(NetworkDriver.SOURCE_ADDRESS) instanceof String address) {
            source = Optional.of(address);
        }
    }

    void unbindOverlay(ServiceReference<NetworkDriver> driver) {
        // Keep the source address, because overlay networks keep working while their driver is stopped.
    }

    @Override
    public Set<Site.Binding> findClosed(List<Site.Binding> bindings) {
        SwarmNetworks current = networks.get();
        if (current == null || !current.isCurrent()) {
            return Set.of();
        }
        TaskServers servers = new TaskServers(current.now(), source, Map.of());
        Map<Site.Binding, Set<Server>> candidates = new HashMap<>();
        for (Site.Binding binding : bindings) {
            // A task that this node cannot reach may accept connections from the other nodes.
            if (binding.route().port() != 0 && !servers.hasUnreachableTask(binding.serviceId())) {
                candidates.put(binding, servers.of(binding));
            }
        }
        candidates.values().removeIf(Set::isEmpty);
        try {
            // One connection is enough for a route that works.
            Set<Server> firstFailed =
                    probe(candidates.values().stream().map(all -> all.iterator().next()));
            candidates.values().removeIf(all -> all.stream().noneMatch(firstFailed::contains));
            Set<Server> failed = probe(candidates.values().stream().flatMap(Set::stream));
            candidates.values().removeIf(all -> !failed.containsAll(all));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot check the target ports of the routes", e);
        }
        return Set.copyOf(candidates.keySet());
    }

    @Override
    public Map<String, Integer> findClosedPorts(Collection<String> taskIds) {
        SwarmNetworks current = networks.get();
        if (current == null || !current.isCurrent()) {
            return Map.of();
        }
        Map<Server, Integer> ports = new TaskServers(current.now(), source, Map.of()).routePorts(taskIds);
        try {
            return probe(ports.keySet().stream()).stream()
                    .collect(Collectors.toMap(Server::taskId, ports::get, Math::min));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot check the ports of the new tasks", e);
        }
    }

    @Override
    public boolean allListen(Collection<String> taskIds) {
        SwarmNetworks current = networks.get();
        return current != null
                && current.isCurrent()
                && taskIds.stream().map(current.now().tasks()::get).allMatch(task -> task != null && task.serving())
                && findClosedPorts(taskIds).isEmpty();
    }

    /** Whether there are servers, and none of them accepts or refuses a connection. */
    static boolean allUnreachable(Collection<Server> servers) throws IOException {
        List<Server> probed = servers.stream().limit(MAX_CONNECTIONS).toList();
        Set<Server> refused = new HashSet<>();
        return !probed.isEmpty() && probe(probed.stream(), refused).containsAll(probed) && refused.isEmpty();
    }

    private static Set<Server> probe(Stream<Server> servers) throws IOException {
        return probe(servers, new HashSet<>());
    }

    /**
     * Connects to the servers in parallel, and returns the servers that refuse the connection or do not respond.
     *
     * @param refused receives the servers that refuse the connection
     */
    private static Set<Server> probe(Stream<Server> servers, Set<Server> refused) throws IOException {
        Set<Server> failed = new HashSet<>();
        List<SocketChannel> channels = new ArrayList<>();
        try (Selector selector = Selector.open()) {
            for (Server server : servers.distinct().limit(MAX_CONNECTIONS).toList()) {
                SocketChannel channel = SocketChannel.open();
                channels.add(channel);
                channel.configureBlocking(false);
                try {
                    if (!server.source().isEmpty()) {
                        channel.bind(new InetSocketAddress(server.source(), 0));
                    }
                    if (!channel.connect(new InetSocketAddress(server.address(), server.port()))) {
                        channel.register(selector, SelectionKey.OP_CONNECT, server);
                    }
                } catch (IOException e) {
                    LOG.debug("Cannot connect to task {}", server.taskId(), e);
                    failed.add(server);
                }
            }
            failed.addAll(awaitConnections(selector, refused));
        } finally {
            for (SocketChannel channel : channels) {
                channel.close();
            }
        }
        return failed;
    }

    /** Returns the servers whose connections were not established in time. */
    private static Set<Server> awaitConnections(Selector selector, Set<Server> refused) throws IOException {
        Set<Server> failed = new HashSet<>();
        Set<SelectionKey> pending = new HashSet<>(selector.keys());
        pending.forEach(key -> failed.add((Server) key.attachment()));
        long start = System.nanoTime();
        long remaining = TIMEOUT.toMillis();
        while (!pending.isEmpty() && remaining > 0) {
            selector.select(remaining);
            for (SelectionKey key : selector.selectedKeys()) {
                Server server = (Server) key.attachment();
                pending.remove(key);
                key.cancel();
                try {
                    if (((SocketChannel) key.channel()).finishConnect()) {
                        failed.remove(server);
                    }
                } catch (ConnectException e) {
                    refused.add(server);
                } catch (IOException e) {
                    LOG.debug("Cannot connect to task {}", server.taskId(), e);
                }
            }
            selector.selectedKeys().clear();
            remaining = TIMEOUT.toMillis() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
        }
        return failed;
    }
}
