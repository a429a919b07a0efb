package org.skep.ingress.route;

import java.util.Optional;
import org.skep.api.swarm.ServiceOption;

/**
 * One validated value of {@code --route}.
 *
 * @param host a host name, or a wildcard such as {@code *.example.com}
 * @param path empty, or a prefix that starts with a slash and does not end with a slash
 * @param port the port of the tasks; 0 for a redirect and for the dashboard
 * @param h2c whether the proxy uses cleartext HTTP/2 to the tasks
 * @param redirect the URL to which the proxy appends the request's path; empty if the route is not a redirect
 * @param tls empty if the route does not choose the host's certificate
 * @param parentSegments the number of segments to remove for a path that only adds protection to a shorter route
 */
public record Route(
        String host,
        String path,
        int port,
        boolean h2c,
        boolean stripPrefix,
        String redirect,
        Optional<Tls> tls,
        RouteOptions options,
        int parentSegments) {

    public static final ServiceOption OPTION = ServiceOption.list(
                    "route", "ROUTE", "HTTP route to the tasks, as HOST[/PATH]:PORT[,KEY=VALUE...]")
            .withComposeKey("routes");

    public Route(
            String host,
            String path,
            int port,
            boolean h2c,
            boolean stripPrefix,
            String redirect,
            Optional<Tls> tls,
            RouteOptions options) {
        this(host, path, port, h2c, stripPrefix, redirect, tls, options, 0);
    }

    Route withHost(String other) {
        return new Route(other, path, port, h2c, stripPrefix, redirect, tls, options, parentSegments);
    }

    /** Returns the host and the path, which identify the route. */
    public String address() {
        return host + path;
    }

    public static boolean isWildcard(String host) {
        return host.startsWith("*.");
    }

    /** Returns the wildcard that covers a host name. */
    public static String wildcardOf(String host) {
        int dot = host.indexOf('.');
        return dot > 0 ? "*" + host.substring(dot) : host;
    }

    /** Returns the host name of an {@linkplain #address address}. */
    public static String hostOf(String address) {
        return address.split("/", 2)[0];
    }

    /** Returns the number of path segments that the proxy removes. */
    public int strippedSegments() {
        return stripPrefix ? (int) path.chars().filter(c -> c == '/').count() : parentSegments;
    }
}
