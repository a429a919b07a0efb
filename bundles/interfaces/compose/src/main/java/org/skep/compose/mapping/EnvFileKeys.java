package org.skep.compose.mapping;

import java.util.List;
import java.util.Optional;
import org.skep.compose.schema.KeyTable;
import org.skep.compose.schema.ListParser;
import org.skep.compose.schema.MappingParser;
import org.skep.compose.schema.RewritingParser;
import org.skep.compose.schema.ScalarParser;
import org.skep.compose.schema.SchemaKey;
import org.skep.compose.schema.ValueParser;
import org.skep.compose.schema.ValuePath;
import org.skep.compose.tree.YamlNode;
import org.skep.compose.tree.YamlNode.Scalar;

/** The keys of a service's {@code env_file}, which is a path, a mapping, or a list of either. */
final class EnvFileKeys {

    /** @param where the position of the entry in the Compose file */
    record Entry(String path, boolean required, boolean raw, ValuePath where) {}

    private static final class Draft {
        private String path = "";
        private boolean required = true;
        private boolean raw;
    }

    private enum Format {
        RAW
    }

    private static final ListParser<Entry> LIST = new ListParser<>(
            new MappingParser<>(
                    KeyTable.<Draft>of(
                            SchemaKey.of(
                                    "path", ScalarParser.STRING, (file, path) -> file.path = path, "Path of the file."),
                            SchemaKey.of(
                                    "required",
                                    ScalarParser.BOOLEAN,
                                    (file, required) -> file.required = required,
                                    "If `false`, the file may be missing."),
                            SchemaKey.of(
                                    "format",
                                    ScalarParser.oneOf(Format.class),
                                    (file, format) -> file.raw = true,
                                    "`raw`: use everything after the `=` as the value, without parsing quotes or variables.")),
                    Draft::new,
                    (file, where) -> Optional.of(new Entry(file.path, file.required, file.raw, where)),
                    node -> MappingParser.mapping((Scalar) node, "path", ((Scalar) node).text())),
            EnvFileKeys::identity);

    static final ValueParser<List<Entry>> PARSER = RewritingParser.oneOrMany(LIST);

    private EnvFileKeys() {}

    /**
     * Identifies an entry by directory and path, so that a file that is listed twice is read once, at the file's first
     * position in the list.
     */
    private static Object identity(YamlNode file) {
        return List.of(
                file.position().origin().directory(), ListParser.byKey("path").apply(file));
    }
}
