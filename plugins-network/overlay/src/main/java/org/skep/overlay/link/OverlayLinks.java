package org.skep.overlay.link;

import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.skep.api.network.Cidr;
import org.skep.overlay.config.DataPlaneConfig;
import org.skep.overlay.config.MacAddresses;
import org.skep.overlay.config.OverlayNetwork;
import org.skep.overlay.firewall.ForwardingEntries;
import org.skep.overlay.firewall.ForwardingEntries.Batches;
import org.skep.overlay.firewall.ServiceRules;
import org.skep.overlay.host.HostSystem;
import org.skep.overlay.wireguard.WireGuard;

/**
 * Manages the interfaces of this host's overlay networks: the engine's bridge, the bridge's VXLAN interface, and both
 * interfaces' entries for other hosts.
 */
public final class OverlayLinks {

    /** The bytes that VXLAN encapsulation adds to a packet. */
    private static final int VXLAN_OVERHEAD = 50;

    private static final int MAX_MTU = 9000;

    /** Has a subdirectory for each interface. */
    private static final Path IPV4_CONF = Path.of("/proc/sys/net/ipv4/conf");

    private static final Path BRIDGE_FILTER = Path.of("/proc/sys/net/bridge/bridge-nf-call-iptables");
    private static final Pattern FDB_ENTRY = Pattern.compile("(?m)^([0-9a-f:]{17}) dst ([0-9.]+) ");
    private static final Pattern BRIDGE_PORT = Pattern.compile("(?m)^[0-9]+: ([^@:\\s]+)");
    private static final Pattern NEIGHBOR = Pattern.compile("(?m)^([0-9.]+) lladdr ([0-9a-f:]{17}) ");

    private final HostSystem host;

    /** The state that is in the kernel, by network ID. */
    private final Map<String, Written> written = new HashMap<>();

    /** The indexes of the interfaces that were set up, by name. */
    private final Map<String, Integer> interfaceIndexes = new HashMap<>();

    /** The names of the new VXLAN interfaces, which have no entries to read. */
    private final Set<String> withoutEntries = new HashSet<>();

    private record Written(DataPlaneConfig config, Set<ServiceRules> services) {}

    public OverlayLinks(HostSystem host) {
        this.host = host;
    }

    /** Returns the MTU for tasks on the network. */
    public int mtu(OverlayNetwork overlay, Optional<Cidr> dataAddress) {
        int underlayMtu = host.underlayMtu(dataAddress);
        int overhead = overlay.boundToWireGuard() ? VXLAN_OVERHEAD + WireGuard.OVERHEAD : VXLAN_OVERHEAD;
        return overlay.mtu().orElse(Math.min(underlayMtu, MAX_MTU) - overhead);
    }

    public boolean hasBridge(OverlayNetwork overlay) {
        return host.interfaceIndex(overlay.bridge()).isPresent();
    }

    /** Returns whether the bridge and the VXLAN interface are up and have not been recreated since setup. */
    public boolean areUp(OverlayNetwork overlay) {
        return Stream.of(overlay.bridge(), overlay.tunnel())
                .allMatch(name -> host.interfaceIndex(name).isPresent()
                        && host.interfaceIndex(name).equals(Optional.ofNullable(interfaceIndexes.get(name))));
    }

    /**
     * Connects the engine's bridge to other hosts through VXLAN. Keeps a correct interface as it is, so traffic is not
     * interrupted.
     *
     * @param dataAddress this host's data path address
     */
    public void setUp(OverlayNetwork overlay, Optional<Cidr> dataAddress) throws InterruptedException {
        loadBridgeNetfilter();
        // All entries depend on the network's encryption, which may have changed.
        written.remove(overlay.networkId());
        String bridge = overlay.bridge();
        String tunnel = overlay.tunnel();
        if (overlay.ingress()) {
            // route_localnet lets replies reach clients that connected to 127.0.0.1. The firewall drops external
            // packets for that address.
            host.write(IPV4_CONF.resolve(bridge).resolve("route_localnet"), "1");
        }
        int mtu = mtu(overlay, dataAddress);
        String localArguments = dataAddress
                .filter(address -> overlay.encrypted() || host.mtu(address).isPresent())
                .map(address -> "local " + address.hostAddress() + " "
                        + (overlay.boundToWireGuard() ? overlay.deviceArgument("dev") : ""))
                .orElse("");
        if (!host.exists(IPV4_CONF.resolve(tunnel))) {
            withoutEntries.add(tunnel);
        }
        String create = "";
        if (!tunnelMatches(overlay, mtu, localArguments)) {
            deleteInterface(tunnel);
            create = "link add " + tunnel + " mtu " + mtu + " type vxlan id " + overlay.vni() + " dstport "
                    + overlay.port() + " " + localArguments + "nolearning proxy\n";
        }
        // Other hosts derive the bridge's MAC address from its IP address.
        host.run(
                "link set " + bridge + " address " + MacAddresses.of(overlay.address()) + "\n"
                        // Virtual IPs need netfilter. Enable it on this bridge only, not on the host's other bridges.
                        + "link set " + bridge + " type bridge nf_call_iptables 1\n"
                        + create
                        + "link set " + tunnel + " master " + bridge + " up\n"
                        + "link set " + tunnel + " type bridge_slave learning off flood off mcast_flood off\n",
                "ip",
                "-batch",
                "-");
        for (String name : List.of(bridge, tunnel)) {
            host.interfaceIndex(name).ifPresent(index -> interfaceIndexes.put(name, index));
        }
    }

