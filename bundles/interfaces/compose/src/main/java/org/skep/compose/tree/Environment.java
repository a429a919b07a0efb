package org.skep.compose.tree;

import java.util.Map;
import java.util.Optional;

/** Variables for interpolation. They cannot be listed, because a remote client sends only the values that are used. */
@FunctionalInterface
public interface Environment {

    Optional<String> get(String name);

    static Environment of(Map<String, String> variables) {
        Map<String, String> copy = Map.copyOf(variables);
        return name -> Optional.ofNullable(copy.get(name));
    }

    /** The variables of this environment take precedence. */
    default Environment withDefaults(Environment defaults) {
        return name -> get(name).or(() -> defaults.get(name));
    }
}
