package org.skep.docker.api.call;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.control.access.Permission;

/** All calls that are answered here, and who may make them. */
public final class Routes {

    private final List<Route> all = new ArrayList<>();

    /** What whoever may look may ask. */
    public Routes get(String pattern, Action action) {
        return add("GET", pattern, Permission.READ, action);
    }

    public Routes add(String method, String pattern, Permission permission, Action action) {
        return add(method, pattern, ApiVersion.OLDEST.minor(), permission, action);
    }

    /** @param since the first version 1.x that has it */
    public Routes add(String method, String pattern, int since, Permission permission, Action action) {
        all.add(new Route(method, List.of(pattern.substring(1).split("/")), since, permission, action));
        return this;
    }

    /** Answers a call, or says why not. @return false if it is none of these */
    public boolean answer(Headed exchange, Target target) throws IOException, InterruptedException {
        for (Route route : all) {
            Optional<List<String>> names =
                    route.method().equals(exchange.method()) ? route.match(target.steps()) : Optional.empty();
            if (names.isPresent()) {
                check(route, exchange, target);
                route.action().answer(new Call(exchange, target, names.get()));
                return true;
            }
        }
        return false;
    }

    private static void check(Route route, Headed exchange, Target target) {
        if (target.version().before(route.since())) {
            throw SkepException.user(
                    "ENDPOINT_TOO_NEW",
                    "/" + target.steps().get(0) + " requires API version 1." + route.since() + ", not "
                            + target.version(),
                    "");
        }
        exchange.principal().require(route.permission(), () -> exchange.method() + " " + target.path());
    }
}
