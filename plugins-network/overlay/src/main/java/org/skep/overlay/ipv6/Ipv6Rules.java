package org.skep.overlay.ipv6;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.skep.overlay.config.ContainerAddresses;
import org.skep.overlay.firewall.NftablesTable;
import org.skep.overlay.firewall.NftablesTable.Chain;
import org.skep.overlay.firewall.NftablesTable.Elements;
import org.skep.overlay.firewall.RoutingMarks;

/**
 * Builds the nftables table that load-balances IPv6 virtual IPs to tasks, as {@code Ipv4Rules} does for IPv4. It does
 * not handle published ports.
 */
final class Ipv6Rules {

    static final String TABLE = "ip6 skep";

    private static final String VIP_DISPATCH = "meta l4proto { tcp, udp, sctp } ip6 daddr vmap @vips";

    /**
     * The sets and maps of the table. {@code bridges} holds the overlay bridges. {@code virtual} holds all virtual
     * IPs, {@code reach} the virtual IPs that each bridge may reach, and {@code vips} the load-balancing chain of
     * each virtual IP. {@code self} matches local tasks that connect to themselves. {@code hardware} holds the MAC
     * addresses of standalone containers, and {@code proxied} the targets of docker-proxy.
     */
    private final Map<String, Elements> collections = new TreeMap<>(Map.of(
            "bridges", new Elements("set bridges { type ifname;", new HashMap<>()),
            "proxied", new Elements("set proxied { type ipv6_addr . inet_proto . inet_service;", new HashMap<>()),
            "reach", new Elements("set reach { type ifname . ipv6_addr;", new HashMap<>()),
            "virtual", new Elements("set virtual { type ipv6_addr;", new HashMap<>()),
            "self", new Elements("set self { type ipv6_addr . ipv6_addr;", new HashMap<>()),
            "hardware", new Elements("map hardware { type ipv6_addr : ether_addr;", new HashMap<>()),
            "vips", new Elements("map vips { type ipv6_addr : verdict;", new HashMap<>())));

    private final Map<String, Chain> chains = new TreeMap<>();

    private Ipv6Rules() {}

    static NftablesTable of(Collection<Ipv6Members> networks, ContainerAddresses containers) {
        Ipv6Rules rules = new Ipv6Rules();
        containers.proxiedPorts(/* ipv6= */ true).forEach(port -> rules.put("proxied", port, ""));
        containers.macAddresses(/* ipv6= */ true).forEach((address, mac) -> rules.put("hardware", address, mac));
        List<String> macRewriteRules = new ArrayList<>();
        List<String> hairpinSnatRules = new ArrayList<>();
        for (Ipv6Members network : networks) {
            rules.add(network);
            String snatToHost = " oifname \"" + network.overlay().bridge() + "\" snat to "
                    + network.overlay().ipv6().orElseThrow().hostAddress();
            // A task that reaches itself through a virtual IP needs source NAT, so that its reply passes through
            // the host.
            hairpinSnatRules.add("ip6 saddr . ip6 daddr @self" + snatToHost);
            if (network.overlay().ipv6ContainerRange().isPresent()) {
                macRewriteRules.add(
                        "iifname \"" + network.overlay().bridge() + "\" ether daddr set ip6 daddr map @hardware");
            }
        }
        // Rewrite the destination MAC address to the address that the engine assigned to a standalone container.
        rules.addBaseChain("origin", "filter hook prerouting priority -150", macRewriteRules);
        // Load-balance connections to virtual IPs.
        rules.addBaseChain(
                "pre", "nat hook prerouting priority -105", List.of("iifname . ip6 daddr @reach " + VIP_DISPATCH));
        rules.chains.putAll(RoutingMarks.chains(
                "ip6",
                networks.stream()
                        .map(network ->
                                network.overlay().ipv6().orElseThrow().network().toExpandedString())
                        .sorted()
                        .toList(),
                List.of(),
                !containers.proxiedPorts(/* ipv6= */ true).isEmpty()));
        rules.addBaseChain("post", "nat hook postrouting priority 95", hairpinSnatRules);
        // A virtual IP without tasks leads to this host. Reject such traffic, but let the kernel answer pings and
        // reset TCP connections.
        rules.addBaseChain(
                "input",
                "filter hook input priority -5",
                List.of(
                        "ct direction original ct original ip6 daddr @virtual meta l4proto != { ipv6-icmp, tcp } reject"));
        return new NftablesTable(TABLE, rules.collections, rules.chains);
    }

    private void add(Ipv6Members network) {
        put("bridges", "\"" + network.overlay().bridge() + "\"", "");
        network.local().forEach(task -> put("self", task.hostAddress() + " . " + task.hostAddress(), ""));
        network.vips().forEach((vip, backends) -> {
            String address = vip.hostAddress();
            String chain = "vip_" + address.replace(':', '_');
            put("reach", "\"" + network.overlay().bridge() + "\" . " + address, "");
            put("virtual", address, "");
            put("vips", address, "goto " + chain);
            chains.put(
                    chain,
                    backends.isEmpty()
                            ? Chain.rejecting(
                                    "[" + network.overlay().ipv6().orElseThrow().hostAddress() + "]")
                            : Chain.roundRobin("", backends));
        });
    }

    private void put(String collection, String key, String value) {
        collections.get(collection).values().put(key, value);
    }

    private void addBaseChain(String name, String hook, List<String> rules) {
        chains.put(name, new Chain("type " + hook + ";", rules));
    }
}
