package org.skep.ingress.route;

import java.util.List;

/**
 * The options of a route. Each default is the value that a component has if an earlier release has stored the route.
 *
 * @param authSecret the secret with the users and passwords; empty if the route requires no password
 * @param allow the subnets of the permitted clients; empty to permit all clients
 * @param rateLimit the requests per second of each client on each node; 0 for no limit
 * @param maxBody the size limit of a request's body in bytes; 0 for no limit
 */
public record RouteOptions(
        String authSecret,
        List<String> allow,
        int rateLimit,
        long maxBody,
        boolean sticky,
        boolean hsts,
        boolean logOff) {

    public static final RouteOptions NONE = new RouteOptions("", List.of(), 0, 0, false, false, false);

    public RouteOptions {
        allow = List.copyOf(allow);
    }

    /** Whether the route refuses some requests, so that another spelling of its path must not avoid the route. */
    public boolean protects() {
        return !authSecret.isEmpty() || !allow.isEmpty() || rateLimit > 0 || maxBody > 0;
    }
}
