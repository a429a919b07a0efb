package org.skep.docker.api.swarm;

import static org.skep.control.access.Permission.USE_REGISTRIES;

import org.skep.docker.api.http.ApiRouter;
import org.skep.docker.api.http.LocalEngineClient;

/** Proxies {@code /auth} to the engine, which contacts the registry with the request's credentials. */
public record RegistryEndpoints(LocalEngineClient engine) {

    public void register(ApiRouter routes) {
        routes.add("POST", "/auth", USE_REGISTRIES, engine::proxy);
    }
}
