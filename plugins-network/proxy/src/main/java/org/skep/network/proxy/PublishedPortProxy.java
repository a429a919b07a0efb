package org.skep.network.proxy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.file.IoReasons;
import org.skep.api.network.HostNetworking;
import org.skep.api.network.NetworkDriver;
import org.skep.api.network.NetworkMap;
import org.skep.api.network.SwarmNetworks;
import org.skep.api.node.NodeConfig;
import org.skep.api.runtime.PublishedPort.Protocol;
import org.skep.network.proxy.PortRoutes.ListenAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Listens on the swarm's published ports and proxies each connection to a task. While the overlay driver is active, the
 * kernel routes IPv4 traffic, and the proxy serves only IPv6 clients. The kernel cannot route those clients, because
 * published ports map to the tasks' IPv4 addresses.
 */
@Component(service = HostNetworking.class, immediate = true)
public final class PublishedPortProxy implements HostNetworking {

    private static final Logger LOG = LoggerFactory.getLogger(PublishedPortProxy.class);

    private static final int BUFFER_BYTES = 1 << 17;

    private final SwarmNetworks networks;
    private final Optional<String> publishAddress;
    private final LongSupplier clock;
    private final SelectorLoop loop = new SelectorLoop(this::tick, this::hasPublishedPorts);
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
    private final ConnectionLimit connectionLimit;
    private final HostAddresses addresses;
    private final Map<ListenAddress, ProxyPort> openPorts = new HashMap<>();
    private List<InetAddress> servedIpv6Addresses = List.of();
    private boolean hasPublishedPorts;
    private SwarmNetworks.Follower networkSubscription;
    private volatile ServiceReference<NetworkDriver> overlayDriver;
    private volatile Optional<NetworkMap> appliedMap = Optional.empty();
    private volatile List<String> warnings = List.of();

    @Activate
    public PublishedPortProxy(@Reference SwarmNetworks networks, @Reference NodeConfig config) {
        this(
                networks,
                config.publishAddress(),
                System::nanoTime,
                new HostAddresses(Path.of("/proc/net")),
                ConnectionLimit.ofThisProcess());
    }

    /** @param clock in nanoseconds */
    PublishedPortProxy(
            SwarmNetworks networks,
            Optional<String> publishAddress,
            LongSupplier clock,
            HostAddresses addresses,
            ConnectionLimit connectionLimit) {
        this.networks = networks;
        this.publishAddress = publishAddress;
        this.clock = clock;
        this.addresses = addresses;
        this.connectionLimit = connectionLimit;
    }

    /**
     * Starts serving. Declarative Services calls this method after binding the overlay driver, if that driver is
     * installed.
     */
    @Activate
    void start() {
        networkSubscription = networks.follow(() -> loop.execute(this::reconcile), () -> appliedMap);
        loop.execute(this::reconcile);
    }

    /**
     * Releases the IPv4 ports before the overlay driver reserves them. Takes a {@link ServiceReference} and not the
     * service, because getting the service would start the driver.
     */
    @Reference(
            service = NetworkDriver.class,
            target = "(skep.driver=overlay)",
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC)
    void bindDataPlane(ServiceReference<NetworkDriver> driver) throws InterruptedException {
        overlayDriver = driver;
        loop.call(this::reconcile);
    }

    void unbindDataPlane(ServiceReference<NetworkDriver> driver) {
        if (driver.equals(overlayDriver)) {
            overlayDriver = null;
            loop.execute(this::reconcile);
        }
    }

    @Deactivate
    void close() throws InterruptedException {
        networkSubscription.close();
        loop.close();
    }

    @Override
    public List<String> warnings() {
        return warnings;
    }

    private boolean hasPublishedPorts() {
        return hasPublishedPorts;
    }

    /** Runs the ports' timers. Also retries ports that could not be bound, and follows changes of host addresses. */
    private void tick() {
        openPorts.values().forEach(ProxyPort::tick);
        if (!warnings.isEmpty() || overlayDriver != null && !servedIpv6Addresses.equals(addresses.ipv6())) {
            reconcile();
        } else {
            updateUdpReplyAddresses();
        }
    }

    private void reconcile() {
        NetworkMap map = networks.now();
        hasPublishedPorts = map.services().values().stream()
                .anyMatch(service -> !service.ports().isEmpty());
        Map<ListenAddress, List<InetSocketAddress>> routes = routes(map);
        openPorts.entrySet().removeIf(entry -> {
            boolean obsolete = !routes.containsKey(entry.getKey());
            if (obsolete) {
                entry.getValue().close();
            }
            return obsolete;
        });
        List<String> problems = new ArrayList<>();
        routes.forEach((listenAddress, backends) -> {
            try {
                if (!openPorts.containsKey(listenAddress)) {
                    openPorts.put(listenAddress, bind(listenAddress));
                }
                openPorts.get(listenAddress).setBackends(backends);
            } catch (IOException e) {
                problems.add(bindWarning(listenAddress, e));
            }
        });
        appliedMap = Optional.of(map);
        Collections.sort(problems);
        if (!problems.equals(warnings)) {
            problems.forEach(LOG::warn);
            warnings = List.copyOf(problems);
        }
        updateUdpReplyAddresses();
    }

    private void updateUdpReplyAddresses() {
        List<UdpProxyPort> ports = openPorts.entrySet().stream()
                .filter(entry -> entry.getKey().address().getAddress().isAnyLocalAddress())
                .map(Map.Entry::getValue)
                .filter(UdpProxyPort.class::isInstance)
                .map(UdpProxyPort.class::cast)
                .toList();
        if (!ports.isEmpty()) {
            Set<InetAddress> hostAddresses = addresses.all();
            ports.forEach(port -> port.setReplyAddresses(hostAddresses));
        }
    }

    private Map<ListenAddress, List<InetSocketAddress>> routes(NetworkMap map) {
        if (overlayDriver == null) {
            return publishAddress.map(address -> PortRoutes.on(address, map)).orElseGet(() -> PortRoutes.of(map));
        }
        servedIpv6Addresses = addresses.ipv6();
        return PortRoutes.forIpv6(map, servedIpv6Addresses);
    }

    private static String bindWarning(ListenAddress listenAddress, IOException reason) {
        InetAddress address = listenAddress.address().getAddress();
        return "published port " + listenAddress.address().getPort() + "/"
                + listenAddress.protocol().name().toLowerCase(Locale.ROOT) + " is not served "
                + (address.isAnyLocalAddress() ? "on this host" : "on " + address.getHostAddress()) + ": "
                + IoReasons.of(reason);
    }

    private ProxyPort bind(ListenAddress listenAddress) throws IOException {
        if (listenAddress.protocol() == Protocol.SCTP) {
            throw new IOException("the proxy supports only TCP and UDP");
        }
        return listenAddress.protocol() == Protocol.TCP
                ? new TcpProxyPort(loop, buffer, connectionLimit, listenAddress.address(), source())
                : new UdpProxyPort(loop, buffer, connectionLimit, clock, listenAddress.address(), source());
    }

    /** The address from which the network driver routes connections to tasks; null if any address works. */
    private InetSocketAddress source() {
        ServiceReference<NetworkDriver> driver = overlayDriver;
        return driver != null && driver.getProperty(NetworkDriver.SOURCE_ADDRESS) instanceof String address
                ? new InetSocketAddress(address, 0)
                : null;
    }
}
