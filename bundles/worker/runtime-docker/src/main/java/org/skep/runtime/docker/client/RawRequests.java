package org.skep.runtime.docker.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;

/** Sends JSON requests that the client library has no model for. Errors use the library's exceptions. */
public record RawRequests(EngineGateway engine) {

    private static final ObjectMapper JSON = new ObjectMapper();

    public JsonNode get(String path, Map<String, String> headers) {
        return send("GET", path, headers, "");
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
