package org.skep.ingress.proxy;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.skep.api.network.Cidr;
import org.skep.ingress.route.Maintenance;
import org.skep.ingress.route.Passwords;
import org.skep.ingress.route.Route;
import org.skep.ingress.route.RouteOptions;
import org.skep.ingress.route.Site;
import org.skep.ingress.traffic.Request;

/**
 * The entries of each {@link RuleMap}.
 *
 * @param checkedHosts the host names on which another spelling of a path could avoid a protected route
 */
record OptionMaps(Map<RuleMap, Map<String, String>> entries, Set<String> checkedHosts) {

    /** In place of a salt, refuses all requests. */
    static final String NO_PASSWORDS = "!";

    private static final String PRESENT = "1";
    private static final Pattern ESCAPE = Pattern.compile("%([0-9a-fA-F]{2})");

    static OptionMaps of(List<Site> sites, List<Passwords> passwords, List<Maintenance> pages) {
        OptionMaps maps = new OptionMaps(new EnumMap<>(RuleMap.class), new HashSet<>());
        Stream.of(RuleMap.values()).forEach(map -> maps.entries.put(map, new TreeMap<>()));
        Map<String, Passwords> lists = new HashMap<>();
        for (Passwords users : passwords) {
            if (users.error().isEmpty()) {
                lists.put(users.secret(), users);
                users.digests().forEach(digest -> maps.put(RuleMap.PASSWORDS, digest.reveal(), PRESENT));
            }
        }
        Map<String, String> messages =
                pages.stream().collect(Collectors.toMap(Maintenance::target, Maintenance::message));
        sites.forEach(site -> maps.add(site, lists, messages));
        return maps;
    }

    OptionMaps withServers(Collection<Set<Server>> pools) {
        Map<String, String> idle = new TreeMap<>();
        pools.stream()
                .flatMap(Set::stream)
                .filter(server -> server.weight() == 0)
                .forEach(server -> idle.put(server.name(), PRESENT));
        Map<RuleMap, Map<String, String>> all = new EnumMap<>(entries);
        all.put(RuleMap.IDLE_SERVERS, idle);
        return new OptionMaps(all, checkedHosts);
    }

    private void put(RuleMap map, String key, String value) {
        entries.get(map).put(key, value);
    }

    private void add(Site site, Map<String, Passwords> lists, Map<String, String> messages) {
        List<Route> routes = Site.routes(List.of(site)).toList();
        for (Route route : routes) {
            Optional<String> message = Maintenance.targetsOf(route).stream()
                    .filter(messages::containsKey)
                    .findFirst()
                    .map(messages::get);
            if (message.isPresent() || !route.options().equals(RouteOptions.NONE)) {
                put(RuleMap.OPTIONS, route.address(), optionsValue(route.options(), lists, message));
            }
            route.options().allow().stream()
                    .flatMap(subnet -> hexPrefixes(Cidr.parse(subnet).orElseThrow()))
                    .forEach(prefix -> put(RuleMap.CLIENTS, route.address() + "|" + prefix, PRESENT));
            if (routes.size() > 1 && (message.isPresent() || route.options().protects())) {
                checkedHosts.add(site.host());
            }
        }
        if (checkedHosts.contains(site.host())) {
            routes.forEach(route -> put(RuleMap.PATHS, canonicalHex(route.address() + "/"), route.address()));
        }
    }

    private static String optionsValue(RouteOptions options, Map<String, Passwords> lists, Optional<String> message) {
        Optional<Passwords> users = Optional.ofNullable(lists.get(options.authSecret()));
        String flags = RouteAction.NONE
                + (options.allow().isEmpty() ? "" : "a")
                + (options.hsts() ? "h" : "")
                + (options.logOff() ? Request.LOG_OFF_FLAG : "")
                + (options.sticky() ? "s" : "");
        return String.join(
                "|",
                flags,
                options.authSecret().isEmpty()
                        ? RouteAction.NONE
                        : users.map(Passwords::salt).orElse(NO_PASSWORDS),
                Integer.toString(options.rateLimit()),
                Long.toString(options.maxBody()),
                message.map(OptionMaps::htmlInBase64).orElse(RouteAction.NONE),
                users.flatMap(Passwords::hashesId).orElse(RouteAction.NONE));
    }

    /** Base64 has no character with a meaning in HAProxy's maps and commands. */
    private static String htmlInBase64(String text) {
        String html = text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
        return Base64.getEncoder().encodeToString(html.getBytes(StandardCharsets.UTF_8));
    }

    /** HAProxy's maps of addresses cannot hold a separate list for each route, but a map of text prefixes can. */
    private static Stream<String> hexPrefixes(Cidr subnet) {
        int digits = (subnet.prefix() + 3) / 4;
        BigInteger first = subnet.address().shiftRight(subnet.bits() - 4 * digits);
        return IntStream.range(0, 1 << (4 * digits - subnet.prefix()))
                // The extra high bit keeps the leading zeros.
                .mapToObj(offset -> first.add(BigInteger.valueOf(offset))
                        .setBit(4 * digits)
                        .toString(16)
                        .substring(1))
                .map(prefix -> subnet.bits() / 4 + "|" + prefix.toUpperCase(Locale.ROOT));
    }

    /** Does to a route what {@link OptionRules} does to a request's path. */
    private static String canonicalHex(String address) {
        String decoded = ESCAPE.matcher(address)
                .replaceAll(
                        escape -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(escape.group(1), 16))));
        String canonical = Pattern.compile("[A-Z]")
                .matcher(decoded)
                .replaceAll(letter -> letter.group().toLowerCase(Locale.ROOT))
                .replace('\\', '/')
                .replaceAll(";[^/]*", "")
                .replaceAll("//+", "/");
        return HexFormat.of().withUpperCase().formatHex(canonical.getBytes(StandardCharsets.ISO_8859_1));
    }
}
