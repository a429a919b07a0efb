package org.skep.docker.api.http;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.control.access.Permission;

/**
 * Dispatches requests to the endpoints that Skep implements, after checking the API version and the caller's
 * permission.
 */
public final class ApiRouter {

    private final List<ApiRoute> routes = new ArrayList<>();

    /** Adds a GET route that requires only read permission. */
    public ApiRouter get(String pattern, RouteHandler handler) {
        return add("GET", pattern, Permission.READ, handler);
    }

    public ApiRouter add(String method, String pattern, Permission permission, RouteHandler handler) {
        return add(method, pattern, ApiVersion.OLDEST.minor(), permission, handler);
    }

    /** @param since the minor number of the first API version that has the endpoint */
    public ApiRouter add(String method, String pattern, int since, Permission permission, RouteHandler handler) {
        routes.add(new ApiRoute(method, List.of(pattern.substring(1).split("/")), since, permission, handler));
        return this;
    }

    /**
     * Handles the request if a route matches.
     *
     * @return false if no route matches
     */
    public boolean dispatch(DefaultHeadersExchange exchange, ApiPath target) throws IOException, InterruptedException {
        for (ApiRoute route : routes) {
            Optional<List<String>> parameters =
                    route.method().equals(exchange.method()) ? route.match(target.segments()) : Optional.empty();
            if (parameters.isPresent()) {
                check(route, exchange, target);
                route.handler().handle(new ApiCall(exchange, target, parameters.get()));
                return true;
            }
        }
        return false;
    }

    private static void check(ApiRoute route, DefaultHeadersExchange exchange, ApiPath target) {
        if (target.version().isBefore(route.since())) {
            throw SkepException.user(
                    "ENDPOINT_TOO_NEW",
                    "/" + target.segments().get(0) + " requires API version 1." + route.since() + ", not "
                            + target.version(),
                    "");
        }
        if (exchange.scope().isLimited() && !LimitedEndpoints.includes(route)) {
            throw exchange.scope().forbidden("send " + exchange.method() + " " + target.path());
        }
        exchange.principal().require(route.permission(), () -> exchange.method() + " " + target.path());
    }
}
