package org.skep.overlay;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.api.network.NameServer;
import org.skep.api.network.NameServer.Listening;
import org.skep.overlay.config.OverlayNetwork;
import org.skep.overlay.routing.PolicyRouting;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the DNS server listening while this host has overlay networks and a {@link NameServer} service is registered.
 * {@code DnsRedirectRules} redirects queries to the server.
 */
public final class DnsServerBinding {

    /**
     * The server's port. It is not 53, because the engine binds a published port on all addresses, so a listener on
     * port 53 would keep containers from publishing that port.
     */
    public static final int PORT = 2353;

    private static final Logger LOG = LoggerFactory.getLogger(DnsServerBinding.class);

    private Optional<NameServer> server = Optional.empty();
    private Optional<Listening> listening = Optional.empty();
    private List<OverlayNetwork> servedNetworks = List.of();
    private List<String> failures = List.of();

    synchronized void update(Optional<NameServer> currentServer, Collection<OverlayNetwork> overlays) {
        if (!currentServer.equals(server) || overlays.isEmpty()) {
            listening.ifPresent(Listening::close);
            listening = Optional.empty();
        }
        server = currentServer;
        servedNetworks = List.copyOf(overlays);
        failures = List.of();
        if (listening.isEmpty() && server.isPresent() && !overlays.isEmpty()) {
            try {
                listening = Optional.of(server.get().listen(InetAddress.getByName(PolicyRouting.SOURCE), PORT));
            } catch (SkepException | UnknownHostException e) {
                LOG.debug("Cannot start the DNS server", e);
                failures = List.of("tasks on this host cannot resolve service names: " + e.getMessage());
            }
        }
    }

    synchronized boolean isServed(OverlayNetwork overlay) {
        return listening.isPresent() && servedNetworks.contains(overlay);
    }

    synchronized int port() {
        return listening.map(Listening::port).orElse(PORT);
    }

    synchronized List<String> warnings() {
        return failures;
    }
}
