package org.skep.overlay.ipv6;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.network.Cidr;
import org.skep.api.network.NetworkMap;
import org.skep.overlay.config.ContainerAddresses;
import org.skep.overlay.config.OverlayNetwork;
import org.skep.overlay.firewall.ConntrackCleaner;
import org.skep.overlay.firewall.NftablesTable;
import org.skep.overlay.host.HostSystem;

/** Writes the IPv6 neighbor entries, virtual IPs and nftables table of dual-stack networks. Not thread-safe. */
public final class Ipv6DataPlane {

    private static final Pattern NEIGHBOR = Pattern.compile("(?m)^([0-9a-f:]+) lladdr ([0-9a-f:]{17}) ");
    private static final Pattern VIP_ADDRESS = Pattern.compile(" inet6 ([0-9a-f:]+)/128 ");

    private final HostSystem host;
    private final ConntrackCleaner conntrack;

    /** The entries that are in the kernel, by network ID. */
    private final Map<String, Entries> written = new HashMap<>();

    /**
     * The IPv6 addresses of tasks and remote endpoints at the last write. When an address disappears, its conntrack
     * entries are deleted. Null until the first write.
     */
    private Set<String> previousTaskAddresses;

    /** The names of the networks that cannot be set up because IPv6 is disabled. */
    private final Set<String> unsupportedNetworks = new TreeSet<>();

    /** The table that is in the kernel, or null if that is unknown. */
    private NftablesTable table;

    private boolean removed;

    private record Entries(Map<Cidr, String> remote, Set<Cidr> vips) {}

    public Ipv6DataPlane(HostSystem host, ConntrackCleaner conntrack) {
        this.host = host;
        this.conntrack = conntrack;
    }

    public boolean supports(OverlayNetwork overlay) {
        return overlay.ipv6().isEmpty() || host.hasIpv6();
    }

    /** Returns a warning if a network needs IPv6 and the host has it disabled. */
    public List<String> warnings() {
        return unsupportedNetworks.isEmpty()
                ? List.of()
                : List.of("IPv6 networks such as "
                        + unsupportedNetworks.iterator().next()
                        + " are unavailable on this host: IPv6 is disabled in the kernel");
    }

    /** @throws SkepException if the network needs IPv6 and the host has it disabled */
    public void requireSupport(OverlayNetwork overlay) {
        unsupportedNetworks.remove(overlay.name());
        if (!supports(overlay)) {
            unsupportedNetworks.add(overlay.name());
            throw SkepException.external(
                    "NO_IPV6",
                    "network " + overlay.name() + " uses IPv6, which is disabled in this host's kernel",
                    "enable IPv6, or use a constraint to keep the service's tasks off this host",
                    null);
        }
    }

    /** Configures the network's existing interfaces for IPv6. */
    public void setUp(OverlayNetwork overlay) throws InterruptedException {
        if (overlay.ipv6().isPresent()) {
            written.remove(overlay.networkId());
            host.run("link set " + overlay.bridge() + " type bridge nf_call_ip6tables 1\n", "ip", "-batch", "-");
            // Flood multicast to the VXLAN interface, so that the interface receives neighbor solicitations. The
            // interface responds from its neighbor entries, so the solicitations never leave the host.
            host.run("link set dev " + overlay.tunnel() + " mcast_flood on\n", "bridge", "-batch", "-");
        }
    }

    public void write(NetworkMap map, Collection<OverlayNetwork> overlays, ContainerAddresses containers)
            throws InterruptedException {
        unsupportedNetworks.removeIf(name -> map.networks().values().stream()
                .noneMatch(network -> network.description().name().equals(name)));
        List<Ipv6Members> networks = overlays.stream()
                .filter(overlay -> overlay.ipv6().isPresent())
                .map(overlay -> Ipv6Members.of(map, overlay))
                .toList();
        if (networks.isEmpty()) {
            remove();
            return;
        }
        removed = false;
        writeEntries(networks);
        NftablesTable desired = Ipv6Rules.of(networks, containers);
        String script = table == null ? desired.replaceScript() : desired.updateScript(table);
        if (!script.isEmpty()) {
            table = null;
            host.run(script, "nft", "-f", "-");
            table = desired;
        }
        Set<String> staleTargets = previousTaskAddresses == null
                ? conntrack.findNatTargets("ipv6", overlays)
                : new HashSet<>(previousTaskAddresses);
        previousTaskAddresses = networks.stream()
                .flatMap(network -> Stream.concat(network.local().stream(), network.remote().keySet().stream()))
                .map(Cidr::hostAddress)
                .collect(Collectors.toSet());
        staleTargets.removeAll(previousTaskAddresses);
        conntrack.deleteFlows("ipv6", staleTargets);
    }

