package org.skep.migration;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.skep.docker.json.JsonReader;
import org.skep.docker.json.JsonValue;

/** Reads and edits the JSON of the Docker Engine API. The engine omits empty fields, so a missing field is empty. */
final class EngineJson {

    private EngineJson() {}

    static JsonValue parse(String json) {
        return JsonReader.read(json.getBytes(StandardCharsets.UTF_8));
    }

    static String text(JsonValue json, String path) {
        return json.at(path).map(JsonValue::text).orElse("");
    }

    static long number(JsonValue json, String path) {
        return json.at(path).map(JsonValue::count).orElse(0L);
    }

    static boolean flag(JsonValue json, String path) {
        return json.at(path).map(JsonValue::flag).orElse(false);
    }

    static Map<String, String> labels(JsonValue json, String path) {
        return json.at(path).map(JsonValue::labels).orElse(Map.of());
    }

    static List<JsonValue> list(JsonValue json, String path) {
        return json.at(path).map(EngineJson::elements).orElse(List.of());
    }

    static List<JsonValue> elements(JsonValue array) {
        return array.value() == null ? List.of() : array.list(element -> element);
    }

    /** Returns a mutable deep copy of an object, without its null fields. */
    static Map<String, Object> copy(JsonValue object) {
        return copyFields((Map<?, ?>) object.value());
    }

    private static Map<String, Object> copyFields(Map<?, ?> fields) {
        Map<String, Object> result = new LinkedHashMap<>();
        fields.forEach((name, value) -> {
            if (value != null) {
                result.put(name.toString(), copyValue(value));
            }
        });
        return result;
    }

    private static Object copyValue(Object value) {
        if (value instanceof List<?> values) {
            return values.stream().map(EngineJson::copyValue).toList();
        }
        return value instanceof Map<?, ?> fields ? copyFields(fields) : value;
    }

    /** Returns the object in a field of a {@link #copy}, and creates the object if it is missing. */
    @SuppressWarnings("unchecked")
    static Map<String, Object> child(Map<String, Object> parent, String field) {
        return (Map<String, Object>) parent.computeIfAbsent(field, missing -> new LinkedHashMap<String, Object>());
    }
}
