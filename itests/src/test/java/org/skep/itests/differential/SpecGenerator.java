package org.skep.itests.differential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Random;

/** Generates requests from the templates in {@code specs.json}. */
final class SpecGenerator {

    private static final ObjectMapper JSON = new ObjectMapper();

    private final Random random;
    private final JsonNode templates;

    SpecGenerator(long seed) throws IOException {
        random = new Random(seed);
        try (InputStream file = SpecGenerator.class.getResourceAsStream("specs.json")) {
            templates = JSON.readTree(file);
        }
    }

    /** @param number replaces each {@code #}, so that names, ports and subnets differ */
    String next(String kind, int number) {
        return generate(templates.required(kind)).toString().replace("#", Integer.toString(number));
    }

    /** A field is optional unless its name ends with "!". An object with the field "oneOf" lists alternatives. */
    private JsonNode generate(JsonNode template) {
        if (template.has("oneOf")) {
            return generate(template.get("oneOf")
                    .get(random.nextInt(template.get("oneOf").size())));
        }
        if (template.isArray()) {
            ArrayNode list = JSON.createArrayNode();
            template.forEach(element -> list.add(generate(element)));
            return list;
        }
        if (!template.isObject()) {
            return template;
        }
        ObjectNode object = JSON.createObjectNode();
        for (Map.Entry<String, JsonNode> field : template.properties()) {
            if (field.getKey().endsWith("!") || random.nextBoolean()) {
                object.set(field.getKey().replace("!", ""), generate(field.getValue()));
            }
        }
        return object;
    }
}
