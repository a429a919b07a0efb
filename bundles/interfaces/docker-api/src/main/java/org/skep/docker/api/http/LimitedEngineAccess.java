package org.skep.docker.api.http;

import java.io.IOException;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.StackScope;
import org.skep.http.Exchange;

/**
 * The engine for a user who is limited to stacks. The engine's objects belong to no stack, so the node appears to have
 * no engine, and only the containers of the user's tasks exist.
 *
 * @param engine null while the engine proxy is not running
 */
public record LimitedEngineAccess(EngineAccess engine, StackScope scope) implements EngineAccess {

    /** {@code docker inspect} tries these kinds first, and goes on to services only after a 404. */
    private static final Pattern OBJECT_REQUEST =
            Pattern.compile("GET /(image|plugin)s/(.+)/json|GET /(container)s/([^/]+)/(?:json|logs|stats|top)"
                    + "|POST /(container)s/([^/]+)/exec|(?:GET|DELETE) /(network)s/([^/]+)");

    @Override
    public void handle(Exchange exchange, String version, String path) throws IOException {
        if (engine != null && engine.handleTask(exchange, version, path)) {
            return;
        }
        String request = exchange.method() + " " + path;
        Matcher object = OBJECT_REQUEST.matcher(request);
        if (object.matches()) {
            String kindAndName = IntStream.rangeClosed(1, object.groupCount())
                    .mapToObj(object::group)
                    .filter(Objects::nonNull)
                    .collect(Collectors.joining(": "));
            throw SkepException.user(ErrorCodes.NOT_FOUND, "no such " + kindAndName, "");
        }
        throw scope.forbidden("send " + request);
    }

    @Override
    public EngineResponse request(String method, String target, byte[] body) {
        SkepException forbidden = scope.forbidden("use the engine of this node");
        throw method.equals("GET") ? SkepException.resource(NO_ENGINE, forbidden.getMessage(), "", null) : forbidden;
    }
}
