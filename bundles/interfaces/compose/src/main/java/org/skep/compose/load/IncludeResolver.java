package org.skep.compose.load;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.compose.mapping.ProjectKeys;
import org.skep.compose.schema.KeyTable;
import org.skep.compose.schema.ListParser;
import org.skep.compose.schema.MappingParser;
import org.skep.compose.schema.ScalarParser;
import org.skep.compose.schema.SchemaKey;
import org.skep.compose.schema.StringListParser;
import org.skep.compose.schema.ValueParser;
import org.skep.compose.schema.ValuePath;
import org.skep.compose.tree.Environment;
import org.skep.compose.tree.SourceOrigin;
import org.skep.compose.tree.SourcePosition;
import org.skep.compose.tree.YamlNode;
import org.skep.compose.tree.YamlNode.Field;
import org.skep.compose.tree.YamlNode.Mapping;
import org.skep.compose.tree.YamlNode.Scalar;

/** Resolves {@code include}. Each included project is read with its own directory and variables. */
record IncludeResolver(FileMerger fileMerger, EnvironmentLoader environmentLoader) {

    private static final String INCLUDE_KEY = "include";

    private static final class Draft {
        private final List<String> paths = new ArrayList<>();
        private final List<String> envFiles = new ArrayList<>();
        private String directory = "";
    }

    private record Include(Draft draft, ValuePath where) {}

    private static final ValueParser<List<Include>> PARSER = new ListParser<>(
            new MappingParser<>(
                    KeyTable.<Draft>of(
                            SchemaKey.of(
                                    "path",
                                    StringListParser.INSTANCE,
                                    (include, paths) -> include.paths.addAll(paths),
                                    "One file, or several files where later ones override earlier ones."),
                            SchemaKey.of(
                                    "project_directory",
                                    ScalarParser.STRING,
                                    (include, path) -> include.directory = path,
                                    "Project directory. Default: that of the first file."),
                            SchemaKey.of(
                                    "env_file",
                                    StringListParser.INSTANCE,
                                    (include, files) -> include.envFiles.addAll(files),
                                    "Env files to read instead of `.env`.")),
                    Draft::new,
                    (draft, where) -> Optional.of(new Include(draft, where)),
                    node -> MappingParser.mapping((Scalar) node, "path", ((Scalar) node).text())),
            YamlNode::position);

    /** @param includeChain the chain of including files, ending with this document's file */
    YamlNode resolve(YamlNode document, List<String> includeChain) {
        Field include = ((Mapping) document).fields().get(INCLUDE_KEY);
        if (include == null) {
            return document;
        }
        ValuePath where = ValuePath.root(document.position(), fileMerger.problems())
                .child(INCLUDE_KEY, include.value().position());
        Optional<YamlNode> included =
                PARSER.read(PARSER.canonicalize(include.value()), where).orElse(List.of()).stream()
                        .flatMap(entry -> load(entry.draft, entry.where, includeChain).stream())
                        // As in Docker Compose, an earlier include overrides a later one.
                        .reduce((earlier, later) -> ProjectKeys.FILE_MERGE_RULE.merge(later, earlier));
        YamlNode ownKeys = withoutIncludeKey(document);
        return included.map(base -> ProjectKeys.FILE_MERGE_RULE.merge(base, ownKeys))
                .orElse(ownKeys);
    }

    /** Removes the {@code include} key, so that reading the merged output does not include the files again. */
    private static YamlNode withoutIncludeKey(YamlNode document) {
        Map<String, Field> fields = new LinkedHashMap<>(((Mapping) document).fields());
        fields.remove(INCLUDE_KEY);
        return new Mapping(document.position(), document.tag(), fields);
    }

    private Optional<YamlNode> load(Draft include, ValuePath where, List<String> includeChain) {
        List<String> files = include.paths.stream()
                .flatMap(path -> where.resolve(path).stream())
                .toList();
        for (String file : files) {
            if (includeChain.contains(file)) {
                where.error("include cycle: " + String.join(" -> ", includeChain) + " -> " + file);
                return Optional.empty();
            }
        }
        if (files.isEmpty()) {
            where.error("the include has no path");
            return Optional.empty();
        }
        String directory = include.directory.isEmpty()
                ? Optional.ofNullable(Path.of(files.get(0)).getParent())
                        .map(Path::toString)
                        .orElse("")
                : where.resolve(include.directory).orElse("");
        SourceOrigin origin = new SourceOrigin(
                where.origin().file(), directory, where.origin().environment());
        ValuePath whereInIncludedProject = new ValuePath(
                where.parent(),
                where.name(),
                new SourcePosition(
                        origin, where.position().line(), where.position().column()),
                where.problems());
        List<String> envFiles = include.envFiles.stream()
                .flatMap(path -> where.resolve(path).stream())
                .toList();
        Environment environment = environmentLoader.load(origin.environment(), envFiles, whereInIncludedProject);
        return fileMerger.load(files, directory, environment, includeChain);
    }
}
