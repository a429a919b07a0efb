package org.skep.ingress.route;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.network.Cidr;
import org.skep.api.swarm.SecretValue;
import org.skep.api.swarm.Setting;
import org.skep.api.swarm.SwarmView;
import org.skep.api.text.Durations;

/**
 * The settings for DNS-01 challenges.
 *
 * @param provider empty if no provider is set
 * @param resolvers empty for the host's resolvers
 * @param zone empty to look up the zone
 * @param fixedWait empty to query the zone's name servers
 */
public record DnsSettings(
        String provider,
        SecretValue options,
        List<InetSocketAddress> resolvers,
        String zone,
        Optional<Duration> fixedWait) {

    /** Leaves time for the validation within the time limit of an order. */
    public static final Duration MAX_WAIT = Duration.ofMinutes(5);

    private static final int DNS_PORT = 53;
    private static final Pattern WITH_PORT = Pattern.compile("(?:([^:]+)|\\[(.+)]):([0-9]+)");

    public static DnsSettings of(SwarmView view) {
        return new DnsSettings(
                view.setting(IngressSettings.DNS_PROVIDER),
                new SecretValue(view.setting(IngressSettings.DNS_OPTIONS)),
                parseResolvers(view.setting(IngressSettings.DNS_RESOLVERS)),
                view.setting(IngressSettings.DNS_ZONE),
                Optional.of(view.setting(IngressSettings.DNS_WAIT))
                        .filter(text -> !text.isEmpty())
                        .map(text -> Durations.parse(IngressSettings.DNS_WAIT.name(), text)));
    }

    public static boolean usesDns(String host, SwarmView view) {
        return Route.isWildcard(host)
                || view.setting(IngressSettings.ACME_CHALLENGE).equals("dns");
    }

    public Map<String, String> optionMap() {
        return split(options.reveal())
                .map(entry -> entry.split("=", 2))
                .collect(Collectors.toUnmodifiableMap(entry -> entry[0], entry -> entry[1], (first, last) -> last));
    }

    static void validate(Setting setting, String value) {
        if (setting.equals(IngressSettings.DNS_OPTIONS)) {
            boolean valid = split(value).allMatch(entry -> entry.matches("\\w+=\\P{Cntrl}*"));
            IngressSettings.require(valid, setting, value, "a list of KEY=VALUE, separated by commas");
            boolean plain = split(value).noneMatch(entry -> entry.matches("\\w+=(\".*\"|'.*'|.* #.*)"));
            IngressSettings.require(plain, setting, value, "a list without the quotes and comments of an env file");
        } else if (setting.equals(IngressSettings.DNS_RESOLVERS)) {
            parseResolvers(value);
        } else if (setting.equals(IngressSettings.DNS_WAIT)) {
            boolean valid = Durations.parse(setting.name(), value).compareTo(MAX_WAIT) <= 0;
            IngressSettings.require(valid, setting, value, "at most " + MAX_WAIT.toMinutes() + "m");
        } else {
            IngressSettings.require(value.matches("([\\w-]{1,63}\\.){0,20}[\\w-]{1,63}\\.?"), setting, value, "a name");
        }
    }

    private static Stream<String> split(String list) {
        return Stream.of(list.split(",")).map(String::strip).filter(entry -> !entry.isEmpty());
    }

    private static List<InetSocketAddress> parseResolvers(String list) {
        return split(list)
                .map(text -> {
                    InetSocketAddress server = server(text)
                            .filter(found ->
                                    Cidr.parseAddress(found.getHostString()).isPresent())
                            .orElseThrow(
                                    () -> IngressSettings.invalid(IngressSettings.DNS_RESOLVERS, text, "IP[:PORT]"));
                    return new InetSocketAddress(server.getHostString(), server.getPort());
                })
                .toList();
    }

    /** Parses {@code HOST[:PORT]}, without resolving the host. */
    public static Optional<InetSocketAddress> server(String text) {
        Matcher parts = WITH_PORT.matcher(text);
        if (!parts.matches()) {
            return Optional.of(InetSocketAddress.createUnresolved(text, DNS_PORT));
        }
        String host = parts.group(1) == null ? parts.group(2) : parts.group(1);
        return Optional.of(parts.group(3))
                .filter(RouteParser::isPort)
                .map(port -> InetSocketAddress.createUnresolved(host, Integer.parseInt(port)));
    }
}
