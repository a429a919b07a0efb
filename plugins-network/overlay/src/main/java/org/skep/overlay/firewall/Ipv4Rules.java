package org.skep.overlay.firewall;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.skep.api.network.Cidr;
import org.skep.api.network.NetworkMap.Host;
import org.skep.overlay.config.ContainerAddresses;
import org.skep.overlay.config.DataPlaneConfig;
import org.skep.overlay.config.MacAddresses;
import org.skep.overlay.config.OverlayNetwork;
import org.skep.overlay.firewall.NftablesTable.Chain;
import org.skep.overlay.firewall.NftablesTable.Elements;
import org.skep.overlay.host.HostSystem;
import org.skep.overlay.routing.PolicyRouting;

/**
 * Builds this host's IPv4 nftables table from the base chains and the rules of each service. Replies return through the
 * host on which their connection entered the routing mesh, so tasks see the client's real address.
 *
 * <p>Every packet passes the base chains of the type "filter", and a packet of an overlay network passes them again
 * inside its VXLAN packet. These chains are therefore few and short: a rule starts with a comparison instead of a set
 * lookup, and rules with a common condition are in a separate chain.
 */
final class Ipv4Rules {

    /** Leaves room for the headers of TCP, VXLAN and WireGuard on an underlay with an MTU of 1450. */
    private static final int ENCRYPTED_MSS = 1300;

    /**
     * The connection mark for the routing mesh. The low 16 bits identify the host on which the connection entered the
     * mesh. No other software is known to use this mark.
     */
    private static final int PEER_MARK = 0x510000;

    private static final String HAS_PEER_MARK = "ct mark & 0xff0000 == 0x510000";
    private static final int PEER_NUMBER_MASK = 0xffff;

    /**
     * The sets and maps of the table. The less obvious names are:
     * <ul>
     * <li>{@code nodes}: the data path addresses of all hosts
     * <li>{@code reach}: the virtual IPs that each bridge may reach
     * <li>{@code virtual}: all virtual IPs
     * <li>{@code vips}, {@code ports}: the load-balancing chain of each virtual IP and published port
     * <li>{@code loopback}: the chains that override {@code ports} for connections to 127.0.0.1
     * <li>{@code exposed}: the published and routed ports of the tasks on the ingress network
     * <li>{@code self}: local tasks that connect to themselves through a virtual IP
     * <li>{@code outside}: the host ports that serve as backends
     * <li>{@code lookups}: the DNS chain of each gateway
     * <li>{@code hardware}: the MAC addresses of standalone containers
     * <li>{@code proxied}: the targets of {@code docker-proxy}
     * <li>{@code peer_*}: the conntrack zone, mark and MAC address of each host on the ingress network
     * </ul>
     */
    private static final Map<String, String> DECLARATIONS = Map.ofEntries(
            Map.entry("nodes", "set nodes { type ipv4_addr;"),
            Map.entry("bridges", "set bridges { type ifname;"),
            Map.entry("gateways", "set gateways { type ifname . ipv4_addr;"),
            Map.entry("gateway_of", "map gateway_of { type ifname : ipv4_addr;"),
            Map.entry("proxied", "set proxied { type ipv4_addr . inet_proto . inet_service;"),
            Map.entry("reach", "set reach { type ifname . ipv4_addr;"),
            Map.entry("virtual", "set virtual { type ipv4_addr;"),
            Map.entry("self", "set self { type ipv4_addr . ipv4_addr;"),
            Map.entry("outside", "set outside { type ipv4_addr . inet_proto . inet_service;"),
            Map.entry("exposed", "set exposed { type ipv4_addr . inet_proto . inet_service;"),
            Map.entry("lookups", "map lookups { type ifname . ipv4_addr : verdict;"),
            Map.entry("vips", "map vips { type ipv4_addr : verdict;"),
            Map.entry("ports", "map ports { type inet_proto . inet_service : verdict;"),
            Map.entry("loopback", "map loopback { type inet_proto . inet_service : verdict;"),
            Map.entry("peer_zone", "map peer_zone { typeof ether saddr : ct zone;"),
            Map.entry("peer_mark", "map peer_mark { type ether_addr : mark;"),
            Map.entry("hardware", "map hardware { type ipv4_addr : ether_addr;"),
            Map.entry("peer_mac", "map peer_mac { type mark : ether_addr;"));

    private final DataPlaneConfig config;
    private final Map<String, Elements> collections = new TreeMap<>();
    private final Map<String, Chain> chains = new TreeMap<>();

