package org.skep.overlay.firewall;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.skep.api.network.Cidr;
import org.skep.overlay.config.DataPlaneConfig;
import org.skep.overlay.config.OverlayNetwork;
import org.skep.overlay.firewall.NftablesTable.Chain;
import org.skep.overlay.routing.PolicyRouting;

/**
 * The nftables rules that redirect the DNS queries of tasks to this host's DNS server. While that server is down, the
 * rules redirect queries to the DNS servers of other hosts.
 *
 * <p>The rules test whether the local server is up with the {@code socket} expression, which finds a listener by the
 * packet's destination. They therefore first write the server's address into the packet. Afterwards, either destination
 * NAT overwrites that address, or the rules restore the original destination.
 */
record DnsRedirectRules(Map<String, String> chainsByGateway, Map<String, Chain> chains) {

    /**
     * The number of other hosts to use as fallback servers. Queries go to them in round-robin order, so a retry reaches
     * a different host.
     */
    private static final int MAX_OTHER_SERVERS = 3;

    private static final String PROTOCOLS = "meta l4proto { tcp, udp } ";

    /** Redirects DNS queries. It must come before the rules for published ports, which may include port 53. */
    static final String DNAT_RULE = PROTOCOLS + "th dport 53 iifname . ip daddr vmap @lookups";

    /** Selects the conntrack zone of a DNS query. It must run before connection tracking. */
    static final String CONNTRACK_ZONE_RULE = "udp dport 53 iifname . ip daddr @gateways jump dns_zone";

    static DnsRedirectRules of(DataPlaneConfig config) {
        int port = config.nameServerPort();
        String setServerAddress = "ip daddr set " + PolicyRouting.SOURCE;
        DnsRedirectRules result = new DnsRedirectRules(new HashMap<>(), new HashMap<>());
        // While the local server is down, put queries in a separate conntrack zone. Otherwise a query that reuses an
        // earlier query's source port would match the old conntrack entry and go to the local server.
        result.chains.put(
                "dns_zone",
                chain(
                        setServerAddress + " udp dport set " + port + " socket transparent 0 goto dns_restore",
                        "ct original zone set 53 goto dns_restore"));
        result.chains.put("dns_restore", chain("ip daddr set iifname map @gateway_of udp dport set 53"));
        for (OverlayNetwork overlay : config.overlays()) {
            String chain = "names_" + overlay.vni();
            result.chainsByGateway.put(
                    "\"" + overlay.bridge() + "\" . " + overlay.address().hostAddress(), "goto " + chain);
            List<String> fallbacks = fallbackServers(config, overlay);
            List<String> rules = new ArrayList<>();
            if (fallbacks.isEmpty()) {
                rules.add(PROTOCOLS + toLocalServer(config));
            } else {
                rules.addAll(List.of(
                        setServerAddress,
                        "udp dport set " + port,
                        "tcp dport set " + port,
                        PROTOCOLS + "socket transparent 0 " + toLocalServer(config),
                        "udp dport set 53",
                        "tcp dport set 53",
                        "ip daddr set " + overlay.address().hostAddress()));
                rules.addAll(Chain.roundRobin(PROTOCOLS, fallbacks).rules());
            }
            result.chains.put(chain, new Chain("", rules));
        }
        return result;
    }

    /** The statement that sends a query to this host's server. */
    static String toLocalServer(DataPlaneConfig config) {
        return "dnat to " + PolicyRouting.SOURCE + ":" + config.nameServerPort();
    }

    private static Chain chain(String... rules) {
        return new Chain("", List.of(rules));
    }

    /**
     * Returns the fallback servers: the hosts with the next higher addresses after this host's address. This spreads
     * the load, because each host chooses different servers.
     */
    private static List<String> fallbackServers(DataPlaneConfig config, OverlayNetwork overlay) {
        int ownAddress = overlay.address().address().intValue();
        return config.hosts().values().stream()
                .map(host -> host.addresses().get(overlay.networkId()))
                .filter(Objects::nonNull)
                .map(Cidr::parseIpv4)
                .flatMap(Optional::stream)
                .filter(address -> address.address().intValue() != ownAddress)
                .sorted(Comparator.comparingLong(
                        address -> Integer.toUnsignedLong(address.address().intValue() - ownAddress)))
                .limit(MAX_OTHER_SERVERS)
                .map(Cidr::hostAddress)
                .toList();
    }
}
