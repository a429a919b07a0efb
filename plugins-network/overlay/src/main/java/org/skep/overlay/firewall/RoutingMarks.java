package org.skep.overlay.firewall;

import static org.skep.overlay.routing.PolicyRouting.MARK;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.skep.overlay.firewall.NftablesTable.Chain;
import org.skep.overlay.routing.PolicyRouting;

/**
 * The nftables rules that mark packets for {@link PolicyRouting} to route to overlay networks. The destination address
 * alone cannot decide the route, because a machine outside the swarm may have the same address as a task.
 */
public final class RoutingMarks {

    private static final String SET_MARK = " meta mark set meta mark | " + MARK;

    private RoutingMarks() {}

    /**
     * Returns the marking chains by name.
     *
     * @param family {@code ip} or {@code ip6}
     * @param subnets the subnets of this host's overlay networks; not empty
     * @param incoming additional nftables matches for received packets to mark
     * @param proxied whether the set {@code proxied}, the targets of {@code docker-proxy}, has elements
     */
    public static Map<String, Chain> chains(
            String family, Collection<String> subnets, List<String> incoming, boolean proxied) {
        String markIfToOverlay = family + " daddr { " + String.join(", ", subnets) + " }" + SET_MARK;
        List<String> common = List.of("ct direction reply goto mark_reply", "ct status dnat " + markIfToOverlay);
        List<String> preroutingRules = new ArrayList<>(common);
        preroutingRules.add("ct mark & " + MARK + " == 0 iifname @bridges ct mark set ct mark | " + MARK);
        incoming.forEach(match -> preroutingRules.add(match + SET_MARK));
        List<String> outputRules = new ArrayList<>(common);
        if (proxied) {
            outputRules.add(family + " daddr . meta l4proto . th dport @proxied" + SET_MARK);
        }
        return Map.of(
                "mark_reply",
                new Chain("", List.of("ct mark & " + MARK + " != 0 " + markIfToOverlay)),
                // Mark packets after all destination NAT, including the engine's.
                "mark_in",
                new Chain("type filter hook prerouting priority -90;", preroutingRules),
                "mark_out",
                new Chain("type route hook output priority -90;", outputRules),
                // Clear the mark before encapsulation. The outer VXLAN packet would inherit the mark, and would be
                // misrouted if the destination host's address is in an overlay subnet.
                "unmark",
                new Chain(
                        "type filter hook postrouting priority 110;",
                        List.of("meta mark & " + MARK + " != 0 meta mark set meta mark ^ " + MARK)));
    }
}
