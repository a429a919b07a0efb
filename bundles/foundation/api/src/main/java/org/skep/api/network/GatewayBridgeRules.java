package org.skep.api.network;

import java.util.List;
import java.util.regex.Pattern;

/**
 * Finds the operator's firewall rules for the bridge that connects the tasks of swarm mode to other addresses. Such
 * rules do not apply to Skep's tasks.
 *
 * @param subnets the subnets of the bridge
 */
public record GatewayBridgeRules(List<String> subnets) {
    private static final String BRIDGE = "docker_gwbridge";
    private static final Pattern ADDRESS = Pattern.compile(" (?:-[sd]|--(?:src|dst)-range) ([0-9./]+)");
    private static final Pattern INTERFACE_PREFIX = Pattern.compile(" -[io] ([^\\s+]+)\\+");

    /** A rule for a wider range, such as all private addresses, counts only if it can restrict the bridge's packets. */
    private static final Pattern OTHER_TRAFFIC = Pattern.compile("^-A OUTPUT | -i | ! -[sd] | -j ACCEPT");

    /** The rules that Skep and the engine write. Engines before version 28 also use the chain FORWARD. */
    private static final Pattern GENERATED = Pattern.compile(String.join(
                    "|",
                    "-A (SKEP|DOCKER(?!-USER)).*",
                    "-A FORWARD -o BRIDGE (-m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT|-j DOCKER)",
                    "-A FORWARD -i BRIDGE (! )?-o BRIDGE -j (ACCEPT|DROP)",
                    "-A POSTROUTING .* -j MASQUERADE",
                    "-A PREROUTING -d \\S+ ! -i BRIDGE( -p .*)? -j DROP")
            .replace("BRIDGE", BRIDGE));

    public static GatewayBridgeRules ofThisHost() {
        return new GatewayBridgeRules(new HostRoutes().ranges(BRIDGE::equals));
    }

    /** @param listing the output of {@code iptables-save} */
    public List<String> find(String listing) {
        return listing.lines()
                .filter(rule ->
                        rule.startsWith("-A ") && !GENERATED.matcher(rule).matches())
                .filter(rule -> rule.contains(" " + BRIDGE + " ")
                        || INTERFACE_PREFIX
                                .matcher(rule)
                                .results()
                                .anyMatch(prefix -> BRIDGE.startsWith(prefix.group(1)))
                        || hasAddressOfBridge(rule))
                .toList();
    }

    private boolean hasAddressOfBridge(String rule) {
        return ADDRESS.matcher(rule)
                .results()
                .flatMap(found -> Cidr.parseIpv4(found.group(1)).stream())
                .anyMatch(address -> subnets.stream()
                        .flatMap(subnet -> Cidr.parse(subnet).stream())
                        .anyMatch(subnet -> subnet.contains(address)
                                || address.contains(subnet)
                                        && !OTHER_TRAFFIC.matcher(rule).find()));
    }
}
