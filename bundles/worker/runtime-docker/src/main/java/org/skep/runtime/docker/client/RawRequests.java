package org.skep.runtime.docker.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Sends JSON requests without the models of the client library. Errors use the library's exceptions. */
public record RawRequests(EngineGateway engine) {

    private static final ObjectMapper JSON = new ObjectMapper();

    public JsonNode get(String path, Map<String, String> headers) {
        return send("GET", path, headers, "");
    }

    /** Avoids the library's models, whose first use delays a node's first tasks. */
    public JsonNode inspect(String collection, String name) {
        return get(
                "/" + collection + "/"
                        + URLEncoder.encode(name, StandardCharsets.UTF_8).replace("%2F", "/") + "/json",
                Map.of());
    }

    public JsonNode post(String path, JsonNode body) {
        return send("POST", path, Map.of(), body.toString());
    }

    private JsonNode send(String method, String path, Map<String, String> headers, String body) {
        try (EngineConnection connection = engine.open(method, path, headers, body)) {
            return JSON.readTree(connection.body());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
