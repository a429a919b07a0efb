package org.skep.docker.api.engine;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.network.PredefinedNetworks;
import org.skep.control.Control;
import org.skep.control.Networks;
import org.skep.docker.api.http.LocalEngineClient;
import org.skep.docker.json.JsonReader;
import org.skep.docker.json.JsonValue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sets up the swarm's bridge and LAN networks that a new container names, if a manager's engine lacks them. */
record MissingNetworkProvider(LocalEngineClient engine, Optional<Control> control) {

    private static final Logger LOG = LoggerFactory.getLogger(MissingNetworkProvider.class);

    /** Returns whether the engine may have a new network. */
    boolean provideFor(byte[] createRequest) {
        if (control.isEmpty() || createRequest.length == 0) {
            return false;
        }
        boolean provided = false;
        try {
            for (String name : networkNames(JsonReader.read(createRequest))) {
                if (engine.get("/networks/" + name).isEmpty()) {
                    Networks networks = control.get().networks();
                    networks.provide(networks.get(name), LOG::warn);
                    provided = true;
                }
            }
        } catch (SkepException e) {
            LOG.debug("Cannot provide a network; the engine reports the error to the client", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return provided;
    }

    private static List<String> networkNames(JsonValue request) {
        Stream<?> endpoints = request.at("NetworkingConfig.EndpointsConfig")
                                .map(JsonValue::value)
                                .orElse(null)
                        instanceof Map<?, ?> byName
                ? byName.keySet().stream()
                : Stream.empty();
        return Stream.concat(request.at("HostConfig.NetworkMode").map(JsonValue::text).stream(), endpoints)
                .map(String::valueOf)
                .filter(name -> name.matches("\\w[\\w-]*")
                        && !name.equals("default")
                        && !PredefinedNetworks.NAMES.contains(name))
                .distinct()
                .toList();
    }
}
