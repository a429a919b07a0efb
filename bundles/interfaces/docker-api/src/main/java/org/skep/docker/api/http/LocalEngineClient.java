package org.skep.docker.api.http;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.skep.api.SkepException;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.docker.json.JsonReader;
import org.skep.docker.json.JsonValue;

/**
 * A JSON client for this node's Docker Engine, for endpoints that combine engine data with swarm data. A {@code target}
 * is a request path with an optional query.
 *
 * <p>This class distinguishes a node without an engine from an engine that is temporarily unreachable. An unreachable
 * engine's containers may still be running, so {@link #get} throws instead of returning an empty result.
 *
 * @param access supplies null while the engine proxy is not running
 */
public record LocalEngineClient(Supplier<EngineAccess> access) {

    private static final int MAX_RESPONSE_SIZE = 32 * 1024 * 1024;
    private static final byte[] EMPTY_BODY = {};

    /** Forwards the request to the engine and relays the response. */
    public void proxy(ApiCall call) throws IOException {
        requireAccess()
                .handle(
                        call.exchange(),
                        call.version().toString(),
                        call.target().path());
    }

    private EngineAccess requireAccess() {
        EngineAccess current = access.get();
        if (current == null) {
            throw unavailable("the Docker Engine proxy of this node is not running: try again in a moment", null);
        }
        return current;
    }

    private static SkepException unavailable(String reason, Exception cause) {
        return SkepException.resource(RuntimeDriver.UNAVAILABLE, reason, "", cause);
    }

    /** Returns whether the error means that this node is configured without an engine. */
    public static boolean isNoEngineError(SkepException error) {
        return error.code().equals(EngineAccess.NO_ENGINE);
    }

    /** Returns whether the error means that the engine is temporarily unreachable. */
    public static boolean isUnavailable(SkepException error) {
        return error.code().equals(RuntimeDriver.UNAVAILABLE);
    }

    /**
     * Gets a JSON document. Returns empty if the engine responds with 404 or the node has no engine.
     *
     * @throws SkepException if the engine is unreachable
     */
    public Optional<JsonValue> get(String target) {
        try {
            return Optional.of(request("GET", target, EMPTY_BODY));
        } catch (SkepException e) {
            if (isNoEngineError(e) || ErrorResponse.isNotFound(e)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Like {@link #get}, but returns empty on any error. */
    private Optional<Object> tryGet(String target) {
        try {
            return get(target).map(JsonValue::value);
        } catch (SkepException e) {
            return Optional.empty();
        }
    }

    /** Gets a JSON object. Returns an empty map if the object does not exist or the engine is unreachable. */
    @SuppressWarnings("unchecked")
    public Map<String, Object> getObject(String target) {
        return tryGet(target)
                .filter(Map.class::isInstance)
                .map(value -> (Map<String, Object>) value)
                .orElse(Map.of());
    }

    /** Gets a list of JSON objects. Returns an empty list if the path does not exist or the engine is unreachable. */
    @SuppressWarnings("unchecked")
    public List<Map<String, Object>> getList(String target) {
        return tryGet(target)
                .filter(List.class::isInstance)
                .map(value -> (List<Map<String, Object>>) value)
                .orElse(List.of());
    }

    /**
     * Returns a response header of a GET request, or empty on any error.
     *
     * @param name the header name, in lower case
     */
    public Optional<String> getHeader(String target, String name) {
        try (EngineResponse response = requireAccess().request("GET", target, EMPTY_BODY)) {
            return Optional.ofNullable(response.headers().get(name));
        } catch (IOException | SkepException e) {
            return Optional.empty();
        }
    }

    /**
     * Opens a streaming response.
     *
     * @param emptyWithoutEngine whether to return an empty response on a node without an engine
     * @throws SkepException if the engine returns an error or is unreachable
     */
    public EngineResponse openStream(String target, boolean emptyWithoutEngine) throws IOException {
        try {
            EngineResponse response = requireAccess().request("GET", target, EMPTY_BODY);
            if (!isSuccess(response)) {
                try (response) {
                    throw toError(response.status(), response.body().readNBytes(MAX_RESPONSE_SIZE));
                }
            }
            return response;
        } catch (SkepException e) {
            if (emptyWithoutEngine && isNoEngineError(e)) {
                return EngineResponse.EMPTY;
            }
            throw e;
        }
    }

    /**
     * Sends a request that changes the engine's state.
     *
     * @return the response body
     * @throws SkepException if the engine returns an error or is unreachable
     */
    public JsonValue send(String method, String target, Object json) {
        return request(method, target, json == null ? EMPTY_BODY : ApiCall.toJsonLine(json));
    }

    private JsonValue request(String method, String target, byte[] body) {
        try (EngineResponse response = requireAccess().request(method, target, body)) {
            byte[] responseBody = response.body().readNBytes(MAX_RESPONSE_SIZE);
            if (!isSuccess(response)) {
                throw toError(response.status(), responseBody);
            }
            return responseBody.length == 0 ? JsonValue.of(Map.of()) : JsonReader.read(responseBody);
        } catch (IOException e) {
            throw unavailable("the Docker Engine's response was interrupted: see the engine's log, then try again", e);
        }
    }

    private static boolean isSuccess(EngineResponse response) {
        return response.status() / 100 == 2;
    }

    private static SkepException toError(int status, byte[] responseBody) {
        String message;
        try {
            message = JsonReader.read(responseBody)
                    .get("message")
                    .map(JsonValue::text)
                    .orElse("");
        } catch (SkepException e) {
            message = new String(responseBody, StandardCharsets.UTF_8).strip();
        }
        return ErrorResponse.engineError(status, message);
    }
}
