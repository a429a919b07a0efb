package org.skep.compose.schema;

import java.util.Locale;
import java.util.Optional;
import org.skep.api.command.Suggestions;

/** Suggests the intended key for a misspelled or misplaced key. */
final class KeySuggestions {

    private KeySuggestions() {}

    /** Returns a suffix for the error message, or an empty string if there is no suggestion. */
    static String hint(String name, KeyTable<?> keys) {
        Optional<String> closest = Suggestions.nearest(
                name.toLowerCase(Locale.ROOT).replace('-', '_'),
                keys.all().stream().map(SchemaKey::name).toList());
        if (closest.isPresent()) {
            return "; did you mean '" + closest.get() + "'?";
        }
        return keys.all().stream()
                .filter(key -> key.nestedKeys().stream()
                        .flatMap(nested -> nested.all().stream())
                        .anyMatch(inner -> inner.name().equals(name)))
                .findFirst()
                .map(key -> "; it belongs under '" + key.name() + "'")
                .orElse("");
    }
}
