package org.skep.network.dns;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.SkepException;
import org.skep.api.file.IoReasons;
import org.skep.api.network.NameServer;
import org.skep.api.network.SwarmNetworks;
import org.skep.api.runtime.EngineSettings;
import org.skep.api.util.Threads;

/**
 * The DNS server for service discovery. Answers depend on the client: a task resolves only the names on its own
 * networks.
 */
@Component
public final class SwarmNameServer implements NameServer {

    private static final int PORT = 53;
    private static final int CLOSE_TIMEOUT_SECONDS = 2;

    private final int port;
    private final DnsForwarder forwarder;
    private final SwarmNetworks networks;
    private final HostNameServers hostNameServers;
    private final NetworkMapWaiter waiter;
    private final Map<InetAddress, DnsListeners> listenersByAddress = new ConcurrentHashMap<>();
    private final ExecutorService connectionExecutor = Threads.unboundedPool("dns");

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    volatile EngineSettings engine;

    @Activate
    public SwarmNameServer(@Reference SwarmNetworks networks) {
        this(networks, PORT, Path.of("/etc/resolv.conf"));
    }

    /** @param port the default port of this server, and the port of upstream servers */
    SwarmNameServer(SwarmNetworks networks, int port, Path resolvConf) {
        this.port = port;
        this.forwarder = new DnsForwarder(port, listenersByAddress::containsKey);
        this.networks = networks;
        this.hostNameServers = new HostNameServers(
                resolvConf,
                () -> Optional.ofNullable(engine)
                        .map(settings -> settings.values("dns"))
                        .orElse(List.of()));
        this.waiter = new NetworkMapWaiter(networks);
    }

    @Override
    public Listening listen(InetAddress address) {
        return listen(address, port);
    }

    @Override
    public Listening listen(InetAddress address, int preferredPort) {
        DnsListeners listeners = bind(address, preferredPort);
        listenersByAddress.put(address, listeners);
        listeners.start();
        return new Listening() {
            @Override
            public int port() {
                return preferredPort;
            }

            @Override
            public void close() {
                listenersByAddress.remove(address, listeners);
                listeners.close();
            }
        };
    }

    @Deactivate
    void close() throws InterruptedException {
        listenersByAddress.values().forEach(DnsListeners::close);
        waiter.close();
        forwarder.close();
        connectionExecutor.shutdownNow();
        connectionExecutor.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private DnsListeners bind(InetAddress address, int listenPort) {
        DnsResponder responder =
                new DnsResponder(new QueryHandler(networks, hostNameServers, forwarder, waiter, address));
        try {
            return new DnsListeners(new InetSocketAddress(address, listenPort), responder, connectionExecutor);
        } catch (IOException e) {
            throw SkepException.resource(
                    "NAME_SERVER_PORT",
                    "cannot start the DNS server on " + address.getHostAddress() + " port " + listenPort + ": "
                            + IoReasons.of(e),
                    "stop the program that uses this port (find it with \"ss -lnptu\")",
                    e);
        }
    }
}
