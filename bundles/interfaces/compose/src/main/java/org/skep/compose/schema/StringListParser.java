package org.skep.compose.schema;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.compose.tree.YamlNode;
import org.skep.compose.tree.YamlNode.Scalar;
import org.skep.compose.tree.YamlNode.Sequence;
import org.skep.compose.tree.YamlNode.Tag;

/** Parses a string or a list of strings. Merging appends the strings that are not already present. */
public record StringListParser() implements ValueParser<List<String>> {

    public static final StringListParser INSTANCE = new StringListParser();

    @Override
    public YamlNode canonicalize(YamlNode node) {
        return node instanceof Scalar && node.isPresent()
                ? new Sequence(node.position(), node.tag(), List.of(node))
                : node;
    }

    @Override
    public YamlNode mergeValues(YamlNode base, YamlNode override) {
        if (!(base instanceof Sequence before) || !(override instanceof Sequence after)) {
            return override;
        }
        Map<Object, YamlNode> joined = new LinkedHashMap<>();
        before.items().forEach(item -> joined.putIfAbsent(identity(item), item));
        after.items().forEach(item -> joined.putIfAbsent(identity(item), item));
        return new Sequence(override.position(), Tag.NONE, List.copyOf(joined.values()));
    }

    private static Object identity(YamlNode item) {
        return item instanceof Scalar scalar ? scalar.text() : item.position();
    }

    @Override
    public Optional<List<String>> read(YamlNode node, ValuePath where) {
        if (!node.isPresent()) {
            return Optional.empty();
        }
        if (!(node instanceof Sequence items)) {
            where.error("expected a string or a list of strings");
            return Optional.empty();
        }
        List<String> strings = new ArrayList<>();
        items.items()
                .forEach(item ->
                        ScalarParser.STRING.read(item, where.element(item)).ifPresent(strings::add));
        return Optional.of(strings);
    }
}
