package org.skep.docker.api.http;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.skep.api.SkepException;
import org.skep.api.util.RequestMemory;
import org.skep.control.access.Principal;
import org.skep.docker.json.JsonReader;
import org.skep.docker.json.JsonValue;
import org.skep.protocol.revision.Requester;
import org.skep.template.Json;

/**
 * A Docker API request, with helpers to read its parameters and send the response.
 *
 * @param pathParameters the path segments that matched the route's placeholders
 */
public record ApiCall(DefaultHeadersExchange exchange, ApiPath target, List<String> pathParameters) {

    /** The content type has no charset parameter, because clients compare it exactly. */
    private static final Map<String, String> JSON_HEADERS = Map.of("Content-Type", "application/json");

    /** Leaves room for the largest config object, which takes 1.4 MB in Base64. */
    private static final int MAX_BODY_SIZE = 4 * 1024 * 1024;

    private static final Pattern MEDIA_TYPE_PARAMETERS = Pattern.compile("[ ;].*");

    /** Returns the first path parameter: the name or ID of the object. */
    public String name() {
        return pathParameters.get(0);
    }

    public ApiVersion version() {
        return target.version();
    }

    public Requester requester() {
        return Requester.newBuilder()
                .setUser(exchange.caller().user())
                .setOrigin(exchange.caller().origin())
                .build();
    }

    public Principal principal() {
        return exchange.principal();
    }

    public Optional<String> query(String name) {
        return exchange.query().getOrDefault(name, List.of()).stream().findFirst();
    }

    /** Reads a boolean query parameter leniently: every value other than empty, 0, no, false and none is true. */
    public boolean flag(String name) {
        return query(name).filter(QueryBooleans::parseLenient).isPresent();
    }

    /** @throws SkepException if the value is not a valid boolean */
    public boolean strictFlag(String name) {
        return query(name)
                .filter(text -> !text.isEmpty())
                .map(text -> QueryBooleans.parse(name, text))
                .orElse(false);
    }

    /** Returns the {@code version} parameter, which identifies the version of the object to update. */
    public long objectVersion() {
        String text = query("version").orElse("");
        try {
            return Long.parseUnsignedLong(text);
        } catch (NumberFormatException e) {
            throw SkepException.user(
                    "INVALID_VERSION",
                    "invalid swarm object version '" + text + "'",
                    "set version to the object's Version.Index");
        }
    }

    /** @param keys the filter keys that the endpoint supports */
    public Filters filters(String... keys) {
        String text = query("filters").orElse("");
        return text.isBlank() ? new Filters(Map.of()) : Filters.parse(text, List.of(keys));
    }

    /** Parses the JSON request body. An empty body yields an empty object. */
    public JsonValue body() throws IOException {
        byte[] json = RequestMemory.current().read(exchange.body(), MAX_BODY_SIZE + 1);
        if (json.length == 0) {
            return JsonValue.of(Map.of());
        }
        String type = MEDIA_TYPE_PARAMETERS
                .matcher(exchange.header("Content-Type").orElse(""))
                .replaceFirst("");
        if (!type.equalsIgnoreCase("application/json")) {
            throw SkepException.user(
                    "INVALID_CONTENT_TYPE", "unsupported Content-Type '" + type + "'", "must be application/json");
        }
        return JsonReader.read(json, MAX_BODY_SIZE);
    }

    public void respond(Object json) throws IOException {
        respond(200, json);
    }

    public void respond(int status, Object json) throws IOException {
        respond(status, toJsonLine(json));
    }

    public void respond(int status, byte[] json) throws IOException {
        exchange.answer(status, JSON_HEADERS, json);
    }

    /** Encodes a value as one line of JSON with a trailing newline. */
    public static byte[] toJsonLine(Object json) {
        return (Json.compact(json) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /** Sends a response without a body. */
    public void respondEmpty(int status) throws IOException {
        exchange.answer(status, Map.of(), new byte[0]);
    }

    /** Returns the caller's stacks, the path and the query. Read requests with the same key can share a response. */
    public String requestKey() {
        return exchange.scope() + exchange.path() + "?" + exchange.rawQuery();
    }

    /** Starts a streaming response. */
    public OutputStream stream(String type) throws IOException {
        return exchange.stream(200, Map.of("Content-Type", type));
    }
}
