package org.skep.ingress.proxy;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.skep.api.network.Cidr;
import org.skep.ingress.route.Maintenance;
import org.skep.ingress.route.Passwords;
import org.skep.ingress.route.Route;
import org.skep.ingress.route.RouteOptions;
import org.skep.ingress.route.Site;
import org.skep.ingress.traffic.Request;

/** Builds the entries of each {@link RuleMap} that depend on the options of routes. */
final class OptionMaps {

    /** In place of a salt, refuses all requests. */
    static final String NO_PASSWORDS = "!";

    static final String PRESENT = "1";

    private static final Pattern ESCAPE = Pattern.compile("%([0-9a-fA-F]{2})");

    /** By the name of the secret. */
    private final Map<String, Passwords> lists = new HashMap<>();

    /** By {@link Maintenance#target}. */
    private final Map<String, String> messages = new HashMap<>();

    OptionMaps(List<Passwords> passwords, List<Maintenance> pages) {
        passwords.stream().filter(users -> users.error().isEmpty()).forEach(users -> lists.put(users.secret(), users));
        pages.forEach(page -> messages.put(page.target(), page.message()));
    }

    /** Returns the entries of {@link RuleMap#PASSWORDS}. */
    Map<String, String> digests() {
        Map<String, String> digests = new HashMap<>();
        lists.values().forEach(users -> users.digests().forEach(digest -> digests.put(digest.reveal(), PRESENT)));
        return digests;
    }

    /** The result contains {@link RuleMap#PATHS} only if another spelling of a path could avoid a protected route. */
    Map<RuleMap, Map<String, String>> of(Site site) {
        Map<String, String> options = new HashMap<>();
        Map<String, String> clients = new HashMap<>();
        boolean isProtected = false;
        List<Route> routes = Site.routes(List.of(site)).toList();
        for (Site.Binding binding : site.bindings()) {
            Route route = binding.route();
            Optional<String> message = Maintenance.targetsOf(route).stream()
                    .filter(messages::containsKey)
                    .findFirst()
                    .map(messages::get)
                    .or(() -> Optional.of(Maintenance.DEFAULT_MESSAGE).filter(_ -> binding.stopped()));
            if (message.isPresent() || !route.options().equals(RouteOptions.NONE)) {
                options.put(route.address(), optionsValue(route.options(), message));
            }
            route.options().allow().stream()
                    .flatMap(subnet -> hexPrefixes(Cidr.parse(subnet).orElseThrow()))
                    .forEach(prefix -> clients.put(route.address() + "|" + prefix, PRESENT));
            isProtected |= message.isPresent() || route.options().protects();
        }
        if (routes.size() == 1 || !isProtected) {
            return Map.of(RuleMap.OPTIONS, options, RuleMap.CLIENTS, clients);
        }
        Map<String, String> paths = new HashMap<>();
        routes.forEach(route -> paths.put(canonicalHex(route.address() + "/"), route.address()));
        return Map.of(RuleMap.OPTIONS, options, RuleMap.CLIENTS, clients, RuleMap.PATHS, paths);
    }

    private String optionsValue(RouteOptions options, Optional<String> message) {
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
