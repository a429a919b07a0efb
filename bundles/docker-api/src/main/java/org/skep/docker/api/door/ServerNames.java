package org.skep.docker.api.door;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLContext;
import org.skep.api.node.ApiCertificates;
import org.skep.api.node.NodeConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The server's certificate: clients compare its names with what they connect to, so it is made anew for a new address. */
final class ServerNames {

    private static final Logger LOG = LoggerFactory.getLogger(ServerNames.class);

    private final ApiCertificates certificates;
    private final NodeConfig config;
    private Set<String> names = Set.of();
    private long revision;
    private Optional<SSLContext> context = Optional.empty();

    ServerNames(ApiCertificates certificates, NodeConfig config) {
        this.certificates = certificates;
        this.config = config;
    }

    /** For a client that has come to this address. */
    synchronized SSLContext reachedAt(InetAddress address) {
        long present = certificates.revision();
        if (context.isEmpty() || present != revision || !names.contains(plain(address))) {
            revision = present;
            names = all();
            names.add(plain(address));
            context = Optional.of(certificates.server(names));
            LOG.info("the API's certificate is for {}", names);
        }
        return context.get();
    }

    private Set<String> all() {
        Set<String> all = new LinkedHashSet<>(List.of(config.hostname(), "localhost"));
        config.apiDoors().addresses().stream()
                .map(InetSocketAddress::getHostString)
                .forEach(all::add);
        try {
            NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .map(ServerNames::plain)
                    .forEach(all::add);
        } catch (SocketException e) {
            LOG.warn("the API's certificate lacks this host's addresses: {}", e.toString());
        }
        return all;
    }

    private static String plain(InetAddress address) {
        return address.getHostAddress().replaceFirst("%.*", "");
    }
}
