package org.skep.overlay.ipv6;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.skep.api.network.Cidr;
import org.skep.api.network.NetworkMap;
import org.skep.api.network.NetworkMap.Attachment;
import org.skep.overlay.config.MacAddresses;
import org.skep.overlay.config.OverlayNetwork;

/**
 * The IPv6 addresses on one network.
 *
 * @param remote MAC addresses of the endpoints on other hosts, derived from their IPv4 addresses
 * @param local the addresses of this host's tasks
 * @param vips the addresses of serving tasks, by virtual IP
 */
record Ipv6Members(
        OverlayNetwork overlay, Map<Cidr, String> remote, Set<Cidr> local, Map<Cidr, Collection<String>> vips) {

    static Ipv6Members of(NetworkMap map, OverlayNetwork overlay) {
        Ipv6Members members = new Ipv6Members(overlay, new HashMap<>(), new HashSet<>(), new HashMap<>());
        String networkId = overlay.networkId();
        map.hosts().forEach((id, host) -> {
            if (!id.equals(map.nodeId())) {
                members.addRemote(
                        host.addresses().get(networkId), host.ipv6Addresses().get(networkId));
                members.addContainerRange(
                        host.containerRanges().getOrDefault(networkId, ""),
                        host.ipv6ContainerRanges().getOrDefault(networkId, ""));
            }
        });
        Map<String, Collection<String>> servingByServiceId = new HashMap<>();
        map.tasks().values().forEach(task -> {
            Attachment attachment = task.networks().get(networkId);
            Optional<Cidr> address = address(attachment);
            if (address.isEmpty()) {
                return;
            }
            if (task.nodeId().equals(map.nodeId())) {
                members.local.add(address.get());
            } else {
                members.addRemote(
                        attachment.address().orElse(null), address.get().hostAddress());
            }
            if (task.serving()) {
                servingByServiceId
                        .computeIfAbsent(task.serviceId(), id -> new TreeSet<>())
                        .add(address.get().hostAddress());
            }
        });
        map.services()
                .forEach((id, service) -> address(service.networks().get(networkId))
                        .ifPresent(
                                address -> members.vips.put(address, servingByServiceId.getOrDefault(id, Set.of()))));
        return members;
    }

    private static Optional<Cidr> address(Attachment attachment) {
        return Optional.ofNullable(attachment)
                .flatMap(Attachment::ipv6Address)
                .flatMap(Cidr::parseIpv6)
                .map(Cidr::asHost);
    }

    /**
     * Adds neighbor entries for another host's whole container range in advance, so that replies reach a new container.
     * This assumes that the engine gives a container the same offset in the IPv4 and IPv6 ranges, as it usually does.
     */
    private void addContainerRange(String ipv4, String ipv6) {
        Cidr.parseIpv4(ipv4)
                .ifPresent(v4 -> Cidr.parseIpv6(ipv6)
                        .map(range -> range.addresses().toList())
                        .ifPresent(v6 -> v4.addresses().forEach(address -> {
                            int offset =
                                    address.address().subtract(v4.address()).intValue();
                            if (offset < v6.size()) {
                                remote.put(v6.get(offset), MacAddresses.of(address));
                            }
                        })));
    }

    private void addRemote(String ipv4, String ipv6) {
        if (ipv4 != null && ipv6 != null) {
            Cidr.parseIpv4(ipv4)
                    .ifPresent(
                            v4 -> Cidr.parseIpv6(ipv6).ifPresent(v6 -> remote.put(v6.asHost(), MacAddresses.of(v4))));
        }
    }
}
