package org.skep.runtime.docker.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;

/** Parses the engine's {@code /plugins} response. The response to {@code /info} omits these plug-ins. */
public record ManagedPlugins(JsonNode plugins) {

    /** Returns the names of the enabled plug-ins with an interface such as {@code logdriver}, with and without the default tag. */
    public List<String> names(String type) {
        List<String> names = new ArrayList<>();
        for (JsonNode plugin : plugins) {
            if (plugin.path("Enabled").asBoolean()
                    && plugin.at("/Config/Interface/Types").toString().contains("docker." + type + "/")) {
                names.add(plugin.path("Name").asText());
                names.add(plugin.path("Name").asText().replaceFirst(":latest$", ""));
            }
        }
        return names.stream().distinct().toList();
    }
}
