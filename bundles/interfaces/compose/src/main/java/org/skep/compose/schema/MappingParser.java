package org.skep.compose.schema;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.skep.compose.tree.YamlNode;
import org.skep.compose.tree.YamlNode.Field;
import org.skep.compose.tree.YamlNode.Mapping;
import org.skep.compose.tree.YamlNode.Scalar;
import org.skep.protocol.value.ValueException;

/**
 * Parses a mapping into one object, such as a port.
 *
 * @param newDraft creates the builder that receives the values of the keys
 * @param finisher converts the builder to the result
 * @param expandShortSyntax converts the short syntax to a mapping, or returns an invalid value unchanged
 */
public record MappingParser<B, T>(
        KeyTable<B> table, Supplier<B> newDraft, Finisher<B, T> finisher, UnaryOperator<YamlNode> expandShortSyntax)
        implements ValueParser<T> {

    /**
     * Validates a draft and builds the result. Reports problems to {@code where}, and returns empty for an invalid
     * draft.
     */
    public interface Finisher<B, T> {
        Optional<T> finish(B draft, ValuePath where);
    }

    /** Creates a parser for a mapping that has no short syntax. */
    public MappingParser(KeyTable<B> table, Supplier<B> newDraft, Finisher<B, T> finisher) {
        this(table, newDraft, finisher, UnaryOperator.identity());
    }

    /** Builds the long syntax of a value from alternating keys and values. Null values are left out. */
    public static YamlNode mapping(Scalar shortSyntax, String... pairs) {
        Map<String, Field> fields = new LinkedHashMap<>();
        for (int i = 0; i < pairs.length; i += 2) {
            if (pairs[i + 1] != null) {
                Scalar unquoted = new Scalar(
                        shortSyntax.position(),
                        YamlNode.Tag.NONE,
                        pairs[i + 1],
                        /* quoted= */ false,
                        shortSyntax.template());
                // Quote text such as "" or "null", which would otherwise count as omitted.
                fields.put(
                        pairs[i],
                        new Field(shortSyntax.position(), unquoted.isPresent() ? unquoted : quoted(unquoted)));
            }
        }
        return new Mapping(shortSyntax.position(), shortSyntax.tag(), fields);
    }

    private static Scalar quoted(Scalar value) {
        return new Scalar(value.position(), value.tag(), value.text(), true, value.template());
    }

    /**
     * Returns the original text of a short syntax that {@link #mapping} expanded, or empty if the text had no
     * variables.
     */
    public static Optional<String> shortSyntaxTemplate(Mapping node) {
        // In an expanded short syntax, all keys and values have the position of the mapping itself.
        return node.fields().values().stream()
                .filter(field -> field.keyPosition().equals(node.position())
                        && field.value().position().equals(node.position()))
                .flatMap(
                        field -> field.value() instanceof Scalar scalar ? Stream.of(scalar.template()) : Stream.empty())
                .filter(shortSyntaxTemplate -> !shortSyntaxTemplate.isEmpty())
                .findFirst();
    }

    @Override
    public YamlNode canonicalize(YamlNode node) {
        return table.canonicalize(node instanceof Scalar && node.isPresent() ? expandShortSyntax.apply(node) : node);
    }

    @Override
    public YamlNode mergeValues(YamlNode base, YamlNode override) {
        return table.mergeValues(base, override);
    }

    @Override
    public Optional<KeyTable<?>> nestedKeys() {
        return Optional.of(table);
    }

    @Override
    public Optional<T> read(YamlNode node, ValuePath where) {
        return table.read(node, where).flatMap(applier -> {
            B draft = newDraft.get();
            applier.accept(draft);
            try {
                return finisher.finish(draft, where);
            } catch (ValueException e) {
                where.error(e.getMessage());
                return Optional.empty();
            }
        });
    }
}