    private Ipv4Rules(DataPlaneConfig config) {
        this.config = config;
        DECLARATIONS.forEach((name, declaration) -> collections.put(name, new Elements(declaration, new HashMap<>())));
    }

    static NftablesTable of(DataPlaneConfig config, Collection<ServiceRules> services) {
        Ipv4Rules rules = new Ipv4Rules(config);
        rules.addHostElements();
        for (ServiceRules service : services) {
            service.elements()
                    .forEach((name, elements) -> rules.elementsOf(name).putAll(elements));
            rules.chains.putAll(service.chains());
        }
        DnsRedirectRules dnsRedirect = DnsRedirectRules.of(config);
        rules.elementsOf("lookups").putAll(dnsRedirect.chainsByGateway());
        rules.chains.putAll(dnsRedirect.chains());
        rules.addRawChains();
        rules.addOriginChains();
        rules.addDnatChains();
        rules.addSnatAndFilterChains(services);
        rules.addRoutingMarks();
        return new NftablesTable(NftablesTable.IPV4_TABLE, rules.collections, rules.chains);
    }

    private Map<String, String> elementsOf(String collection) {
        return collections.get(collection).values();
    }

    private void addHostElements() {
        config.dataAddresses().values().forEach(address -> elementsOf("nodes").put(address, ""));
        for (OverlayNetwork overlay : config.overlays()) {
            String bridge = "\"" + overlay.bridge() + "\"";
            elementsOf("bridges").put(bridge, "");
            elementsOf("gateway_of").put(bridge, overlay.address().hostAddress());
            elementsOf("gateways").put(bridge + " . " + overlay.address().hostAddress(), "");
        }
        config.ingress().ifPresent(ingress -> {
            for (Host host : new TreeMap<>(config.hosts()).values()) {
                Cidr.parseIpv4(host.addresses().getOrDefault(ingress.networkId(), ""))
                        .ifPresent(this::addPeer);
            }
        });
    }

    private void addPeer(Cidr address) {
        int number = address.address().intValue() & PEER_NUMBER_MASK;
        String mark = String.format("0x%08x", PEER_MARK | number);
        // Skip a number that is already in use. Two hosts share a number only in an ingress network of more than 65,536
        // addresses.
        if (number != 0 && elementsOf("peer_mac").putIfAbsent(mark, MacAddresses.of(address)) == null) {
            elementsOf("peer_mark").put(MacAddresses.of(address), mark);
            elementsOf("peer_zone").put(MacAddresses.of(address), String.valueOf(number));
        }
    }

    private void addRawChains() {
        List<String> prerouting = new ArrayList<>();
        List<String> output = new ArrayList<>();
        prerouting.add("ip daddr 127.0.0.0/8 iifname != \"lo\" drop");
        // Match only this swarm's VXLAN IDs, because other software may use the same port.
        vxlanMatches(/* encrypted= */ false).forEach(match -> {
            prerouting.add(match + "goto vxlan_in");
            output.add(match + "notrack accept");
        });
        vxlanMatches(/* encrypted= */ true).forEach(match -> {
            prerouting.add(match + "iifname != \"" + HostSystem.WIREGUARD_LINK + "\" drop");
            prerouting.add(match + "notrack accept");
            output.add(match + "oifname != \"" + HostSystem.WIREGUARD_LINK + "\" drop");
            output.add(match + "notrack accept");
        });
        addChain("vxlan_in", List.of("ip saddr != @nodes drop", "notrack"));
        prerouting.add(DnsRedirectRules.TEST_RULE);
        // Use one conntrack zone per entry host, because the same client port may arrive through two hosts at once.
        config.ingress()
                .ifPresent(ingress -> prerouting.add(
                        "iifname \"" + ingress.bridge() + "\" ct original zone set ether saddr map @peer_zone"));
        // While the DNS server is down, drop the ICMP "port unreachable" errors for its port, so that queries time out
        // and are retried instead of failing immediately.
        output.add("icmp type destination-unreachable icmp code port-unreachable @th,240,16 " + config.nameServerPort()
                + " ip saddr " + PolicyRouting.SOURCE + " drop");
        // The iptables table "raw", which tests for the DNS server, has the priority -300.
        addBaseChain("early", "filter hook prerouting priority -301", prerouting);
        addBaseChain("after_raw", "filter hook prerouting priority -299", List.of(DnsRedirectRules.RESTORE_RULE));
        addBaseChain("early_out", "filter hook output priority -300", output);
    }

