package org.skep.overlay.routing;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.overlay.config.OverlayNetwork;
import org.skep.overlay.host.HostSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the subnets of overlay networks, and this host's IPv4 addresses on them, out of the host's main and local
 * routing tables, because real machines may have the same addresses. The routes are in a separate table. Only packets
 * that {@code RoutingMarks} has marked, or that come from {@link #SOURCE}, use that table. Not thread-safe.
 */
public final class PolicyRouting {

    /**
     * In a packet's mark: use the overlay routing table. In a connection's mark: the connection came from an overlay
     * network. {@code SocketMatch} also sets this mark, before destination NAT, so that Skep occupies only one bit.
     */
    public static final String MARK = "0x1000000";

    /**
     * The link-local address from which skepd connects to tasks. Tasks see the host's address on their network instead.
     */
    public static final String SOURCE = "169.254.51.1";

    /** A bridge without ports that holds {@link #SOURCE}. Not every kernel has dummy links. */
    static final String LINK = "skep0";

    private static final Logger LOG = LoggerFactory.getLogger(PolicyRouting.class);
    private static final String TABLE = "5100";
    private static final Path IPV4_CONF = Path.of("/proc/sys/net/ipv4/conf");

    /**
     * The rp_filter value for loose reverse path filtering. A strict filter would drop the packets of tasks, because
     * the main table has no route back to the tasks.
     */
    private static final String RP_FILTER_LOOSE = "2";

    private static final Rule MARKED = new Rule(5100, "fwmark " + MARK + "/" + MARK);
    private static final Rule FROM_SOURCE = new Rule(5101, "from " + SOURCE + " iif lo");

    /**
     * The rule for clients that connect to a published port at 127.0.0.1. The kernel routes such a client's packet
     * before the packet is marked, and would otherwise refuse to send the packet through a bridge.
     */
    private static final Rule LOOPBACK = new Rule(5102, "from 127.0.0.0/8 iif lo");

    /**
     * The fallback rule, which comes after the main table. On a host without a default route, the kernel would
     * otherwise reject a reply to a task before the reply is marked.
     */
    private static final Rule LAST_RESORT = new Rule(35100, "from all");

    private final HostSystem host;
    private Set<OverlayNetwork> routedNetworks = Set.of();

    private record Rule(int priority, String selector) {

        boolean isIn(String listing) {
            return listing.lines()
                    .anyMatch(line -> line.startsWith(priority + ":") && line.contains("lookup " + TABLE));
        }

        /**
         * Returns the {@code ip rule} command. The command sets the protocol "kernel", because systemd-networkd deletes
         * all other rules that systemd-networkd did not create.
         */
        String command(String verb) {
            return "rule " + verb + " pref " + priority + " " + selector + " table " + TABLE + " protocol kernel\n";
        }
    }

    private enum Family {
        IPV4("-4", List.of(MARKED, FROM_SOURCE, LOOPBACK, LAST_RESORT)),
        IPV6("-6", List.of(MARKED, LAST_RESORT));

        private final String flag;

        @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
        private final List<Rule> rules;

        Family(String flag, List<Rule> rules) {
            this.flag = flag;
            this.rules = rules;
        }

        Optional<String> subnet(OverlayNetwork overlay) {
            return this == IPV4
                    ? Optional.of(overlay.address().network().toString())
                    : overlay.ipv6().map(address -> address.network().toExpandedString());
        }
    }

    public PolicyRouting(HostSystem host) {
        this.host = host;
    }

    /** Adds {@link #SOURCE} to this host, and makes the next {@link #write} route the network. */
    public void setUp(OverlayNetwork overlay) throws InterruptedException {
        routedNetworks =
                routedNetworks.stream().filter(known -> !known.equals(overlay)).collect(Collectors.toSet());
        if (host.interfaceIndex(LINK).isEmpty()) {
            batch(Family.IPV4, linkCommands());
        }
    }

    private String linkCommands() {
        String create = host.exists(IPV4_CONF.resolve(LINK)) ? "" : "link add " + LINK + " type bridge\n";
        return create + "addr replace " + SOURCE + "/32 dev " + LINK + " scope link\nlink set " + LINK + " up\n";
    }

    /**
     * Moves the routes of new networks to the overlay routing table. Call this after the rules of {@code RoutingMarks}
     * are in force, so that traffic continues while the routes move.
     */
    public void write(Collection<OverlayNetwork> overlays) throws InterruptedException {
        List<OverlayNetwork> added = overlays.stream()
                .filter(overlay -> !routedNetworks.contains(overlay))
                .toList();
        if (!added.isEmpty()) {
            for (Family family : Family.values()) {
                if (added.stream().anyMatch(overlay -> family.subnet(overlay).isPresent())) {
                    moveRoutes(family, added);
                }
            }
        }
        routedNetworks = Set.copyOf(overlays);
    }

    private void moveRoutes(Family family, List<OverlayNetwork> overlays) throws InterruptedException {
        String ruleListing = batch(family, (family == Family.IPV4 ? linkCommands() : "") + "rule show\n");
        StringBuilder lines = new StringBuilder();
        family.rules.stream()
                .filter(rule -> !rule.isIn(ruleListing))
                .forEach(rule -> lines.append(rule.command("add")));
        for (OverlayNetwork overlay : overlays) {
            Optional<String> subnet = family.subnet(overlay);
            if (subnet.isEmpty()) {
                continue;
            }
            String device = " dev " + overlay.bridge();
            if (!MARKED.isIn(ruleListing)) {
                markOpenConnections(family, subnet.get());
            }
            lines.append("route replace " + subnet.get() + device + " table " + TABLE + "\n");
            if (family == Family.IPV4) {
                host.write(reversePathFilter(overlay), RP_FILTER_LOOSE);
                lines.append(
                        "route replace local " + overlay.address().hostAddress() + device + " table " + TABLE + "\n");
                lines.append("route flush table local" + device + "\n");
            }
            lines.append("route flush table main" + device + " root " + subnet.get() + "\n");
        }
        batch(family, lines.toString());
    }

    /**
     * Marks the existing connections from a subnet. Idle connections that tasks opened before an upgrade have no mark
     * yet, so replies would not reach the tasks.
     */
    private void markOpenConnections(Family family, String subnet) throws InterruptedException {
        String mark = MARK + "/" + MARK;
        try {
            host.run(
                    "", "conntrack", "-U", "-f", family == Family.IPV4 ? "ipv4" : "ipv6", "-s", subnet, "--mark", mark);
        } catch (SkepException e) {
            // conntrack is optional, and also fails if there is no connection. A task's next packet sets the mark too.
            LOG.debug("No connections from {} were marked", subnet, e);
        }
    }

    /** Returns a description of each routing rule, route or setting that another program has changed. */
    public List<String> findDrift() throws InterruptedException {
        List<String> drift = new ArrayList<>();
        if (!routedNetworks.isEmpty() && host.interfaceIndex(LINK).isEmpty()) {
            drift.add("interface " + LINK + " is missing or down");
        }
        for (Family family : Family.values()) {
            List<OverlayNetwork> routed = routedNetworks.stream()
                    .filter(overlay -> family.subnet(overlay).isPresent())
                    .toList();
            if (routed.isEmpty()) {
                continue;
            }
            String listing = batch(
                    family,
                    routed.stream()
                            .map(overlay -> "route show table all dev " + overlay.bridge() + "\n")
                            .collect(Collectors.joining("", "rule show\n", "")));
            family.rules.stream()
                    .filter(rule -> !rule.isIn(listing))
                    .forEach(rule -> drift.add("routing rule " + rule.priority() + " is missing"));
            routed.forEach(overlay -> findRouteDrift(family, overlay, listing).ifPresent(drift::add));
        }
        return drift;
    }

    private Optional<String> findRouteDrift(Family family, OverlayNetwork overlay, String listing) {
        String subnet = family.subnet(overlay).orElseThrow();
        int routesInOverlayTable = 0;
        for (String line : listing.lines().toList()) {
            String destination =
                    line.replaceFirst("^(local|broadcast|anycast) ", "").split(" ")[0];
            boolean localIpv6 = family == Family.IPV6 && line.contains(" table local ");
            if (!overlay.containsAddress(destination) || localIpv6) {
                continue;
            }
            if (!line.contains(" table " + TABLE + " ")) {
                return Optional.of("the host's own routing tables have a route to " + destination);
            }
            routesInOverlayTable++;
        }
        // Expect the subnet route and, for IPv4, the local route for this host's address.
        if (routesInOverlayTable < (family == Family.IPV4 ? 2 : 1)) {
            return Optional.of("a route to " + subnet + " is missing from routing table " + TABLE);
        }
        return host.read(reversePathFilter(overlay))
                .filter(value -> !value.equals(RP_FILTER_LOOSE))
                .map(value -> "rp_filter of " + overlay.bridge() + " is " + value + ", not " + RP_FILTER_LOOSE);
    }

    public boolean isRouted(OverlayNetwork overlay) {
        return routedNetworks.contains(overlay);
    }

    /** Makes the next {@link #write} write everything. */
    public void invalidate() {
        routedNetworks = Set.of();
    }

    /** Removes the rules and the link. Routes disappear with their bridges. */
    public void remove() throws InterruptedException {
        invalidate();
        if (!host.exists(IPV4_CONF.resolve(LINK))) {
            return;
        }
        for (Family family : host.hasIpv6() ? List.of(Family.values()) : List.of(Family.IPV4)) {
            String ruleListing = batch(family, "rule show\n");
            batch(
                    family,
                    family.rules.stream()
                            .filter(rule -> rule.isIn(ruleListing))
                            .map(rule -> rule.command("del"))
                            .collect(Collectors.joining()));
        }
        host.run("", "ip", "link", "del", LINK);
    }

    private static Path reversePathFilter(OverlayNetwork overlay) {
        return IPV4_CONF.resolve(overlay.bridge()).resolve("rp_filter");
    }

    private String batch(Family family, String lines) throws InterruptedException {
        return lines.isEmpty() ? "" : host.run(lines, "ip", family.flag, "-batch", "-");
    }
}
