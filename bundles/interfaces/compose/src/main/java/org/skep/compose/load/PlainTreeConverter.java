package org.skep.compose.load;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.skep.compose.schema.MappingParser;
import org.skep.compose.tree.YamlNode;
import org.skep.compose.tree.YamlNode.Mapping;
import org.skep.compose.tree.YamlNode.Scalar;
import org.skep.compose.tree.YamlNode.Sequence;

/**
 * Converts YAML nodes to maps, lists, scalars and nulls that can be written as equivalent YAML.
 *
 * @param interpolate whether to output interpolated values instead of the variables
 */
record PlainTreeConverter(boolean interpolate) {

    /**
     * Matches the integers that are converted to numbers. Other numbers stay strings, because conversion would change
     * their spelling: {@code 0440}, {@code 1.10}.
     */
    private static final Pattern PLAIN_INTEGER = Pattern.compile("-?(0|[1-9]\\d{0,17})");

    /** Docker Compose requires strings for these keys, even if a value looks like a number. */
    private static final Set<String> STRING_KEYS = Set.of(
            "aliases",
            "command",
            "container_name",
            "content",
            "cpuset",
            "device_ids",
            "dockerfile",
            "domainname",
            "entrypoint",
            "file",
            "gid",
            "hostname",
            "image",
            "name",
            "path",
            "profiles",
            "source",
            "stop_signal",
            "tags",
            "test",
            "uid",
            "user",
            "version",
            "working_dir");

    /** The keys of mappings whose values must all be strings. */
    private static final Set<String> STRING_MAPS =
            Set.of("args", "driver_opts", "environment", "labels", "options", "sysctls");

    Map<String, Object> convert(YamlNode root) {
        return root instanceof Mapping mapping ? convertMapping(mapping, /* forceStrings= */ false) : Map.of();
    }

    private Map<String, Object> convertMapping(Mapping node, boolean forceStrings) {
        Map<String, Object> plain = new LinkedHashMap<>();
        node.fields().forEach((key, field) -> {
            if (field.value().tag() != YamlNode.Tag.RESET) {
                plain.put(key, convertValue(field.value(), key, forceStrings || STRING_KEYS.contains(key)));
            }
        });
        return plain;
    }

    private Object convertValue(YamlNode node, String key, boolean forceString) {
        if (node instanceof Mapping mapping) {
            Optional<String> shortForm = interpolate ? Optional.empty() : MappingParser.shortSyntaxTemplate(mapping);
            return shortForm
                    .<Object>map(text -> text)
                    .orElseGet(() -> convertMapping(mapping, STRING_MAPS.contains(key)));
        }
        if (node instanceof Sequence items) {
            return items.items().stream()
                    .filter(item -> item.tag() != YamlNode.Tag.RESET)
                    .map(item -> convertValue(item, key, forceString))
                    .toList();
        }
        Scalar scalar = (Scalar) node;
        if (!scalar.isPresent()) {
            return null;
        }
        // Escape dollar signs, so that the output is not interpolated again when it is read.
        String text = interpolate || scalar.template().isEmpty() ? scalar.text().replace("$", "$$") : scalar.template();
        if (forceString || scalar.quoted()) {
            return text;
        }
        if (PLAIN_INTEGER.matcher(text).matches()) {
            return Long.valueOf(text);
        }
        boolean isBoolean = List.of("true", "false").contains(text);
        return isBoolean ? Boolean.valueOf(text) : text;
    }
}