    /**
     * Returns one match per UDP port for the VXLAN packets of the encrypted or unencrypted networks. {@code @th,96,24}
     * is the VXLAN ID in the packet.
     */
    private List<String> vxlanMatches(boolean encrypted) {
        Map<Integer, String> vnisByPort = config.overlays().stream()
                .filter(overlay -> overlay.encrypted() == encrypted)
                .collect(Collectors.groupingBy(
                        OverlayNetwork::port,
                        TreeMap::new,
                        Collectors.mapping(overlay -> String.valueOf(overlay.vni()), Collectors.joining(", "))));
        return vnisByPort.entrySet().stream()
                .map(port -> "udp dport " + port.getKey() + " @th,96,24 { " + port.getValue() + " } ")
                .toList();
    }

    /** Chooses the destination MAC address of a bridged packet. */
    private void addOriginChains() {
        List<String> rules = new ArrayList<>();
        Map<String, String> macAddresses = config.containers().macAddresses(/* ipv6= */ false);
        if (!macAddresses.isEmpty()) {
            elementsOf("hardware").putAll(macAddresses);
            rules.add("iifname @bridges ether daddr set ip daddr map @hardware");
        }
        config.ingress().ifPresent(ingress -> {
            // Mark each connection with the host on which it entered the mesh, and send replies to the MAC address
            // of that host.
            List<String> meshRules = new ArrayList<>();
            meshRules.add("ct mark 0x0 ct direction original ct mark set ether saddr map @peer_mark");
            if (ingress.encrypted()) {
                // Keeps the packets of new connections small enough that WireGuard's packets need no fragments.
                meshRules.add("tcp flags & syn == syn tcp option maxseg size > " + ENCRYPTED_MSS
                        + " tcp option maxseg size set " + ENCRYPTED_MSS);
            }
            meshRules.add(HAS_PEER_MARK + " ct direction reply ether daddr set ct mark & 0xffffff map @peer_mac");
            addChain("mesh_origin", meshRules);
            rules.add("iifname \"" + ingress.bridge() + "\" jump mesh_origin");
        });
        addBaseChain("origin", "filter hook prerouting priority -150", rules);
    }

    private void addDnatChains() {
        String toVips = "meta l4proto { tcp, udp, sctp } ip daddr vmap @vips";
        String toPublishedPorts = " meta l4proto . th dport vmap @ports";
        String localPortsRule = "fib daddr type local" + toPublishedPorts;
        List<String> preroutingRules = addContainerDnsRules();
        preroutingRules.add("iifname . ip daddr @reach " + toVips);
        // Redirect the remaining protocols to this host's address, so that this host answers pings of virtual IPs.
        preroutingRules.add("iifname . ip daddr @reach dnat to iifname map @gateway_of");
        preroutingRules.add(DnsRedirectRules.DNAT_RULE);
        preroutingRules.add("iifname . ip daddr @gateways" + toPublishedPorts);
        preroutingRules.add(localPortsRule);
        // Priority -105 runs these chains before the engine's NAT rules.
        addBaseChain("pre", "nat hook prerouting priority -105", preroutingRules);
        addBaseChain(
                "output",
                "nat hook output priority -105",
                List.of(
                        "ip saddr " + PolicyRouting.SOURCE + " " + toVips,
                        // Skip the other loopback addresses, where the host's DNS resolver may listen even if port 53
                        // is published.
                        "ip daddr 127.0.0.2-127.255.255.255 accept",
                        "ip daddr 127.0.0.1 meta l4proto . th dport vmap @loopback",
                        localPortsRule));
    }

    /**
     * Redirects the DNS queries of standalone containers, which use the engine's default servers. Tasks need no such
     * rules, because they are configured with Skep's server.
     *
     * @return the rules for the caller to add to the prerouting NAT chain
     */
    private List<String> addContainerDnsRules() {
        List<String> preroutingRules = new ArrayList<>();
        List<String> inputNat = new ArrayList<>();
        if (!config.nameServers().isEmpty()) {
            String redirect = " ip daddr { " + String.join(", ", config.nameServers())
                    + " } meta l4proto { tcp, udp } th dport 53 " + DnsRedirectRules.toLocalServer(config);
            for (OverlayNetwork overlay : config.overlays()) {
                overlay.containerRange()
                        .ifPresent(range -> preroutingRules.add(
                                "iifname \"" + overlay.bridge() + "\" ip saddr " + range + redirect));
            }
            for (ContainerAddresses.DnsClient client : config.containers().dnsClients()) {
                preroutingRules.add("ip saddr " + client.otherAddress() + redirect);
                // The DNS server identifies a client by its address on the overlay network.
                inputNat.add("ip saddr " + client.otherAddress() + " ip daddr " + PolicyRouting.SOURCE + " snat to "
                        + client.overlayAddress());
            }
        }
        addBaseChain("arrived", "nat hook input priority 95", inputNat);
        return preroutingRules;
    }

