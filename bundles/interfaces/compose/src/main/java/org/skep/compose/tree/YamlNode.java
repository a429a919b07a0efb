package org.skep.compose.tree;

import java.util.List;
import java.util.Map;
import java.util.Set;

/** A YAML value with its position in the file. A YAML alias is the same instance as the anchored value. */
public sealed interface YamlNode {

    /** A YAML tag that controls how a value is merged with the value from an earlier file. */
    enum Tag {
        NONE,
        /** {@code !reset}: removes the earlier value. */
        RESET,
        /** {@code !override}: replaces the earlier value instead of merging with it. */
        OVERRIDE
    }

    SourcePosition position();

    Tag tag();

    /** Returns false if the value is omitted or reset. */
    default boolean isPresent() {
        return tag() != Tag.RESET;
    }

    /**
     * A scalar as written in the file. The text is not converted, because the Compose key determines the type.
     *
     * @param quoted whether the text was quoted; a quoted empty string or {@code null} counts as a value
     * @param template the text before interpolation, or empty if it had no variables
     */
    record Scalar(SourcePosition position, Tag tag, String text, boolean quoted, String template) implements YamlNode {

        private static final Set<String> NULLS = Set.of("", "~", "null", "Null", "NULL");

        public Scalar(SourcePosition position, String text) {
            this(position, Tag.NONE, text, true, "");
        }

        /** Creates the node for an omitted value. */
        public static Scalar missing(SourcePosition position) {
            return new Scalar(position, Tag.NONE, "", false, "");
        }

        @Override
        public boolean isPresent() {
            return tag != Tag.RESET && (quoted || !template.isEmpty() || !NULLS.contains(text));
        }
    }

    /** A sequence. */
    record Sequence(SourcePosition position, Tag tag, List<YamlNode> items) implements YamlNode {}

    /** A mapping, in file order. */
    record Mapping(SourcePosition position, Tag tag, Map<String, Field> fields) implements YamlNode {}

    /** An entry of a mapping. */
    record Field(SourcePosition keyPosition, YamlNode value) {}
}