    private void writeEntries(List<Ipv6Members> networks) throws InterruptedException {
        Map<String, Entries> desired = new HashMap<>();
        StringBuilder lines = new StringBuilder();
        for (Ipv6Members network : networks) {
            OverlayNetwork overlay = network.overlay();
            Entries cached = written.get(overlay.networkId());
            Entries before = cached == null ? read(overlay) : cached;
            Entries after = new Entries(network.remote(), network.vips().keySet());
            appendChanges(overlay, before, after, lines);
            desired.put(overlay.networkId(), after);
        }
        written.clear();
        if (lines.length() > 0) {
            host.run(lines.toString(), "ip", "-force", "-batch", "-");
        }
        written.putAll(desired);
    }

    private static void appendChanges(OverlayNetwork overlay, Entries before, Entries after, StringBuilder lines) {
        before.remote.keySet().stream()
                .filter(address -> !after.remote.containsKey(address))
                .forEach(address ->
                        lines.append("neigh del " + address.hostAddress() + " dev " + overlay.tunnel() + "\n"));
        after.remote.forEach((address, mac) -> {
            if (!mac.equals(before.remote.get(address))) {
                lines.append("neigh replace " + address.hostAddress() + " lladdr " + mac + " dev " + overlay.tunnel()
                        + " nud permanent\n");
            }
        });
        before.vips.stream()
                .filter(address -> !after.vips.contains(address))
                .forEach(address ->
                        lines.append("addr del " + address.toExpandedString() + " dev " + overlay.bridge() + "\n"));
        after.vips.stream()
                .filter(address -> !before.vips.contains(address))
                // Skip duplicate address detection, because every host has this address.
                .forEach(address -> lines.append("addr replace " + address.toExpandedString() + " dev "
                        + overlay.bridge() + " nodad noprefixroute\n"));
    }

    /** Reads the entries that are in the kernel, such as those from before a daemon restart. */
    private Entries read(OverlayNetwork overlay) throws InterruptedException {
        Map<Cidr, String> remote = new HashMap<>();
        String neighbors = host.run("", "ip", "-6", "neigh", "show", "dev", overlay.tunnel(), "nud", "permanent");
        Matcher matcher = NEIGHBOR.matcher(neighbors);
        while (matcher.find()) {
            String mac = matcher.group(2);
            Cidr.parseIpv6(matcher.group(1)).ifPresent(address -> remote.put(address, mac));
        }
        Set<Cidr> vips = new HashSet<>();
        Matcher addresses =
                VIP_ADDRESS.matcher(host.run("", "ip", "-6", "-o", "addr", "show", "dev", overlay.bridge()));
        while (addresses.find()) {
            Cidr.parseIpv6(addresses.group(1)).ifPresent(vips::add);
        }
        return new Entries(remote, vips);
    }

    /** Returns whether the table still exists. */
    public boolean isIntact() throws InterruptedException {
        return table == null || tableExists();
    }

    /** Describes chains from which another program has removed rules. */
    public List<String> findDrift() throws InterruptedException {
        return table == null ? List.of() : table.findDrift(host);
    }

    private boolean tableExists() throws InterruptedException {
        return host.run("", "nft", "list", "chains", "ip6").contains("table " + Ipv6Rules.TABLE + " {");
    }

    /**
     * Makes the next write read the kernel's entries again, because an engine restart removes the virtual IPs from the
     * engine's bridges.
     */
    public void invalidateEntries() {
        written.clear();
    }

    /** Makes the next write rewrite everything. */
    public void invalidate() {
        written.clear();
        table = null;
    }

    /**
     * Removes the table, even if a previous daemon process wrote the table. Entries disappear with their interfaces.
     */
    public void remove() throws InterruptedException {
        if (!removed) {
            invalidate();
            if (tableExists()) {
                host.run("delete table " + Ipv6Rules.TABLE + "\n", "nft", "-f", "-");
            }
            removed = true;
        }
    }
}