    private void addSnatAndFilterChains(Collection<ServiceRules> services) {
        List<String> postroutingRules = new ArrayList<>();
        for (OverlayNetwork overlay : config.overlays()) {
            String snatToHost = " oifname \"" + overlay.bridge() + "\" snat to "
                    + overlay.address().hostAddress();
            postroutingRules.add("ip saddr . ip daddr @self" + snatToHost);
            postroutingRules.add("ip saddr " + PolicyRouting.SOURCE + snatToHost);
            if (overlay.ingress()) {
                // Apply source NAT to clients whose address is in one of the task's subnets. The task would otherwise
                // send its reply to that subnet instead of back through the ingress network.
                postroutingRules.add("ct mark & " + PolicyRouting.MARK + " == 0 ct status dnat ip saddr { "
                        + String.join(", ", clientRangesNeedingSnat(services)) + " }" + snatToHost);
            }
        }
        postroutingRules.add("ip saddr " + PolicyRouting.SOURCE + " oifname != \"lo\" masquerade");
        postroutingRules.add("ip daddr . meta l4proto . th dport @outside ct status dnat masquerade");
        addBaseChain("post", "nat hook postrouting priority 95", postroutingRules);
        // A connection to a virtual IP that no task accepts must not reach this host's own services.
        String toVirtualIp = "ct direction original iifname @bridges ct original ip daddr @virtual meta l4proto ";
        addBaseChain(
                "input",
                "filter hook input priority -5",
                List.of(
                        toVirtualIp + "!= { icmp, tcp } reject",
                        "ip daddr " + PolicyRouting.SOURCE + " ct direction original ct status & dnat == 0 drop"));
        // The engine does not filter traffic into the ingress network, so drop everything except traffic to published
        // ports and replies.
        List<String> forward = new ArrayList<>();
        config.ingress().ifPresent(ingress -> {
            forward.add("oifname \"" + ingress.bridge() + "\" goto into_ingress");
            addChain(
                    "into_ingress",
                    List.of(
                            "iifname \"" + ingress.bridge() + "\" ct state new goto between_tasks",
                            "iifname != \"%s\" meta mark & %s == 0 drop"
                                    .formatted(ingress.bridge(), PolicyRouting.MARK)));
            // The ingress network has the tasks of all stacks. A port in host mode is translated by the engine.
            addChain(
                    "between_tasks",
                    List.of(
                            "ip daddr . meta l4proto . th dport @exposed accept",
                            "ct status dnat ct original ip daddr != @virtual accept",
                            "drop"));
        });
        addBaseChain("forward", "filter hook forward priority -5", forward);
    }

    /**
     * Returns the client ranges that tasks cannot reply to directly. Omits a range that is contained in another range,
     * because nft rejects overlapping ranges.
     */
    private static List<String> clientRangesNeedingSnat(Collection<ServiceRules> services) {
        Set<Cidr> ranges = new HashSet<>(Set.of(Cidr.parseIpv4("127.0.0.0/8").orElseThrow()));
        services.forEach(service -> ranges.addAll(service.publishedSubnets()));
        return ranges.stream()
                .filter(range -> ranges.stream().noneMatch(other -> !other.equals(range) && other.contains(range)))
                .map(Cidr::toString)
                .sorted()
                .toList();
    }

    private void addRoutingMarks() {
        config.containers()
                .proxiedPorts(/* ipv6= */ false)
                .forEach(port -> elementsOf("proxied").put(port, ""));
        chains.putAll(RoutingMarks.chains(
                "ip",
                config.overlays().stream()
                        .map(overlay -> overlay.address().network().toString())
                        .sorted()
                        .toList(),
                // An established connection to a virtual IP has a task's address by now.
                List.of("iifname . ip daddr @gateways", "ct state != established iifname . ip daddr @reach"),
                !elementsOf("proxied").isEmpty()));
    }

    private void addChain(String name, List<String> rules) {
        chains.put(name, new Chain("", rules));
    }

    private void addBaseChain(String name, String hook, List<String> rules) {
        chains.put(name, new Chain("type " + hook + ";", rules));
    }
}
