package org.skep.docker.api.engine;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.docker.api.http.ApiCall;
import org.skep.docker.api.http.ApiVersion;
import org.skep.docker.json.JsonReader;
import org.skep.docker.json.JsonValue;

/**
 * Adapts the body of a container create request to this node's engine.
 *
 * @param clientVersion the client's API version
 * @param engineVersion the API version that is used with the engine
 */
record ContainerCreateAdapter(NetworkIdMapper networkIds, ApiVersion clientVersion, ApiVersion engineVersion) {

    /**
     * From API 1.44, the MAC address is set per network. Clients of that version also send the health check start
     * interval and {@code bind-recursive=readonly} without checking whether the engine supports them.
     */
    private static final int NEW_FIELDS_VERSION = 44;

    private static final String ENDPOINTS = "EndpointsConfig";
    private static final String MAC_ADDRESS = "MacAddress";

    /** @throws SkepException if the engine would silently ignore an option */
    byte[] adapt(byte[] json) {
        boolean engineIsOlder =
                engineVersion.isBefore(NEW_FIELDS_VERSION) && !clientVersion.isBefore(NEW_FIELDS_VERSION);
        if (json.length == 0 || !engineIsOlder && networkIds.isEmpty()) {
            return json;
        }
        JsonValue request = JsonReader.read(json);
        request.get("HostConfig")
                .ifPresent(hostConfig -> asMap(hostConfig)
                        .computeIfPresent("NetworkMode", (name, mode) -> networkIds.toEngineId(String.valueOf(mode))));
        request.at("NetworkingConfig." + ENDPOINTS).ifPresent(endpoints -> {
            Map<String, Object> renamed = new LinkedHashMap<>();
            asMap(endpoints).forEach((network, endpoint) -> renamed.put(networkIds.toEngineId(network), endpoint));
            asMap(request.get("NetworkingConfig").orElseThrow()).put(ENDPOINTS, renamed);
        });
        request.get("HostConfig").ifPresent(hostConfig -> addNameServer(request, hostConfig));
        if (engineIsOlder) {
            rejectUnsupportedFields(request);
            copyMacAddress(request);
        }
        return request.value().equals(JsonReader.read(json).value()) ? json : ApiCall.toJsonLine(request.value());
    }

    /**
     * Sets Skep's DNS server on a container that has no DNS servers configured. Without this, Docker Engine 28 and
     * later send the container's DNS queries from the host's network namespace, and Skep's DNS server never receives
     * them.
     */
    private void addNameServer(JsonValue request, JsonValue hostConfig) {
        if (hostConfig.get("Dns").filter(servers -> !servers.isEmpty()).isPresent()) {
            return;
        }
        Stream.concat(
                        hostConfig.get("NetworkMode").map(JsonValue::text).stream(),
                        request.at("NetworkingConfig." + ENDPOINTS).stream()
                                .flatMap(endpoints -> asMap(endpoints).keySet().stream()))
                .map(networkIds.nameServers()::get)
                .filter(Objects::nonNull)
                .findFirst()
                .ifPresent(address -> asMap(hostConfig).put("Dns", List.of(address)));
    }

    @SuppressWarnings("unchecked")
    private static Map<String, Object> asMap(JsonValue value) {
        if (value.value() instanceof Map) {
            return (Map<String, Object>) value.value();
        }
        throw value.wrong("is not an object");
    }

    private void rejectUnsupportedFields(JsonValue request) {
        if (request.at("Healthcheck.StartInterval")
                .filter(time -> !time.isEmpty())
                .isPresent()) {
            throw engineTooOldError("a health check's start interval");
        }
        request.at("HostConfig.Mounts")
                .ifPresent(mounts -> mounts.list(mount -> mount.at("BindOptions.ReadOnlyForceRecursive"))
                        .forEach(option -> option.filter(JsonValue::flag).ifPresent(on -> {
                            throw engineTooOldError("bind-recursive=readonly");
                        })));
    }

    private SkepException engineTooOldError(String feature) {
        return SkepException.user(
                "ENGINE_TOO_OLD",
                feature + " requires API v1." + NEW_FIELDS_VERSION
                        + " or later, and the Docker Engine of this node has v" + engineVersion,
                "");
    }

    /**
     * Copies the MAC address from the network endpoint to the container's config, which is where engines before API
     * 1.44 read it.
     */
    private static void copyMacAddress(JsonValue request) {
        String mode = request.at("HostConfig.NetworkMode").map(JsonValue::text).orElse("");
        request.at("NetworkingConfig." + ENDPOINTS)
                .flatMap(endpoints -> endpoints.get(mode))
                .flatMap(endpoint -> endpoint.get(MAC_ADDRESS))
                .filter(address -> !address.isEmpty())
                .ifPresent(address -> asMap(request).put(MAC_ADDRESS, address.value()));
    }
}
