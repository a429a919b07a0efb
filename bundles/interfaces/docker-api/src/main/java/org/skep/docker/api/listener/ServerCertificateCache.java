package org.skep.docker.api.listener;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLContext;
import org.skep.api.node.NodeConfig;
import org.skep.daemon.ApiCertificates;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches the API's server certificate. Clients verify the address that they connect to, so the certificate is reissued
 * when a client connects to a new address.
 */
final class ServerCertificateCache {

    private static final Logger LOG = LoggerFactory.getLogger(ServerCertificateCache.class);

    private final ApiCertificates certificates;
    private final NodeConfig config;
    private Set<String> subjectAltNames = Set.of();

    /** The value of {@link ApiCertificates#revision} when the cached certificate was issued. */
    private long revision;

    private Optional<SSLContext> context = Optional.empty();

    ServerCertificateCache(ApiCertificates certificates, NodeConfig config) {
        this.certificates = certificates;
        this.config = config;
    }

    /** Returns a TLS context whose certificate is valid for the local address that a client has connected to. */
    synchronized SSLContext contextFor(InetAddress address) {
        long currentRevision = certificates.revision();
        if (context.isEmpty() || currentRevision != revision || !subjectAltNames.contains(withoutScope(address))) {
            revision = currentRevision;
            subjectAltNames = collectNames();
            subjectAltNames.add(withoutScope(address));
            context = Optional.of(certificates.server(subjectAltNames));
            LOG.info("Issued the API server certificate for {}", subjectAltNames);
        }
        return context.get();
    }

    private Set<String> collectNames() {
        Set<String> result = new LinkedHashSet<>(List.of(config.hostname(), "localhost"));
        // Add the host names from --api-addr.
        config.apiEndpoints().addresses().stream()
                .map(InetSocketAddress::getHostString)
                .forEach(result::add);
        try {
            NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .map(ServerCertificateCache::withoutScope)
                    .forEach(result::add);
        } catch (SocketException e) {
            LOG.warn("Cannot add this host's addresses to the API server certificate: {}", e.toString());
        }
        return result;
    }

    private static String withoutScope(InetAddress address) {
        return address.getHostAddress().replaceFirst("%.*", "");
    }
}
