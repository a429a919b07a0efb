package org.skep.docker.api.engine;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.skep.api.runtime.ContainerLabels;
import org.skep.docker.api.http.ApiCall;
import org.skep.docker.json.JsonReader;

/** Removes the variables that hold secrets from the engine's description of a container, or of its committed image. */
final class SecretVariableMask {

    private static final Pattern INSPECT_REQUEST = Pattern.compile("GET /(containers|images)/.+/json");

    private SecretVariableMask() {}

    static boolean appliesTo(EngineRequest request) {
        return INSPECT_REQUEST.matcher(request.toString()).matches();
    }

    static byte[] apply(byte[] json) {
        if (!new String(json, StandardCharsets.UTF_8).contains(ContainerLabels.SECRET_VARIABLE)
                || !(JsonReader.read(json).value() instanceof Map<?, ?> object)) {
            return json;
        }
        Map<Object, Object> masked = new LinkedHashMap<>(object);
        masked.replaceAll((key, value) -> value instanceof Map<?, ?> config ? withoutSecrets(config) : value);
        return ApiCall.toJsonLine(masked);
    }

    private static Map<?, ?> withoutSecrets(Map<?, ?> config) {
        if (!(config.get("Env") instanceof List<?> variables && config.get("Labels") instanceof Map<?, ?> labels)) {
            return config;
        }
        Map<Object, Object> masked = new LinkedHashMap<>(config);
        masked.put(
                "Env",
                variables.stream()
                        .filter(variable -> !labels.containsKey(ContainerLabels.SECRET_VARIABLE
                                + variable.toString().split("=", 2)[0]))
                        .toList());
        return masked;
    }
}
