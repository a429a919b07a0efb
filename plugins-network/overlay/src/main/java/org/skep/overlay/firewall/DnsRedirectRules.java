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
 * <p>{@link DnsListenerRules} marks a query if the local server is down. That test finds a listener by the packet's
 * destination, so one chain writes the server's address into the packet before the test, and another chain restores the
 * original destination afterwards.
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

    /** Must run before the iptables table "raw". */
    static final String TEST_RULE = "th dport 53 jump dns_test";

    /** Must run after the iptables table "raw", and before connection tracking. */
    static final String RESTORE_RULE = "ip daddr " + PolicyRouting.SOURCE + " iifname @bridges jump dns_restore";

    static DnsRedirectRules of(DataPlaneConfig config) {
        int port = config.nameServerPort();
        DnsRedirectRules result = new DnsRedirectRules(new HashMap<>(), new HashMap<>());
        String toServer = " dport 53 iifname . ip daddr @gateways ip daddr set " + PolicyRouting.SOURCE;
        result.chains.put(
                "dns_test",
                new Chain(
                        "",
                        List.of(
                                "udp" + toServer + " udp dport set " + port,
                                "tcp" + toServer + " tcp dport set " + port)));
        String toGateway = " dport " + port + " ip daddr set iifname map @gateway_of ";
        result.chains.put(
                "dns_restore",
                new Chain(
                        "",
                        List.of(
                                // While the local server is down, put queries in a separate conntrack zone. Otherwise a
                                // query that reuses an earlier query's source port would match the old conntrack entry
                                // and go to the local server.
                                "udp dport " + port + " " + SocketMatch.NO_LISTENER + " ct original zone set 53",
                                "udp" + toGateway + "udp dport set 53",
                                "tcp" + toGateway + "tcp dport set 53")));
        for (OverlayNetwork overlay : config.overlays()) {
            String chain = "names_" + overlay.vni();
            result.chainsByGateway.put(
                    "\"" + overlay.bridge() + "\" . " + overlay.address().hostAddress(), "goto " + chain);
            List<String> rules = new ArrayList<>(
                    Chain.roundRobin(SocketMatch.NO_LISTENER + " " + PROTOCOLS, fallbackServers(config, overlay))
                            .rules());
            rules.add(PROTOCOLS + toLocalServer(config));
            result.chains.put(chain, new Chain("", rules));
        }
        return result;
    }

    /** The statement that sends a query to this host's server. */
    static String toLocalServer(DataPlaneConfig config) {
        return "dnat to " + PolicyRouting.SOURCE + ":" + config.nameServerPort();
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
