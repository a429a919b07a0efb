package org.skep.compose.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.skep.compose.schema.KeyTable;
import org.skep.compose.schema.SchemaKey;

/** Checks that the key reference in the manual matches the key descriptions in the code. */
class KeyReferenceTest {

    private static final Path PAGE = Path.of("../../../docs/reference/compose-keys.md");
    private static final Path GENERATED = Path.of("target/compose-keys.md");

    private static final String INTRODUCTION = """
            # Compose keys

            This page is generated from the code. Skep ignores a key that is marked **No effect**, with a warning. A key
            that is marked **Rejected** causes an error. See also the [syntax of Compose files](compose.md).
            """;

    private final StringBuilder page = new StringBuilder(INTRODUCTION);
    /** A nested table that several keys share is documented only under the first of them. */
    private final Set<List<String>> documentedTables = new HashSet<>();

    @Test
    void manualMatchesKeyDescriptions() throws IOException {
        appendTable("Top-level keys", ProjectKeys.KEYS, false);
        ProjectKeys.KEYS
                .all()
                .forEach(key -> key.mergeRule()
                        .nestedKeys()
                        .ifPresent(keys -> appendTable(
                                key.name().equals("services")
                                        ? "Service keys"
                                        : "Keys of top-level `" + key.name() + "`",
                                keys,
                                true)));
        Files.writeString(GENERATED, page);

        assertThat(Files.readString(PAGE))
                .as("docs/reference/compose-keys.md: copy it from bundles/interfaces/compose/%s", GENERATED)
                .isEqualTo(page.toString());
    }

    private void appendTable(String heading, KeyTable<?> keys, boolean includeNested) {
        Map<String, String> descriptions = new LinkedHashMap<>();
        collect("", keys, includeNested, descriptions);
        Map<String, List<String>> unsupportedKeys = new LinkedHashMap<>();
        page.append("\n## ").append(heading).append("\n\n| Key | Description |\n| --- | --- |\n");
        descriptions.forEach((name, description) -> {
            if (description.startsWith("**")) {
                unsupportedKeys
                        .computeIfAbsent(description, _ -> new ArrayList<>())
                        .add("`" + name + "`");
            } else {
                page.append("| `")
                        .append(name)
                        .append("` | ")
                        .append(description)
                        .append(" |\n");
            }
        });
        unsupportedKeys.forEach((description, names) -> page.append("| ")
                .append(String.join(", ", names))
                .append(" | ")
                .append(description)
                .append(" |\n"));
    }

    private void collect(String prefix, KeyTable<?> keys, boolean includeNested, Map<String, String> descriptions) {
        for (SchemaKey<?> key : keys.all()) {
            if (!key.description().isEmpty()) {
                descriptions.put(prefix + key.name(), key.description());
            }
            if (includeNested) {
                key.mergeRule()
                        .nestedKeys()
                        .filter(nested -> documentedTables.add(nested.all().stream()
                                .map(entry -> entry.name() + entry.description())
                                .toList()))
                        .ifPresent(nested -> collect(prefix + key.name() + ".", nested, true, descriptions));
            }
        }
    }
}
