package org.skep.docker.api.swarm;

import java.util.regex.Pattern;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.network.PredefinedNetworks;
import org.skep.docker.api.http.LocalEngineClient;
import org.skep.protocol.ServiceSpec;

/**
 * Resolves the networks that a service spec refers to by an engine network ID. Clients get such IDs from network lists,
 * which include both engine and swarm networks.
 */
record ServiceNetworkResolver(LocalEngineClient engine) {

    private static final Pattern ENGINE_NETWORK_ID = Pattern.compile("[0-9a-f]{64}");

    /**
     * Replaces the engine ID of a predefined network, which every node has, with its name. Rejects other local
     * networks.
     */
    ServiceSpec resolve(ServiceSpec spec) {
        ServiceSpec.Builder builder = spec.toBuilder();
        builder.getTaskBuilder().getNetworksBuilderList().stream()
                .filter(network ->
                        ENGINE_NETWORK_ID.matcher(network.getTarget()).matches())
                .forEach(network -> network.setTarget(resolveEngineId(network.getTarget())));
        return builder.build();
    }

    private String resolveEngineId(String id) {
        Object engineName = engine.getObject("/networks/" + id).get("Name");
        if (engineName == null || PredefinedNetworks.NAMES.contains(engineName)) {
            return engineName == null ? id : engineName.toString();
        }
        throw SkepException.user(
                ErrorCodes.LOCAL_NETWORK,
                "The network " + engineName
                        + " cannot be used with services. Only networks scoped to the swarm can be used,"
                        + " such as those created with the overlay driver.",
                "");
    }
}
