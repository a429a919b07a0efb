package org.skep.rules.placement;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.skep.protocol.Node;
import org.skep.protocol.PlacementPreference;

/** The label of a spread preference: {@code node.labels.NAME} or {@code engine.labels.NAME}. */
public record SpreadLabel(boolean engineLabel, String name) {

    private static final String NODE_PREFIX = "node.labels.";
    private static final String ENGINE_PREFIX = "engine.labels.";

    /** Returns the labels in order of precedence. Other descriptors are ignored, as in swarm mode. */
    public static List<SpreadLabel> fromPreferences(List<PlacementPreference> preferences) {
        return preferences.stream()
                .flatMap(preference -> parse(preference.getSpread().getSpreadDescriptor()).stream())
                .toList();
    }

    private static Optional<SpreadLabel> parse(String descriptor) {
        return stripPrefix(NODE_PREFIX, descriptor)
                .map(name -> new SpreadLabel(/* engineLabel= */ false, name))
                .or(() -> stripPrefix(ENGINE_PREFIX, descriptor)
                        .map(name -> new SpreadLabel(/* engineLabel= */ true, name)));
    }

    private static Optional<String> stripPrefix(String prefix, String text) {
        return text.length() > prefix.length() && text.toLowerCase(Locale.ROOT).startsWith(prefix)
                ? Optional.of(text.substring(prefix.length()))
                : Optional.empty();
    }

    /** Returns an empty string if the node does not have the label. */
    public String valueOn(Node node) {
        Map<String, String> labels = engineLabel
                ? node.getDescription().getEngine().getLabelsMap()
                : node.getSpec().getAnnotations().getLabelsMap();
        return labels.getOrDefault(name, "");
    }
}
