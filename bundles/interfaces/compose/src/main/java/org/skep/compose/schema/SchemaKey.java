package org.skep.compose.schema;

import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.skep.compose.tree.YamlNode;
import org.skep.compose.tree.YamlNode.Mapping;
import org.skep.compose.tree.YamlNode.Scalar;
import org.skep.compose.tree.YamlNode.Sequence;

/**
 * A key of the Compose file schema, with its merge rule, its handler and its description.
 *
 * @param <B> the type of the builder that receives the key's value
 * @param description the text for the manual; for an unsupported or rejected key, also the text of the message
 */
public record SchemaKey<B>(String name, MergeRule mergeRule, Handler<B> handler, String description) {

    private static final Set<String> DISABLED_VALUES = Set.of("", "false", "0");

    /**
     * Applies a value to a builder. May throw a {@link org.skep.protocol.value.ValueException} if the value is invalid.
     */
    public interface Handler<B> {
        void apply(B target, YamlNode value, ValuePath where);
    }

    /** A {@link BiConsumer} that also receives the value's path, so that it can report problems. */
    public interface Setter<B, T> {
        void set(B target, T value, ValuePath where);
    }

    public static <B, T> SchemaKey<B> of(
            String name, ValueParser<T> parser, BiConsumer<B, T> setter, String description) {
        return withPath(name, parser, (target, value, where) -> setter.accept(target, value), description);
    }

    /** Creates a key whose setter also receives the {@link ValuePath} of the value. */
    public static <B, T> SchemaKey<B> withPath(
            String name, ValueParser<T> parser, Setter<B, T> setter, String description) {
        return new SchemaKey<>(
                name,
                parser,
                (target, node, where) -> parser.read(node, where).ifPresent(value -> setter.set(target, value, where)),
                description);
    }

    /** Creates a key whose nested keys are applied to the same builder. */
    public static <B> SchemaKey<B> group(String name, KeyTable<B> keys, String description) {
        return of(name, keys, (target, applier) -> applier.accept(target), description);
    }

    /** Creates a key that is accepted without a warning and is not applied to the builder. */
    public static <B> SchemaKey<B> ignored(String name, String description) {
        return new SchemaKey<>(name, new MergeRule() {}, (target, value, where) -> {}, description);
    }

    /** Creates a key that Skep does not support. The key causes a warning unless its value is empty, false or 0. */
    public static <B> SchemaKey<B> unsupported(String name, String description) {
        return new SchemaKey<>(
                name,
                new MergeRule() {},
                (target, value, where) -> {
                    if (!isDisabled(value)) {
                        where.warn("this key has no effect: " + description);
                    }
                },
                "**No effect:** " + description);
    }

    /** Creates a key that is an error, because ignoring it would change the meaning of the file. */
    public static <B> SchemaKey<B> rejected(String name, String description) {
        return new SchemaKey<>(
                name,
                new MergeRule() {},
                (target, value, where) -> where.error(description),
                "**Rejected:** " + description);
    }

    private static boolean isDisabled(YamlNode value) {
        if (value instanceof Scalar scalar) {
            return DISABLED_VALUES.contains(scalar.text());
        }
        return value instanceof Sequence items && items.items().isEmpty()
                || value instanceof Mapping fields && fields.fields().isEmpty();
    }

    Optional<KeyTable<?>> nestedKeys() {
        return mergeRule.nestedKeys();
    }
}
