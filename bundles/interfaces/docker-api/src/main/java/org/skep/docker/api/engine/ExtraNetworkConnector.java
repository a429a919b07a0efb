package org.skep.docker.api.engine;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.skep.api.SkepException;
import org.skep.docker.api.http.ApiCall;
import org.skep.docker.api.http.ApiPath;
import org.skep.docker.api.http.ApiVersion;
import org.skep.docker.api.http.LocalEngineClient;
import org.skep.docker.json.JsonReader;
import org.skep.docker.json.JsonValue;

/**
 * Creates a container with several networks on an engine older than API 1.44. Such an engine accepts one network at
 * creation, so the others are connected afterwards.
 */
record ExtraNetworkConnector(LocalEngineClient engine) {

    /**
     * Retries a create request that the engine rejected, if the request has several networks.
     *
     * @param body the request body
     * @return whether a response was sent
     */
    boolean retryCreate(ApiCall call, byte[] body) throws IOException {
        if (!EngineRequest.of(call).toString().equals("POST /containers/create") || body.length == 0) {
            return false;
        }
        JsonValue json = JsonReader.read(body);
        Map<String, Object> networks = networks(json);
        if (networks.size() < 2) {
            return false;
        }
        // Leave only the primary network in the request: the networks map is a live view of the JSON.
        Map<String, Object> extraNetworks = new TreeMap<>(networks);
        String mode = json.at("HostConfig.NetworkMode").map(JsonValue::text).orElse("");
        extraNetworks.remove(
                networks.containsKey(mode) ? mode : networks.keySet().iterator().next());
        networks.keySet().removeAll(extraNetworks.keySet());

        JsonValue created =
                engine.send("POST", "/containers/create?" + call.exchange().rawQuery(), json.value());
        String containerId = created.get("Id").map(JsonValue::text).orElse("");
        try {
            extraNetworks.forEach((network, endpoint) -> connect(containerId, network, endpoint));
        } catch (SkepException e) {
            try {
                engine.send("DELETE", "/containers/" + containerId + "?v=1", null);
            } catch (SkepException cleanupFailure) {
                e.addSuppressed(cleanupFailure);
            }
            throw e;
        }
        call.respond(201, created.value());
        return true;
    }

    @SuppressWarnings("unchecked")
    private static Map<String, Object> networks(JsonValue json) {
        return json.at("NetworkingConfig.EndpointsConfig")
                .map(JsonValue::value)
                .filter(Map.class::isInstance)
                .map(networks -> (Map<String, Object>) networks)
                .orElse(Map.of());
    }

    private void connect(String containerId, String network, Object endpoint) {
        String path = new ApiPath(ApiVersion.NEWEST, List.of("networks", network, "connect")).path();
        Map<String, Object> json = new TreeMap<>(Map.of("Container", containerId));
        json.put("EndpointConfig", endpoint);
        engine.send("POST", path, json);
    }
}
