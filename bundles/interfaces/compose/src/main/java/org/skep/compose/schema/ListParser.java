package org.skep.compose.schema;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.skep.compose.tree.YamlNode;
import org.skep.compose.tree.YamlNode.Mapping;
import org.skep.compose.tree.YamlNode.Scalar;
import org.skep.compose.tree.YamlNode.Sequence;
import org.skep.compose.tree.YamlNode.Tag;

/**
 * Parses a list whose elements are usually mappings with a short syntax.
 *
 * @param identity returns the identity of a canonical element; an element replaces an earlier element with the same
 *     identity, in the same file or an earlier file
 */
public record ListParser<T>(ValueParser<T> elementParser, Function<YamlNode, Object> identity)
        implements ValueParser<List<T>> {

    /**
     * Returns an identity function for mappings. An element is identified by the value of the first of {@code keys}
     * that the element has, or else by the element's position in the file.
     */
    public static Function<YamlNode, Object> byKey(String... keys) {
        return node -> {
            for (String key : keys) {
                if (node instanceof Mapping mapping
                        && mapping.fields().containsKey(key)
                        && mapping.fields().get(key).value() instanceof Scalar value
                        && value.isPresent()) {
                    return value.text();
                }
            }
            return node.position();
        };
    }

    @Override
    public YamlNode canonicalize(YamlNode node) {
        return node instanceof Sequence items
                ? new Sequence(
                        items.position(),
                        items.tag(),
                        unique(items.items().stream().map(elementParser::canonicalize)))
                : node;
    }

    @Override
    public YamlNode mergeValues(YamlNode base, YamlNode override) {
        if (!(base instanceof Sequence before) || !(override instanceof Sequence after)) {
            return override;
        }
        return new Sequence(
                override.position(), Tag.NONE, unique(Stream.concat(before.items().stream(), after.items().stream())));
    }

    private List<YamlNode> unique(Stream<YamlNode> items) {
        Map<Object, YamlNode> unique = new LinkedHashMap<>();
        items.forEach(item -> unique.put(identity.apply(item), item));
        return List.copyOf(unique.values());
    }

    @Override
    public Optional<KeyTable<?>> nestedKeys() {
        return elementParser.nestedKeys();
    }

    @Override
    public Optional<List<T>> read(YamlNode node, ValuePath where) {
        if (!node.isPresent()) {
            return Optional.empty();
        }
        if (!(node instanceof Sequence items)) {
            where.error("expected a list, with a - before each element");
            return Optional.empty();
        }
        List<T> elements = new ArrayList<>();
        items.items()
                .forEach(item -> elementParser.read(item, where.element(item)).ifPresent(elements::add));
        return Optional.of(elements);
    }
}
