package org.skep.overlay;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.transport.DockerHttpClient;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** Sends requests without docker-java's models, whose first use delays a node's first task. */
record EngineJson(DockerHttpClient transport) {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int FIRST_ERROR_STATUS = 300;

    /** The minor API version of Engine 28. */
    private static final int ENGINE_28_API = 48;

    JsonNode get(String path) {
        return send(Request.builder().method(Request.Method.GET).path(path));
    }

    JsonNode post(String path, ObjectNode body) {
        return send(Request.builder()
                .method(Request.Method.POST)
                .path(path)
                .putHeader("Content-Type", "application/json")
                .bodyBytes(body.toString().getBytes(StandardCharsets.UTF_8)));
    }

    void delete(String path) {
        send(Request.builder().method(Request.Method.DELETE).path(path));
    }

    boolean isEngine28OrLater() {
        return Integer.parseInt(get("/version").path("ApiVersion").asText().split("\\.")[1]) >= ENGINE_28_API;
    }

    private JsonNode send(Request.Builder request) {
        try (Response response = transport.execute(request.build())) {
            String body = new String(response.getBody().readAllBytes(), StandardCharsets.UTF_8);
            int status = response.getStatusCode();
            if (status < FIRST_ERROR_STATUS) {
                return JSON.readTree(body);
            }
            throw switch (status) {
                case 404 -> new NotFoundException(body);
                case 409 -> new ConflictException(body);
                default -> new DockerException(body, status);
            };
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
