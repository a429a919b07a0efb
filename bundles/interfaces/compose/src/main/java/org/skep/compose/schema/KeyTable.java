package org.skep.compose.schema;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.skep.compose.tree.ProblemCollector;
import org.skep.compose.tree.YamlNode;
import org.skep.compose.tree.YamlNode.Field;
import org.skep.compose.tree.YamlNode.Mapping;
import org.skep.protocol.value.ValueException;

/**
 * The keys that a mapping accepts. The table parses and merges the mapping, reports unknown keys, and is the source of
 * the key reference in the manual. Keys are applied in table order, so a later key can extend or replace an earlier
 * key's result.
 *
 * @param <B> the type of the builder that receives the values
 */
public final class KeyTable<B> implements ValueParser<Consumer<B>> {

    private static final String EXTENSION_PREFIX = "x-";

    private final Map<String, SchemaKey<B>> keys = new LinkedHashMap<>();

    private KeyTable() {}

    @SafeVarargs
    public static <B> KeyTable<B> of(SchemaKey<B>... keys) {
        KeyTable<B> table = new KeyTable<>();
        for (SchemaKey<B> key : keys) {
            table.keys.put(key.name(), key);
        }
        return table;
    }

    /** Creates a table from several lists of keys. */
    public static <B> KeyTable<B> of(List<List<SchemaKey<B>>> parts) {
        KeyTable<B> table = new KeyTable<>();
        parts.forEach(part -> part.forEach(key -> table.keys.put(key.name(), key)));
        return table;
    }

    public List<SchemaKey<B>> all() {
        return List.copyOf(keys.values());
    }

    @Override
    public YamlNode canonicalize(YamlNode node) {
        if (!(node instanceof Mapping mapping)) {
            return node;
        }
        Map<String, Field> fields = new LinkedHashMap<>();
        mapping.fields().forEach((name, field) -> {
            SchemaKey<B> key = keys.get(name);
            YamlNode value = key == null ? field.value() : key.mergeRule().canonicalize(field.value());
            fields.put(name, new Field(field.keyPosition(), value));
        });
        return new Mapping(node.position(), node.tag(), fields);
    }

    @Override
    public YamlNode mergeValues(YamlNode base, YamlNode override) {
        return MappingMerger.merge(base, override, (name, before, after) -> {
            SchemaKey<B> key = keys.get(name);
            return key == null ? after : key.mergeRule().merge(before, after);
        });
    }

    @Override
    public Optional<KeyTable<?>> nestedKeys() {
        return Optional.of(this);
    }

    /** Returns an action that applies the mapping to a builder. For an omitted value, the action does nothing. */
    @Override
    public Optional<Consumer<B>> read(YamlNode node, ValuePath where) {
        if (!node.isPresent()) {
            return Optional.of(target -> {});
        }
        if (!(node instanceof Mapping mapping)) {
            where.error(
                    "expected a mapping, such as " + keys.keySet().iterator().next() + ": ...");
            return Optional.empty();
        }
        return Optional.of(target -> applyAll(target, mapping.fields(), where));
    }

    private void applyAll(B target, Map<String, Field> fields, ValuePath where) {
        fields.forEach((name, field) -> {
            if (!keys.containsKey(name) && !name.startsWith(EXTENSION_PREFIX)) {
                String owner = where.path().isEmpty() ? "a compose file" : where.path();
                where.problems()
                        .error(
                                field.keyPosition(),
                                owner,
                                " has no key " + ProblemCollector.quote(name) + KeySuggestions.hint(name, this));
            }
        });
        keys.forEach((name, key) -> {
            Field field = fields.get(name);
            if (field != null && field.value().isPresent()) {
                apply(
                        key,
                        target,
                        field.value(),
                        where.child(name, field.value().position()));
            }
        });
    }

    private static <B> void apply(SchemaKey<B> key, B target, YamlNode value, ValuePath where) {
        try {
            key.handler().apply(target, value, where);
        } catch (ValueException e) {
            where.error(e.getMessage());
        }
    }
}
