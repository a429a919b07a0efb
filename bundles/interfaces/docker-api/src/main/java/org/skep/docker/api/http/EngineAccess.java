package org.skep.docker.api.http;

import java.io.IOException;
import org.skep.api.SkepException;
import org.skep.http.Exchange;

/**
 * Access to this node's Docker Engine: containers, images, exec, build, and the engine's local networks, volumes and
 * events. The service is registered whether or not an engine is reachable.
 */
public interface EngineAccess {

    /** Error code: this node is configured to run without an engine. */
    String NO_ENGINE = "NO_ENGINE";

    /**
     * Proxies a request to the engine if the caller's role allows the request. Authorization happens here because it
     * depends on the forwarded path and on whether the container belongs to a task. If the engine is unreachable, the
     * response is a 503 that names the engine's address. On a node without an engine, container and image lists are
     * empty.
     *
     * @param version the client's API version, such as 1.41
     * @param path without the version, encoded like {@link Exchange#path()}: {@code /containers/json}
     */
    void handle(Exchange exchange, String version, String path) throws IOException;

    /**
     * Serves a request for the container of a task from the swarm, without the engine.
     *
     * @return false if the request is of another kind, or the caller sees no such task
     */
    default boolean handleTask(Exchange exchange, String version, String path) throws IOException {
        return false;
    }

    /**
     * Sends a request whose result is merged with swarm data: info, version, lists or events.
     *
     * @param target path and query, without the version: {@code /networks?filters=...}
     * @param body JSON, or empty
     * @throws SkepException {@link #NO_ENGINE}, or an error that names the engine's address if the engine is
     *     unreachable
     */
    EngineResponse request(String method, String target, byte[] body);
}
