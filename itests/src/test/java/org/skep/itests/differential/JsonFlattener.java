package org.skep.itests.differential;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.ArrayList;
import java.util.List;

/** Converts JSON to lines of the form {@code path = value}. */
public final class JsonFlattener {

    private static final ObjectMapper JSON = new ObjectMapper();

    private final List<String> lines = new ArrayList<>();

    private JsonFlattener() {}

    public static List<String> lines(String json) {
        try {
            JsonFlattener flattener = new JsonFlattener();
            flattener.add("", JSON.readTree(json));
            return flattener.lines;
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(json, e);
        }
    }

    private void add(String path, JsonNode node) {
        if (node.isObject()) {
            node.properties().forEach(field -> add(path + "." + field.getKey(), field.getValue()));
        } else if (node.isArray()) {
            node.forEach(element -> add(path + "[]", element));
        }
        if (node.isValueNode() || node.isEmpty()) {
            lines.add(path + " = " + (path.endsWith("Version.Index") ? "N" : node));
        }
    }
}
