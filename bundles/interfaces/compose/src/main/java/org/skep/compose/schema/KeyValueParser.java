package org.skep.compose.schema;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.skep.compose.tree.YamlNode;
import org.skep.compose.tree.YamlNode.Field;
import org.skep.compose.tree.YamlNode.Mapping;
import org.skep.compose.tree.YamlNode.Scalar;
import org.skep.compose.tree.YamlNode.Sequence;
import org.skep.compose.tree.YamlNode.Tag;

/**
 * Parses key-value pairs, written as a mapping or as a list of {@code NAME=VALUE}. Values from several files are merged
 * key by key.
 *
 * @param inheritFromEnvironment whether a name without a value takes its value from the user's environment; otherwise
 *     the value is empty
 */
public record KeyValueParser(boolean inheritFromEnvironment) implements ValueParser<Map<String, String>> {

    public static final KeyValueParser LABELS = new KeyValueParser(/* inheritFromEnvironment= */ false);
    public static final KeyValueParser VARIABLES = new KeyValueParser(/* inheritFromEnvironment= */ true);

    @Override
    public YamlNode canonicalize(YamlNode node) {
        if (!(node instanceof Sequence items) || !items.items().stream().allMatch(Scalar.class::isInstance)) {
            return node;
        }
        Map<String, Field> fields = new LinkedHashMap<>();
        for (YamlNode item : items.items()) {
            Scalar pair = (Scalar) item;
            int equalsIndex = pair.text().indexOf('=');
            String name = equalsIndex < 0 ? pair.text() : pair.text().substring(0, equalsIndex);
            YamlNode value = equalsIndex < 0
                    ? Scalar.missing(pair.position())
                    : new Scalar(
                            pair.position(),
                            pair.tag(),
                            pair.text().substring(equalsIndex + 1),
                            /* quoted= */ true,
                            afterName(pair.template()));
            fields.put(name, new Field(pair.position(), value));
        }
        return new Mapping(items.position(), items.tag(), fields);
    }

    private static String afterName(String template) {
        return template.substring(template.indexOf('=') + 1);
    }

    @Override
    public YamlNode mergeValues(YamlNode base, YamlNode override) {
        return MappingMerger.merge(base, override, (name, before, after) -> after);
    }

    @Override
    public Optional<Map<String, String>> read(YamlNode node, ValuePath where) {
        if (!node.isPresent()) {
            return Optional.empty();
        }
        if (!(node instanceof Mapping mapping)) {
            where.error("expected a mapping of NAME: VALUE, or a list of NAME=VALUE");
            return Optional.empty();
        }
        Map<String, String> pairs = new LinkedHashMap<>();
        mapping.fields().forEach((name, field) -> {
            if (field.value() instanceof Scalar text && text.isPresent()) {
                pairs.put(name, text.text());
            } else {
                readMissingOrInvalid(name, field.value(), where).ifPresent(value -> pairs.put(name, value));
            }
        });
        return Optional.of(pairs);
    }

    private Optional<String> readMissingOrInvalid(String name, YamlNode value, ValuePath where) {
        if (value.isPresent() || value.tag() == Tag.RESET) {
            return ScalarParser.STRING.read(value, where.child(name, value.position()));
        }
        return inheritFromEnvironment
                ? Optional.ofNullable(value.position().origin().variable(name))
                : Optional.of("");
    }
}
