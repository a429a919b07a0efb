package org.skep.compose.schema;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.skep.compose.tree.YamlNode;
import org.skep.compose.tree.YamlNode.Sequence;

/** Rewrites a value before another parser converts it to canonical form. */
public record RewritingParser<T>(UnaryOperator<YamlNode> rewrite, ValueParser<T> delegate) implements ValueParser<T> {

    /** Returns a list parser that also accepts a single element. */
    public static <E> ValueParser<List<E>> oneOrMany(ListParser<E> list) {
        return new RewritingParser<>(
                node -> node instanceof Sequence || !node.isPresent()
                        ? node
                        : new Sequence(node.position(), node.tag(), List.of(node)),
                list);
    }

    @Override
    public YamlNode canonicalize(YamlNode node) {
        return delegate.canonicalize(rewrite.apply(node));
    }

    @Override
    public YamlNode mergeValues(YamlNode base, YamlNode override) {
        return delegate.mergeValues(base, override);
    }

    @Override
    public Optional<KeyTable<?>> nestedKeys() {
        return delegate.nestedKeys();
    }

    @Override
    public Optional<T> read(YamlNode node, ValuePath where) {
        return delegate.read(node, where);
    }
}
