package org.skep.runtime.docker.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.transport.DockerHttpClient;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;

/** Sends requests through docker-java's transport, without its models. Errors use the library's exceptions. */
public record RawRequests(DockerHttpClient transport) {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int FIRST_ERROR_STATUS = 300;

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

    /** Describes a path in a container, without following a symbolic link. Returns a missing node for a missing path. */
    public JsonNode stat(String method, String container, String path) {
        String request =
                "/containers/" + container + "/archive?path=" + URLEncoder.encode(path, StandardCharsets.UTF_8);
        try (Response response = open(method, request, Map.of(), "")) {
            String encoded = response.getHeader("X-Docker-Container-Path-Stat");
            return JSON.readTree(Base64.getDecoder().decode(encoded == null ? "" : encoded));
        } catch (NotFoundException e) {
            return JSON.missingNode();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public JsonNode post(String path, JsonNode body) {
        return send("POST", path, Map.of(), body.toString());
    }

    /**
     * @param body JSON; empty for none
     * @throws DockerException if the engine rejects the request
     */
    public Response open(String method, String path, Map<String, String> headers, String body) throws IOException {
        Request.Builder request = Request.builder().method(method).path(path).headers(headers);
        if (!body.isEmpty()) {
            request.putHeader("Content-Type", "application/json").bodyBytes(body.getBytes(StandardCharsets.UTF_8));
        }
        Response response;
        try {
            response = transport.execute(request.build());
        } catch (RuntimeException e) {
            if (e.getCause() instanceof IOException cause) {
                throw cause;
            }
            throw e;
        }
        if (response.getStatusCode() < FIRST_ERROR_STATUS) {
            return response;
        }
        try (response) {
            throw EngineErrors.toException(response.getStatusCode(), EngineConnection.read(response.getBody()));
        }
    }

    private JsonNode send(String method, String path, Map<String, String> headers, String body) {
        try (Response response = open(method, path, headers, body)) {
            return JSON.readTree(EngineConnection.read(response.getBody()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
