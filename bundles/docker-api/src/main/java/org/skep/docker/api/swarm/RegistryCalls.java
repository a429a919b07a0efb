package org.skep.docker.api.swarm;

import static org.skep.control.access.Permission.USE_REGISTRIES;

import org.skep.docker.api.call.OwnEngine;
import org.skep.docker.api.call.Routes;

/** {@code /auth} and {@code /distribution}: the engine asks registries, with the login that comes with the call. */
public record RegistryCalls(OwnEngine engine) {

    private static final int DISTRIBUTION = 30;

    public void offer(Routes routes) {
        routes.add("POST", "/auth", USE_REGISTRIES, engine::pass)
                .add("GET", "/distribution/{*}/json", DISTRIBUTION, USE_REGISTRIES, engine::pass);
    }
}
