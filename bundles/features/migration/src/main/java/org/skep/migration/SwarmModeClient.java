package org.skep.migration;

import static org.skep.migration.EngineJson.copy;
import static org.skep.migration.EngineJson.elements;
import static org.skep.migration.EngineJson.number;
import static org.skep.migration.EngineJson.parse;
import static org.skep.migration.EngineJson.text;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.skep.api.SkepException;
import org.skep.docker.json.JsonReader;
import org.skep.docker.json.JsonValue;
import org.skep.http.client.EngineCall;
import org.skep.template.Json;

/**
 * The API of swarm mode on this node's engine. Paths have no API version, so that the engine reports every field that
 * it supports, and an update loses no field.
 */
record SwarmModeClient(EngineTransport transport) {
    private static final int NOT_FOUND = 404;
    private static final byte[] NO_BODY = {};

    JsonValue get(String target) throws InterruptedException {
        return JsonReader.read(request("GET", target, NO_BODY));
    }

    Optional<JsonValue> find(String target) throws InterruptedException {
        EngineCall.Response response = transport.send("GET", target, NO_BODY);
        return response.status() == NOT_FOUND
                ? Optional.empty()
                : Optional.of(JsonReader.read(requireSuccess("GET", target, response)));
    }

    byte[] post(String target, Object json) throws InterruptedException {
        return request("POST", target, Json.compact(json).getBytes(StandardCharsets.UTF_8));
    }

    /** Succeeds if the object does not exist. */
    void delete(String target) throws InterruptedException {
        EngineCall.Response response = transport.send("DELETE", target, NO_BODY);
        if (response.status() != NOT_FOUND) {
            requireSuccess("DELETE", target, response);
        }
    }

    byte[] request(String method, String target, byte[] body) throws InterruptedException {
        return requireSuccess(method, target, transport.send(method, target, body));
    }

    private static byte[] requireSuccess(String method, String target, EngineCall.Response response) {
        if (response.isSuccess()) {
            return response.body();
        }
        String reason = response.text().startsWith("{") ? text(parse(response.text()), "message") : response.text();
        throw SkepException.external(
                "SWARM_MODE_ERROR",
                "the Docker Engine rejected " + method + " " + target.replaceFirst("\\?.*", "") + ": " + reason,
                "",
                null);
    }

    List<JsonValue> filtered(String path, String filter, String value) throws InterruptedException {
        String filters = Json.compact(Map.of(filter, List.of(value)));
        return elements(get(path + "?filters=" + URLEncoder.encode(filters, StandardCharsets.UTF_8)));
    }

    /** Returns the tasks of a service, oldest first. */
    List<SwarmModeTask> tasks(String service) throws InterruptedException {
        return filtered("/tasks", "service", service).stream()
                .sorted(Comparator.comparing((JsonValue task) -> Instant.parse(text(task, "CreatedAt"))))
                .map(SwarmModeTask::of)
                .toList();
    }

    /** Returns the networks of the swarm, without the engine's local networks. */
    List<JsonValue> networks() throws InterruptedException {
        return elements(get("/networks")).stream()
                .filter(network -> text(network, "Scope").equals("swarm"))
                .toList();
    }

    void setAvailability(String nodeId, String availability) throws InterruptedException {
        update("/nodes/" + nodeId, spec -> {
            Map<String, Object> changed = copy(spec);
            changed.put("Availability", availability);
            return changed;
        });
    }

    void updateService(String name, Function<JsonValue, Map<String, Object>> change) throws InterruptedException {
        update("/services/" + name, change);
    }

    /** Sends an update without changes, after which swarm mode compares the service with its tasks. */
    void reconcileService(String name) throws InterruptedException {
        String path = "/services/" + name;
        JsonValue service = get(path);
        postUpdate(path, service, copy(service.get("Spec").orElseThrow()));
    }

    /** Skips an update without changes, because every update runs a job again. */
    private void update(String path, Function<JsonValue, Map<String, Object>> change) throws InterruptedException {
        JsonValue object = get(path);
        JsonValue spec = object.get("Spec").orElseThrow();
        Map<String, Object> changed = change.apply(spec);
        if (!changed.equals(copy(spec))) {
            postUpdate(path, object, changed);
        }
    }

    private void postUpdate(String path, JsonValue object, Map<String, Object> spec) throws InterruptedException {
        post(path + "/update?version=" + number(object, "Version.Index"), spec);
    }
}
