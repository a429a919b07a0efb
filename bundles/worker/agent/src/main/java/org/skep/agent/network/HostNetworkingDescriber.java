package org.skep.agent.network;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.skep.api.network.HostRoutes;
import org.skep.api.network.LanRange;
import org.skep.daemon.NodeAddresses;
import org.skep.protocol.HostNetworking;
import org.skep.protocol.JoinedContainer;
import org.skep.protocol.LanRanges;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds the overlay networking part of the node description. The size of this part is limited, because every manager
 * stores the description.
 */
public final class HostNetworkingDescriber {

    private static final Logger LOG = LoggerFactory.getLogger(HostNetworkingDescriber.class);
    private static final int MAX_WARNINGS = 20;
    private static final int MAX_LAN_RANGES = 256;
    private static final int MAX_LINE_LENGTH = 300;

    /**
     * Limits the list of standalone containers to a few hundred. Containers that do not fit are reachable by address,
     * but not by name.
     */
    private static final int MAX_CONTAINER_BYTES = 32 << 10;

    private final HostRoutes routes = new HostRoutes();
    private final AtomicReference<NodeAddresses> addresses = new AtomicReference<>();
    private String resolvedName = "";
    private String resolvedAddress = "";

    public void set(NodeAddresses value) {
        addresses.set(value);
    }

    public void unset(NodeAddresses value) {
        addresses.compareAndSet(value, null);
    }

    /**
     * May block during a DNS lookup.
     *
     * @param providers the services that report this host's overlay capabilities
     * @param containers the standalone containers on overlay networks
     */
    public synchronized HostNetworking describe(
            List<org.skep.api.network.HostNetworking> providers,
            List<org.skep.api.network.SwarmNetworks.JoinedContainer> containers) {
        HostNetworking.Builder networking =
                HostNetworking.newBuilder().setDataAddress(dataAddress()).addAllSubnets(routes.ranges());
        providers.stream()
                .flatMap(provider -> provider.warnings().stream())
                .sorted()
                .limit(MAX_WARNINGS)
                .map(HostNetworkingDescriber::truncate)
                .forEach(networking::addWarnings);
        providers.stream()
                .map(provider -> truncate(provider.publicKey()))
                .filter(key -> !key.isEmpty())
                .findFirst()
                .ifPresent(networking::setPublicKey);
        // An obstacle is the reason why this host's tasks cannot join overlay networks.
        providers.stream()
                .map(provider -> truncate(provider.obstacle()))
                .filter(reason -> !reason.isEmpty())
                .findFirst()
                .ifPresent(networking::setObstacle);
        // Taken ports are routing mesh ports that another program uses on this host.
        providers.stream()
                .flatMap(provider -> provider.portsTaken().stream())
                .limit(MAX_WARNINGS)
                .map(NetworkMapper::port)
                .forEach(networking::addPortsTaken);
        providers.stream()
                .flatMap(provider -> provider.lanRanges().stream())
                .forEach(ranges -> addLanRanges(networking.getLanRangesBuilder(), ranges));
        int containerBytes = 0;
        for (var container : containers) {
            JoinedContainer message = NetworkMapper.container(container);
            containerBytes += message.getSerializedSize();
            if (containerBytes <= MAX_CONTAINER_BYTES) {
                networking.addContainers(message);
            }
        }
        return networking.build();
    }

    private static void addLanRanges(LanRanges.Builder message, List<LanRange> ranges) {
        ranges.stream()
                .limit(MAX_LAN_RANGES)
                .forEach(range -> message.addRangesBuilder()
                        .setEngineNetworkId(truncate(range.engineNetworkId()))
                        .setCidr(truncate(range.cidr())));
    }

    /**
     * Resolves the data path address. If the lookup fails, returns the last resolved address, so that a brief DNS
     * outage does not disconnect this host from the other hosts.
     */
    private String dataAddress() {
        NodeAddresses nodeAddresses = addresses.get();
        if (nodeAddresses == null || nodeAddresses.dataPath().isEmpty()) {
            return resolvedAddress;
        }
        try {
            InetAddress[] all = InetAddress.getAllByName(nodeAddresses.dataPath());
            resolvedAddress = Arrays.stream(all)
                    .filter(Inet4Address.class::isInstance)
                    .findFirst()
                    .orElse(all[0])
                    .getHostAddress();
            resolvedName = nodeAddresses.dataPath();
        } catch (UnknownHostException e) {
            LOG.warn("cannot resolve the data path address {}: {}", nodeAddresses.dataPath(), e.getMessage());
            if (!resolvedName.equals(nodeAddresses.dataPath())) {
                resolvedAddress = "";
            }
        }
        return resolvedAddress;
    }

    private static String truncate(String line) {
        return line.substring(0, Math.min(MAX_LINE_LENGTH, line.length()));
    }
}
