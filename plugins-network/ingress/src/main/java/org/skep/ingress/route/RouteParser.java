package org.skep.ingress.route;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.api.SkepException;
import org.skep.api.network.Cidr;
import org.skep.ingress.text.Texts;

/**
 * Parses routes. The parts of a route appear in HAProxy's maps and commands, so the patterns accept only characters
 * that have no meaning there.
 */
public final class RouteParser {

    private static final int MAX_LENGTH = 1_000;
    private static final int MAX_HOST_LENGTH = 253;
    private static final int MAX_PORT = 65_535;

    private static final List<String> KEYS = List.of(
            "host",
            "path",
            "target",
            "protocol",
            "strip-prefix",
            "redirect",
            "tls",
            "auth",
            "allow",
            "rate-limit",
            "max-body",
            "sticky",
            "hsts",
            "log");
    private static final List<String> DASHBOARD_KEYS = List.of("host", "tls");

    private static final String LABEL = "[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?";
    /** The last label is not a number, which excludes IP addresses. */
    private static final Pattern HOST = Pattern.compile("(" + LABEL + "\\.)*(?![0-9]+$)" + LABEL);

    private static final Pattern PATH = Pattern.compile("(/(?!\\.{1,2}(/|$))[A-Za-z0-9._~%@+-]+)*");
    private static final Pattern SHORT_FORM = Pattern.compile("([^/:]*)(/[^:]*)?(?::(.*))?", Pattern.DOTALL);
    private static final Pattern REDIRECT = Pattern.compile("(https?://)?([^/:]+)(?::([^/]*))?(/.*)?");
    private static final Pattern SECRET = Pattern.compile("secret:([A-Za-z0-9][A-Za-z0-9_.-]*)");

    private static final Pattern RATE = Pattern.compile("([1-9][0-9]{0,5})/s");
    private static final Pattern SIZE = Pattern.compile("([1-9][0-9]{0,8})(?:([kmg])i?)?b?");

    private final String text;
    private final Map<String, String> fields = new HashMap<>();
    private final List<String> allowed = new ArrayList<>();

    private RouteParser(String text) {
        this.text = text;
    }

    /** @throws SkepException {@code INVALID_ROUTE} */
    public static Route parse(String text) {
        RouteParser parser = new RouteParser(text);
        Route route = parser.read(KEYS);
        if (route.redirect().isEmpty() && route.port() == 0) {
            throw parser.invalid("the port is missing", "use HOST[/PATH]:PORT, with the port that the tasks listen on");
        }
        if (!route.redirect().isEmpty() && (route.port() != 0 || route.h2c())) {
            throw parser.invalid("a redirect has no port or protocol", "use HOST,redirect=TARGET");
        }
        return route;
    }

    /** Parses the route of the dashboard, which has only a host name and a certificate. */
    public static Route parseDashboard(String text) {
        RouteParser parser = new RouteParser(text);
        Route route = parser.read(DASHBOARD_KEYS);
        if (route.tls().equals(Optional.of(Tls.OFF))) {
            throw parser.invalid("the dashboard requires TLS", "use tls=internal for a private name");
        }
        if (Route.isWildcard(route.host())) {
            throw parser.invalid("the dashboard cannot have a wildcard", "use one host name");
        }
        return route;
    }

    public static boolean isPort(String value) {
        return value.matches("[1-9][0-9]{0,4}") && Integer.parseInt(value) <= MAX_PORT;
    }

    private Route read(List<String> keys) {
        if (text.length() > MAX_LENGTH) {
            throw invalid("the route is longer than " + MAX_LENGTH + " characters", "");
        }
        String[] parts = text.split(",", -1);
        for (int i = 0; i < parts.length; i++) {
            int equals = parts[i].indexOf('=');
            if (equals >= 0) {
                put(parts[i].substring(0, equals), parts[i].substring(equals + 1), keys);
            } else if (i == 0) {
                readShortForm(parts[i], keys);
            } else {
                throw invalid(Texts.quote(parts[i]) + " is not KEY=VALUE", "");
            }
        }
        Optional<Tls> tls = field("tls").map(this::tls);
        String host = field("host").orElse("");
        Route route = new Route(
                Route.isWildcard(host) ? "*." + host(host.substring(2)) : host(host),
                path(field("path").orElse("")),
                field("target").map(this::port).orElse(0),
                choice("protocol", "http", "h2c"),
                choice("strip-prefix", "false", "true"),
                field("redirect").map(target -> redirect(target, tls)).orElse(""),
                tls,
                options());
        checkNoLoop(route);
        return route;
    }

    private void readShortForm(String part, List<String> keys) {
        Matcher matcher = SHORT_FORM.matcher(part);
        if (part.contains("://") || !matcher.matches()) {
            throw invalid("a route is not a URL", "use HOST[/PATH]:PORT");
        }
        put("host", matcher.group(1), keys);
        if (matcher.group(2) != null) {
            put("path", matcher.group(2), keys);
        }
        if (matcher.group(3) != null) {
            put("target", matcher.group(3), keys);
        }
    }

