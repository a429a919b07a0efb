package org.skep.ingress.traffic;

import java.time.Instant;
import java.util.List;
import org.skep.ingress.route.Route;

/**
 * Selects requests of the access log.
 *
 * @param target a host name, or the host name and path of a route; empty for all requests
 * @param statuses patterns such as {@code 404} and {@code 5xx}; empty for all statuses
 */
public record LogFilter(String target, Instant since, List<String> statuses) {

    boolean matches(Request request) {
        boolean ofTarget = target.isEmpty()
                || target.equals(request.host())
                || target.equals(request.route())
                || (Route.isWildcard(target) && request.route().startsWith(target + "/"));
        return ofTarget
                && request.time() >= since.toEpochMilli()
                && (statuses.isEmpty()
                        || statuses.contains(Integer.toString(request.status()))
                        || statuses.contains(request.status() / 100 + "xx"));
    }
}
