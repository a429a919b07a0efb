package org.skep.overlay;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * What a network's links on this host must know.
 *
 * @param remote the hosts' data addresses, by what is to be reached there
 * @param virtual the virtual IPs of services and this host's own address, which the tunnel resolves to the bridge
 */
record LinkEntries(Map<Ipv4, String> remote, Set<Ipv4> virtual) {

    static final LinkEntries NONE = new LinkEntries(Map.of(), Set.of());

    static LinkEntries of(Setting setting, Collection<ServicePart> services, Overlay overlay) {
        LinkEntries all = new LinkEntries(new HashMap<>(), new HashSet<>());
        setting.hosts().forEach((id, host) -> {
            String data = setting.data().get(id);
            if (data != null && !setting.isHere(id)) {
                Ipv4.parse(host.addresses().getOrDefault(overlay.networkId(), ""))
                        .ifPresent(address -> all.remote.put(address.alone(), data));
                // All that may come, so that a new container is reached from its first packet on.
                Ipv4.parse(host.containerRanges().getOrDefault(overlay.networkId(), ""))
                        .ifPresent(range -> range.each(address -> all.remote.put(address, data)));
            }
        });
        all.virtual.add(overlay.address().alone());
        all.add(services, overlay);
        return all;
    }

    /** What services alone add. */
    static LinkEntries of(Collection<ServicePart> services, Overlay overlay) {
        LinkEntries all = new LinkEntries(new HashMap<>(), new HashSet<>());
        all.add(services, overlay);
        return all;
    }

    private void add(Collection<ServicePart> services, Overlay overlay) {
        for (ServicePart service : services) {
            remote.putAll(service.links(overlay).remote());
            virtual.addAll(service.links(overlay).virtual());
        }
    }

    /**
     * Writes what leads from other entries to these.
     *
     * @param whole whether to write all that is to be there, since only a part of the others may be
     */
    void since(LinkEntries before, boolean whole, Overlay overlay, Batches batches) {
        before.remote.keySet().stream()
                .filter(address -> !remote.containsKey(address))
                .forEach(address -> batches.forget(overlay, address));
        remote.forEach((address, host) -> {
            if (whole || !host.equals(before.remote.get(address))) {
                batches.reach(overlay, address, host);
            }
        });
        before.virtual.stream()
                .filter(address -> !virtual.contains(address))
                .forEach(address -> batches.address("del", overlay, address));
        virtual.stream()
                .filter(address -> whole || !before.virtual.contains(address))
                .forEach(address -> batches.address("replace", overlay, address));
    }

    /** Lines for the batch modes of {@code bridge} and {@code ip}, which take thousands at once. */
    record Batches(StringBuilder bridge, StringBuilder ip) {

        Batches() {
            this(new StringBuilder(), new StringBuilder());
        }

        private void reach(Overlay overlay, Ipv4 address, String host) {
            String mac = address.mac();
            String tunnel = overlay.tunnel();
            bridge.append("fdb replace " + mac + " dev " + tunnel + " dst " + host + " " + overlay.way("via")
                    + "self permanent\n");
            bridge.append("fdb replace " + mac + " dev " + tunnel + " master static\n");
            ip.append("neigh replace " + address.address() + " lladdr " + mac + " dev " + tunnel + " nud permanent\n");
        }

        private void forget(Overlay overlay, Ipv4 address) {
            bridge.append("fdb del " + address.mac() + " dev " + overlay.tunnel() + " self\n");
            bridge.append("fdb del " + address.mac() + " dev " + overlay.tunnel() + " master\n");
            ip.append("neigh del " + address.address() + " dev " + overlay.tunnel() + "\n");
        }

        private void address(String verb, Overlay overlay, Ipv4 address) {
            // The host's IP stack would answer ARP requests only for addresses in its local routing table.
            ip.append("neigh " + verb + " " + address.address() + " lladdr "
                    + overlay.address().mac() + " dev " + overlay.tunnel() + " nud permanent\n");
        }
    }
}
