package org.skep.overlay.firewall;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.skep.api.network.Cidr;
import org.skep.overlay.config.DataPlaneConfig;
import org.skep.overlay.config.MacAddresses;
import org.skep.overlay.config.OverlayNetwork;

/**
 * The forwarding database and neighbor entries of one network on this host.
 *
 * @param remote the data address of the host that has each remote overlay address
 * @param vips the virtual IPs of services and this host's own address, which the VXLAN interface resolves to the
 *     bridge
 */
public record ForwardingEntries(Map<Cidr, String> remote, Set<Cidr> vips) {

    public static final ForwardingEntries NONE = new ForwardingEntries(Map.of(), Set.of());

    public static ForwardingEntries of(
            DataPlaneConfig config, Collection<ServiceRules> services, OverlayNetwork overlay) {
        ForwardingEntries entries = new ForwardingEntries(new HashMap<>(), new HashSet<>());
        config.hosts().forEach((id, host) -> {
            String dataAddress = config.dataAddresses().get(id);
            if (dataAddress != null && !config.isLocal(id)) {
                Cidr.parseIpv4(host.addresses().getOrDefault(overlay.networkId(), ""))
                        .ifPresent(address -> entries.remote.put(address.asHost(), dataAddress));
                // Add the whole range in advance, so that a new container is reachable from its first packet.
                Cidr.parseIpv4(host.containerRanges().getOrDefault(overlay.networkId(), ""))
                        .ifPresent(range ->
                                range.addresses().forEach(address -> entries.remote.put(address, dataAddress)));
            }
        });
        entries.vips.add(overlay.address().asHost());
        entries.add(services, overlay);
        return entries;
    }

    /** Returns only the entries of the given services. */
    public static ForwardingEntries of(Collection<ServiceRules> services, OverlayNetwork overlay) {
        ForwardingEntries entries = new ForwardingEntries(new HashMap<>(), new HashSet<>());
        entries.add(services, overlay);
        return entries;
    }

    private void add(Collection<ServiceRules> services, OverlayNetwork overlay) {
        for (ServiceRules service : services) {
            remote.putAll(service.forwardingEntries(overlay).remote());
            vips.addAll(service.forwardingEntries(overlay).vips());
        }
    }

    /**
     * Appends the commands that change the previous entries into these.
     *
     * @param writeAll whether to also write unchanged entries, because the kernel may have only part of them
     */
    public void appendChangesFrom(ForwardingEntries before, boolean writeAll, OverlayNetwork overlay, Batches batches) {
        before.remote.keySet().stream()
                .filter(address -> !remote.containsKey(address))
                .forEach(address -> batches.removeRemote(overlay, address));
        remote.forEach((address, dataAddress) -> {
            if (writeAll || !dataAddress.equals(before.remote.get(address))) {
                batches.addRemote(overlay, address, dataAddress);
            }
        });
        before.vips.stream()
                .filter(address -> !vips.contains(address))
                .forEach(address -> batches.updateVip("del", overlay, address));
        vips.stream()
                .filter(address -> writeAll || !before.vips.contains(address))
                .forEach(address -> batches.updateVip("replace", overlay, address));
    }

    /** Input for the batch modes of {@code bridge} and {@code ip}, which apply thousands of commands in one run. */
    public record Batches(StringBuilder bridge, StringBuilder ip) {

        public Batches() {
            this(new StringBuilder(), new StringBuilder());
        }

        private void addRemote(OverlayNetwork overlay, Cidr address, String dataAddress) {
            String mac = MacAddresses.of(address);
            String tunnel = overlay.tunnel();
            bridge.append("fdb replace " + mac + " dev " + tunnel + " dst " + dataAddress + " "
                    + overlay.deviceArgument("via") + "self permanent\n");
            bridge.append("fdb replace " + mac + " dev " + tunnel + " master static\n");
            ip.append("neigh replace " + address.hostAddress() + " lladdr " + mac + " dev " + tunnel
                    + " nud permanent\n");
        }

        private void removeRemote(OverlayNetwork overlay, Cidr address) {
            bridge.append("fdb del " + MacAddresses.of(address) + " dev " + overlay.tunnel() + " self\n");
            bridge.append("fdb del " + MacAddresses.of(address) + " dev " + overlay.tunnel() + " master\n");
            ip.append("neigh del " + address.hostAddress() + " dev " + overlay.tunnel() + "\n");
        }

        private void updateVip(String verb, OverlayNetwork overlay, Cidr address) {
            // Let the VXLAN interface answer ARP requests for this address. The host's IP stack answers only for
            // addresses in its local routing table, and overlay addresses are not in that table.
            ip.append("neigh " + verb + " " + address.hostAddress() + " lladdr " + MacAddresses.of(overlay.address())
                    + " dev " + overlay.tunnel() + " nud permanent\n");
        }
    }
}
