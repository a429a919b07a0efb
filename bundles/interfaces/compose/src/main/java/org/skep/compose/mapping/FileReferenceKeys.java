package org.skep.compose.mapping;

import java.util.List;
import java.util.Optional;
import org.skep.compose.schema.FileModeParser;
import org.skep.compose.schema.KeyTable;
import org.skep.compose.schema.ListParser;
import org.skep.compose.schema.MappingParser;
import org.skep.compose.schema.ScalarParser;
import org.skep.compose.schema.SchemaKey;
import org.skep.compose.schema.ValueParser;
import org.skep.compose.schema.ValuePath;
import org.skep.compose.tree.YamlNode;
import org.skep.compose.tree.YamlNode.Mapping;
import org.skep.compose.tree.YamlNode.Scalar;
import org.skep.protocol.FileTarget;
import org.skep.protocol.value.ValueException;

/** The keys of an entry in a service's {@code secrets} or {@code configs}. */
final class FileReferenceKeys {

    /**
     * @param file the target file; its name is empty if the entry has no {@code target}
     * @param env the variable that receives a secret; empty for a file
     */
    record Entry(String source, FileTarget file, String env, ValuePath where) {}

    private static final FileTarget DEFAULT_FILE =
            FileTarget.newBuilder().setUid("0").setGid("0").setMode(0444).build();

    private static final class Draft {
        private String source = "";
        private String env = "";
        private final FileTarget.Builder file = DEFAULT_FILE.toBuilder();
    }

    private static final ScalarParser<String> NUMERIC_ID = ScalarParser.of(text -> {
        if (!text.matches("\\d{1,10}")) {
            throw new ValueException(
                    text, "an ID", "use a number: user and group names are defined only inside the image");
        }
        return text;
    });

    private static final String MOUNT_OPTION = "set the option in `RUN --mount`";

    private static final KeyTable<Draft> KEYS = KeyTable.<Draft>of(
            SchemaKey.of(
                    "source",
                    ScalarParser.STRING,
                    (entry, name) -> entry.source = name,
                    "Name of the top-level secret or config."),
            SchemaKey.of(
                    "target",
                    ScalarParser.STRING,
                    (entry, path) -> entry.file.setName(path),
                    "Path in the container. A relative path starts at `/run/secrets` for secrets, and at `/` for configs."),
            SchemaKey.of(
                    "uid",
                    NUMERIC_ID,
                    (entry, id) -> entry.file.setUid(id),
                    "Numeric owner of the file. Default: `0`."),
            SchemaKey.of(
                    "gid",
                    NUMERIC_ID,
                    (entry, id) -> entry.file.setGid(id),
                    "Numeric group of the file. Default: `0`."),
            SchemaKey.of(
                    "mode",
                    new FileModeParser(),
                    (entry, mode) -> entry.file.setMode(mode),
                    "File permissions. Default: `0444`."),
            SchemaKey.group(
                    "x-skep",
                    KeyTable.<Draft>of(SchemaKey.of(
                            "env",
                            ScalarParser.STRING,
                            (entry, name) -> entry.env = name,
                            "Environment variable that receives the secret instead of a file. Not for configs.")),
                    ""));

    static final ValueParser<List<Entry>> SECRETS = parser(KEYS, "/run/secrets/");
    static final ValueParser<List<Entry>> CONFIGS = parser(KEYS, "/");
    static final ValueParser<List<Entry>> BUILD_SECRETS = parser(
            KeyTable.<Draft>of(
                    SchemaKey.of(
                            "source",
                            ScalarParser.STRING,
                            (entry, name) -> entry.source = name,
                            "Name of the top-level secret."),
                    SchemaKey.of(
                            "target",
                            ScalarParser.STRING,
                            (entry, id) -> entry.file.setName(id),
                            "ID in the Dockerfile. Default: `source`."),
                    SchemaKey.unsupported("uid", MOUNT_OPTION),
                    SchemaKey.unsupported("gid", MOUNT_OPTION),
                    SchemaKey.unsupported("mode", MOUNT_OPTION)),
            "/run/secrets/");

    private FileReferenceKeys() {}

    /** @param directory the base of relative targets */
    private static ValueParser<List<Entry>> parser(KeyTable<Draft> keys, String directory) {
        MappingParser<Draft, Entry> entryParser = new MappingParser<>(
                keys,
                Draft::new,
                FileReferenceKeys::entry,
                node -> MappingParser.mapping((Scalar) node, "source", ((Scalar) node).text()));
        return new ListParser<>(entryParser, entry -> identity(entry, directory));
    }

    private static Optional<Entry> entry(Draft draft, ValuePath where) {
        if (!draft.env.isEmpty() && !draft.file.build().equals(DEFAULT_FILE)) {
            where.error("x-skep.env cannot be combined with target, uid, gid or mode: add a second entry for the file");
            return Optional.empty();
        }
        return Optional.of(new Entry(draft.source, draft.file.build(), draft.env, where));
    }

    /** Identifies an entry by its variable or by its absolute path in the container, for merging lists. */
    private static Object identity(YamlNode entry, String directory) {
        if (entry instanceof Mapping keys
                && keys.fields().containsKey("x-skep")
                && ListParser.byKey("env").apply(keys.fields().get("x-skep").value()) instanceof String variable) {
            return List.of("env", variable);
        }
        Object target = ListParser.byKey("target", "source").apply(entry);
        return target instanceof String path && !path.startsWith("/") ? directory + path : target;
    }
}
