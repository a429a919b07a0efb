package org.skep.compose.mapping;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.skep.api.command.Suggestions;
import org.skep.api.swarm.ServiceOption;
import org.skep.compose.schema.DeepMergeRule;
import org.skep.compose.schema.ScalarParser;
import org.skep.compose.schema.SchemaKey;
import org.skep.compose.schema.ValuePath;
import org.skep.compose.tree.ProblemCollector;
import org.skep.compose.tree.YamlNode;
import org.skep.compose.tree.YamlNode.Mapping;
import org.skep.compose.tree.YamlNode.Sequence;

/** Reads {@code x-skep} on a service. Plug-ins declare the keys, and each key becomes a service label. */
final class ServiceOptionKeys {

    static final SchemaKey<ComposeServiceDraft> KEY = new SchemaKey<>(
            "x-skep",
            DeepMergeRule.INSTANCE,
            ServiceOptionKeys::read,
            "Options of plug-ins. See [Plug-in options](compose.md#plug-in-options).");

    private final ComposeServiceDraft service;
    /** The options by their dotted paths under {@code x-skep}. */
    private final Map<String, ServiceOption> options = new TreeMap<>();

    private ServiceOptionKeys(ComposeServiceDraft service) {
        this.service = service;
        List<ServiceOption> declared = service.project().serviceOptions();
        declared.forEach(option -> options.putIfAbsent(option.name(), option));
        declared.forEach(option -> options.putIfAbsent(option.composeKey(), option));
    }

    private static void read(ComposeServiceDraft service, YamlNode node, ValuePath where) {
        // Commands such as "compose down" must work while a plug-in is stopped.
        if (service.project().isDeploying()) {
            new ServiceOptionKeys(service).readGroup("", node, where);
        }
    }

    /** @param prefix empty, or a path that ends with a dot */
    private void readGroup(String prefix, YamlNode node, ValuePath where) {
        if (!(node instanceof Mapping mapping)) {
            where.error("expected a mapping of options");
            return;
        }
        mapping.fields().forEach((key, field) -> {
            String path = prefix + key;
            YamlNode value = field.value();
            if (!value.isPresent() || key.startsWith("x-")) {
                return;
            }
            ValuePath child = where.child(key, value.position());
            if (!isKnown(path)) {
                String message = " has no key " + ProblemCollector.quote(key) + hint(prefix, key);
                where.problems().error(field.keyPosition(), where.path(), message);
            } else if (isGroup(path, value)) {
                readGroup(path + ".", value, child);
            } else {
                ServiceOption option = options.get(path);
                readLabel(option, value, child).ifPresent(label -> service.setOption(option, label));
            }
        });
    }

    private boolean isKnown(String path) {
        return options.containsKey(path) || !keysUnder(path + ".").isEmpty();
    }

    /** Whether the value at a known path holds further options, and is not the value of an option. */
    private boolean isGroup(String path, YamlNode value) {
        ServiceOption option = options.get(path);
        if (option == null) {
            return true;
        }
        return value instanceof Mapping mapping
                && (option.composeKey().startsWith(path + ".")
                        || mapping.fields().keySet().stream().anyMatch(key -> isKnown(path + "." + key)));
    }

    private List<String> keysUnder(String prefix) {
        return options.keySet().stream()
                .filter(path -> path.startsWith(prefix))
                .map(path -> path.substring(prefix.length()).split("\\.", -1)[0])
                .distinct()
                .toList();
    }

    private String hint(String prefix, String key) {
        List<String> known = keysUnder(prefix);
        String valid = known.isEmpty() ? "" : "; the keys are " + String.join(", ", known);
        String missingPlugin = prefix.isEmpty()
                ? "; check that the option's plug-in is running: see 'plugin ls --all' and 'bundle ls'"
                : "";
        return Suggestions.nearest(key, known)
                .map(nearest -> "; did you mean '" + nearest + "'?")
                .orElse(valid + missingPlugin);
    }

    /** Returns the label's value, which is blank if the option is not set. Returns empty for an invalid value. */
    private static Optional<String> readLabel(ServiceOption option, YamlNode value, ValuePath where) {
        return switch (option.type()) {
            case VALUE -> readText(value, where);
            case SWITCH -> ScalarParser.BOOLEAN.read(value, where).map(on -> on ? "true" : "");
            case LIST -> Optional.of(readList(value, where));
        };
    }

    private static String readList(YamlNode value, ValuePath where) {
        List<YamlNode> items = value instanceof Sequence sequence ? sequence.items() : List.of(value);
        List<String> values = new ArrayList<>();
        for (YamlNode item : items) {
            String text = readText(item, where.element(item)).orElse("").strip();
            if (text.matches("\\S+")) {
                values.add(text);
            } else if (!text.isEmpty()) {
                where.element(item).error(ProblemCollector.quote(text) + " must not contain white space");
            }
        }
        return values.stream().distinct().collect(Collectors.joining(" "));
    }

    /** Reads a scalar, or converts a mapping to {@code key=value,key=value}. A list repeats its key. */
    private static Optional<String> readText(YamlNode value, ValuePath where) {
        if (!(value instanceof Mapping mapping)) {
            return ScalarParser.STRING.read(value, where);
        }
        List<String> pairs = new ArrayList<>();
        mapping.fields().forEach((key, field) -> {
            ValuePath child = where.child(key, field.value().position());
            for (YamlNode item : field.value() instanceof Sequence list ? list.items() : List.of(field.value())) {
                String text = ScalarParser.STRING.read(item, child).orElse("");
                if (text.contains(",")) {
                    child.error(ProblemCollector.quote(text) + " must not contain a comma");
                } else if (!text.isEmpty()) {
                    pairs.add(key + "=" + text);
                }
            }
        });
        return Optional.of(String.join(",", pairs));
    }
}
