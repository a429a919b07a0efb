package org.skep.http.server;

import java.io.IOException;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Role;
import org.skep.http.Exchange;
import org.skep.http.HttpHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Dispatches each request to the handler with the longest matching path. */
final class PathRouter implements HttpHandler {

    private static final Logger LOG = LoggerFactory.getLogger(PathRouter.class);

    private final Map<HttpHandler, String> paths = new ConcurrentHashMap<>();

    void add(HttpHandler handler, String path) {
        paths.put(handler, path);
    }

    void remove(HttpHandler handler) {
        paths.remove(handler);
    }

    @Override
    public void handle(Exchange exchange) throws IOException {
        // Throws if the user has been removed, which rejects the request.
        Role role = exchange.caller().role().get();
        LOG.trace(
                "{} {} by {} {}",
                exchange.method(),
                exchange.path(),
                role,
                exchange.caller().user());
        paths.entrySet().stream()
                .filter(entry -> matches(entry.getValue(), exchange.path()))
                .max(Comparator.comparingInt(entry -> entry.getValue().length()))
                .orElseThrow(() -> SkepException.user(ErrorCodes.NOT_FOUND, "page not found", ""))
                .getKey()
                .handle(exchange);
    }

    private static boolean matches(String handlerPath, String requestPath) {
        return requestPath.startsWith(handlerPath)
                && (handlerPath.endsWith("/")
                        || requestPath.length() == handlerPath.length()
                        || requestPath.charAt(handlerPath.length()) == '/');
    }
}
