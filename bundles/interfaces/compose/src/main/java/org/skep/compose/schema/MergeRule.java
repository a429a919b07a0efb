package org.skep.compose.schema;

import java.util.Optional;
import org.skep.compose.tree.YamlNode;

/** Defines the canonical form of a key's value, and how the values from several files are merged. */
public interface MergeRule {

    /**
     * Converts any accepted syntax to the single form that is merged and parsed. An invalid value is returned
     * unchanged.
     */
    default YamlNode canonicalize(YamlNode node) {
        return node;
    }

    /** Merges a value with the value from a later file. By default, the later value wins. */
    default YamlNode mergeValues(YamlNode base, YamlNode override) {
        return override;
    }

    /** As {@link #mergeValues}, but honors {@code !reset}, {@code !override} and omitted values. */
    default YamlNode merge(YamlNode base, YamlNode override) {
        if (override.tag() != YamlNode.Tag.NONE || !base.isPresent()) {
            return override;
        }
        return override.isPresent() ? mergeValues(base, override) : base;
    }

    /** Returns the table of nested keys, if the value has any. */
    default Optional<KeyTable<?>> nestedKeys() {
        return Optional.empty();
    }
}
