package org.skep.compose.schema;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.skep.compose.tree.YamlNode;
import org.skep.compose.tree.YamlNode.Field;
import org.skep.compose.tree.YamlNode.Mapping;
import org.skep.compose.tree.YamlNode.Scalar;
import org.skep.compose.tree.YamlNode.Sequence;

/**
 * Parses a mapping with user-defined keys, such as {@code services}, or a list of such keys. Files are merged key by
 * key.
 *
 * @param valueParser parses each value; also called for a key without a value
 */
public record NamedMapParser<T>(ValueParser<T> valueParser) implements ValueParser<Map<String, T>> {

    @Override
    public YamlNode canonicalize(YamlNode node) {
        Map<String, Field> fields = new LinkedHashMap<>();
        if (node instanceof Mapping mapping) {
            mapping.fields()
                    .forEach((name, field) ->
                            fields.put(name, new Field(field.keyPosition(), valueParser.canonicalize(field.value()))));
        } else if (node instanceof Sequence items && items.items().stream().allMatch(Scalar.class::isInstance)) {
            items.items()
                    .forEach(item -> fields.put(
                            ((Scalar) item).text(),
                            new Field(item.position(), valueParser.canonicalize(Scalar.missing(item.position())))));
        } else {
            return node;
        }
        return new Mapping(node.position(), node.tag(), fields);
    }

    @Override
    public YamlNode mergeValues(YamlNode base, YamlNode override) {
        return MappingMerger.merge(base, override, (name, before, after) -> valueParser.merge(before, after));
    }

    @Override
    public Optional<KeyTable<?>> nestedKeys() {
        return valueParser.nestedKeys();
    }

    @Override
    public Optional<Map<String, T>> read(YamlNode node, ValuePath where) {
        if (!node.isPresent()) {
            return Optional.empty();
        }
        if (!(node instanceof Mapping mapping)) {
            where.error("expected a mapping, with one name per line");
            return Optional.empty();
        }
        Map<String, T> values = new LinkedHashMap<>();
        mapping.fields().forEach((name, field) -> {
            if (field.value().tag() != YamlNode.Tag.RESET) {
                valueParser
                        .read(field.value(), where.child(name, field.keyPosition()))
                        .ifPresent(value -> values.put(name, value));
            }
        });
        return Optional.of(values);
    }
}
