package org.skep.compose.schema;

import java.util.Optional;
import org.skep.compose.tree.YamlNode;

/** Converts the YAML value of a key to a Java value. As a {@link MergeRule}, it also defines how values are merged. */
public interface ValueParser<T> extends MergeRule {

    /**
     * @param node a value in canonical form
     * @return empty if the value is missing or invalid; an invalid value is reported to {@code where}
     */
    Optional<T> read(YamlNode node, ValuePath where);
}