    private void put(String key, String value, List<String> keys) {
        if (!keys.contains(key)) {
            throw invalid("unknown key " + Texts.quote(key), "the keys are " + String.join(", ", keys));
        }
        if (key.equals("allow")) {
            allowed.add(subnet(value));
        } else if (fields.putIfAbsent(key, value) != null) {
            throw invalid("the " + key + " is given twice", "");
        }
    }

    private Optional<String> field(String key) {
        return Optional.ofNullable(fields.get(key));
    }

    private String host(String value) {
        String host = value.toLowerCase(Locale.ROOT);
        if (host.length() > MAX_HOST_LENGTH || !HOST.matcher(host).matches()) {
            throw invalid(
                    Texts.quote(value) + " is not a host name",
                    "use letters, digits, hyphens and dots; a route may start with '*.',"
                            + " but cannot have an IP address");
        }
        return host;
    }

    private String path(String value) {
        String path = value.endsWith("/") ? value.substring(0, value.length() - 1) : value;
        if (!PATH.matcher(path).matches()) {
            throw invalid(
                    Texts.quote(value) + " is not a path prefix",
                    "start each segment with a slash, and use letters, digits and . _ ~ % @ + -");
        }
        return path;
    }

    private int port(String value) {
        if (!isPort(value)) {
            throw invalid(Texts.quote(value) + " is not a port from 1 to " + MAX_PORT, "");
        }
        return Integer.parseInt(value);
    }

    /** Returns whether the key has the other value. */
    private boolean choice(String key, String defaultValue, String other) {
        String value = field(key).orElse(defaultValue);
        if (!value.equals(defaultValue) && !value.equals(other)) {
            throw invalid("unknown " + key + " " + Texts.quote(value), "use " + defaultValue + " or " + other);
        }
        return value.equals(other);
    }

    private RouteOptions options() {
        return new RouteOptions(
                field("auth")
                        .map(value ->
                                match(SECRET, "auth", value, "secret:NAME").group(1))
                        .orElse(""),
                allowed,
                field("rate-limit")
                        .map(value -> Integer.parseInt(match(RATE, "rate-limit", value, "a rate such as 10/s")
                                .group(1)))
                        .orElse(0),
                field("max-body").map(this::size).orElse(0L),
                choice("sticky", "false", "true"),
                choice("hsts", "false", "true"),
                choice("log", "true", "false"));
    }

    /** Units are powers of 1024, as in Docker's flags. */
    private long size(String value) {
        Matcher size = match(SIZE, "max-body", value.toLowerCase(Locale.ROOT), "a size such as 512k or 10M");
        int power = size.group(2) == null ? 0 : "kmg".indexOf(size.group(2)) + 1;
        return Long.parseLong(size.group(1)) << (10 * power);
    }

    private String subnet(String value) {
        return Cidr.parse(value)
                .or(() -> Cidr.parseAddress(value))
                .map(subnet -> subnet.network().toString())
                .orElseThrow(() -> invalid(
                        Texts.quote(value) + " is not an IP address or a subnet",
                        "repeat the key allow for each subnet"));
    }

    private Matcher match(Pattern pattern, String key, String value, String expected) {
        Matcher matcher = pattern.matcher(value);
        if (!matcher.matches()) {
            throw invalid("unknown " + key + " " + Texts.quote(value), "use " + expected);
        }
        return matcher;
    }

    private Tls tls(String value) {
        Matcher secret = SECRET.matcher(value);
        if (secret.matches()) {
            return new Tls(Tls.Mode.SECRET, secret.group(1));
        }
        return switch (value) {
            case "acme" -> Tls.ACME;
            case "internal" -> Tls.INTERNAL;
            case "off" -> Tls.OFF;
            default -> throw invalid("unknown tls " + Texts.quote(value), "use acme, internal, secret:NAME or off");
        };
    }

    private String redirect(String value, Optional<Tls> tls) {
        Matcher target = REDIRECT.matcher(value);
        if (!target.matches()) {
            throw invalid(Texts.quote(value) + " is not a redirect target", "use [https://]HOST[:PORT][/PATH]");
        }
        String defaultScheme = tls.equals(Optional.of(Tls.OFF)) ? "http://" : "https://";
        return (target.group(1) == null ? defaultScheme : target.group(1))
                + host(target.group(2))
                + (target.group(3) == null ? "" : ":" + port(target.group(3)))
                + (target.group(4) == null ? "" : path(target.group(4)));
    }

    private void checkNoLoop(Route route) {
        String target = route.redirect().replaceFirst("^https?://", "") + (route.stripPrefix() ? "" : route.path());
        if (!route.redirect().isEmpty() && target.equals(route.address())) {
            throw invalid("the route redirects to itself", "Skep already redirects HTTP to HTTPS");
        }
    }

    private SkepException invalid(String cause, String hint) {
        return SkepException.user("INVALID_ROUTE", "invalid route " + Texts.quote(text) + ": " + cause, hint);
    }
}