    /**
     * Loads br_netfilter. Loading the module enables filtering on all bridges, including those of virtual machines, so
     * this turns the host-wide settings off again.
     */
    private void loadBridgeNetfilter() throws InterruptedException {
        if (!host.exists(BRIDGE_FILTER)) {
            host.run("", "modprobe", "br_netfilter");
            host.write(BRIDGE_FILTER, "0");
            host.write(BRIDGE_FILTER.resolveSibling("bridge-nf-call-ip6tables"), "0");
            host.write(BRIDGE_FILTER.resolveSibling("bridge-nf-call-arptables"), "0");
        }
    }

    private boolean tunnelMatches(OverlayNetwork overlay, int mtu, String localArguments) throws InterruptedException {
        if (host.interfaceIndex(overlay.tunnel()).isEmpty()) {
            return false;
        }
        String details = host.run("", "ip", "-d", "-o", "link", "show", "dev", overlay.tunnel());
        return details.contains(" mtu " + mtu + " ")
                && details.contains(" id " + overlay.vni() + " ")
                && details.contains(" dstport " + overlay.port() + " ")
                && details.contains(" dev " + HostSystem.WIREGUARD_LINK + " ") == overlay.boundToWireGuard()
                && (localArguments.isEmpty() ? !details.contains(" local ") : details.contains(" " + localArguments));
    }

    /**
     * Deletes the VXLAN interface.
     *
     * @return always true, because the interface is unused once the engine has removed the bridge
     */
    public boolean tearDown(int vni) throws InterruptedException {
        written.clear();
        deleteInterface(OverlayNetwork.tunnel(vni));
        withoutEntries.remove(OverlayNetwork.tunnel(vni));
        interfaceIndexes.remove(OverlayNetwork.bridge(vni));
        interfaceIndexes.remove(OverlayNetwork.tunnel(vni));
        return true;
    }

    private void deleteInterface(String tunnel) throws InterruptedException {
        // Look in /proc/sys, because interfaceIndex does not find an interface that is down.
        if (host.exists(IPV4_CONF.resolve(tunnel))) {
            host.run("", "ip", "link", "del", tunnel);
        }
    }

    /** Makes the next {@link #write} write everything. */
    public void invalidate() {
        written.clear();
    }

    /** Updates the entries of all networks, with at most one run each of {@code bridge} and {@code ip}. */
    public void write(DataPlaneConfig config, Collection<ServiceRules> services) throws InterruptedException {
        Written desired = new Written(config, Set.copyOf(services));
        Batches batches = new Batches();
        for (OverlayNetwork overlay : config.overlays()) {
            Written previous = written.get(overlay.networkId());
            if (previous != null && previous.config().equals(config)) {
                // Compare only the services that changed, because there may be thousands of tasks.
                ForwardingEntries.of(servicesOnlyIn(desired, previous), overlay)
                        .appendChangesFrom(
                                ForwardingEntries.of(servicesOnlyIn(previous, desired), overlay),
                                /* writeAll= */ false,
                                overlay,
                                batches);
            } else if (withoutEntries.remove(overlay.tunnel())) {
                ForwardingEntries.of(config, services, overlay)
                        .appendChangesFrom(
                                new ForwardingEntries(Map.of(), Set.of()), /* writeAll= */ true, overlay, batches);
            } else {
                ForwardingEntries before = previous == null
                        ? read(overlay)
                        : ForwardingEntries.of(previous.config(), previous.services(), overlay);
                ForwardingEntries.of(config, services, overlay)
                        .appendChangesFrom(before, previous == null, overlay, batches);
            }
        }
        // Clear the cache first, because the kernel's state is unknown if a batch fails.
        written.clear();
        batch("bridge", batches.bridge());
        batch("ip", batches.ip());
        config.overlays().forEach(overlay -> written.put(overlay.networkId(), desired));
    }

    private static Collection<ServiceRules> servicesOnlyIn(Written state, Written otherState) {
        return state.services().stream()
                .filter(service -> !otherState.services().contains(service))
                .toList();
    }

    private void batch(String program, StringBuilder lines) throws InterruptedException {
        if (lines.length() > 0) {
            host.run(lines.toString(), program, "-force", "-batch", "-");
        }
    }

    /** Reads the entries that are in the kernel, such as those from before a daemon restart. */
    private ForwardingEntries read(OverlayNetwork overlay) throws InterruptedException {
        Map<Cidr, String> remote = new HashMap<>();
        Matcher entries = FDB_ENTRY.matcher(host.run("", "bridge", "fdb", "show", "dev", overlay.tunnel()));
        while (entries.find()) {
            String dataAddress = entries.group(2);
            MacAddresses.toIpv4(entries.group(1)).ifPresent(address -> remote.put(address, dataAddress));
        }
        Set<Cidr> vips = new HashSet<>();
        Matcher neighbors = NEIGHBOR.matcher(host.run("", "ip", "-4", "neigh", "show", "dev", overlay.tunnel()));
        while (neighbors.find()) {
            if (neighbors.group(2).equals(MacAddresses.of(overlay.address()))) {
                Cidr.parseIpv4(neighbors.group(1)).ifPresent(vips::add);
            }
        }
        return new ForwardingEntries(remote, vips);
    }

    /** Enables hairpin mode on the bridge's ports, so that a task can reach itself through its service's virtual IP. */
    public void enableHairpin(OverlayNetwork overlay) throws InterruptedException {
        Matcher ports = BRIDGE_PORT.matcher(host.run("", "ip", "-o", "link", "show", "master", overlay.bridge()));
        StringBuilder lines = new StringBuilder();
        while (ports.find()) {
            if (!ports.group(1).equals(overlay.tunnel())) {
                lines.append("link set dev " + ports.group(1) + " hairpin on\n");
            }
        }
        batch("bridge", lines);
    }
}
