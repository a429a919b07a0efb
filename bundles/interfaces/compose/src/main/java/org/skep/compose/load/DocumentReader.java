package org.skep.compose.load;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.skep.api.file.IoReasons;
import org.skep.compose.Sources;
import org.skep.compose.mapping.ProjectKeys;
import org.skep.compose.tree.Environment;
import org.skep.compose.tree.ProblemCollector;
import org.skep.compose.tree.SourceOrigin;
import org.skep.compose.tree.SourcePosition;
import org.skep.compose.tree.YamlNode;
import org.skep.compose.tree.YamlNode.Field;
import org.skep.compose.tree.YamlNode.Mapping;
import org.skep.compose.tree.YamlNode.Tag;
import org.skep.compose.tree.YamlReader;
import org.skep.compose.variable.NodeInterpolator;

/**
 * Reads the YAML documents of a Compose file, interpolates variables and converts the documents to canonical form.
 *
 * @param directory the user's working directory; messages show file names relative to this directory
 */
record DocumentReader(Sources sources, String directory, ProblemCollector problems) {

    /** The file name that means standard input. */
    static final String STDIN = "-";

    private static final String SERVICES = "services";

    /** @param path a resolved path, or {@link #STDIN} */
    List<YamlNode> read(String path, String baseDirectory, Environment environment) {
        return readRaw(path, baseDirectory, environment).stream()
                .map(DocumentReader::upgradeVersion1)
                .map(new NodeInterpolator(problems)::interpolate)
                .map(ProjectKeys.FILE_MERGE_RULE::canonicalize)
                .toList();
    }

    /** Reads the documents without interpolation or conversion. */
    List<YamlNode> readRaw(String path, String baseDirectory, Environment environment) {
        SourceOrigin origin = new SourceOrigin(displayPath(path), baseDirectory, environment);
        SourcePosition wholeFile = new SourcePosition(origin, 0, 0);
        try {
            List<YamlNode> documents =
                    YamlReader.read(origin, sources.read(path, YamlReader.MAX_FILE_SIZE + 1), problems).stream()
                            .filter(YamlNode::isPresent)
                            .toList();
            documents.stream()
                    .filter(document -> !(document instanceof Mapping))
                    .forEach(document -> problems.error(
                            document.position(), "not a Compose file: expected a mapping with a 'services' key"));
            return documents.stream().filter(Mapping.class::isInstance).toList();
        } catch (IOException e) {
            problems.error(wholeFile, "cannot read the file: " + IoReasons.of(e));
            return List.of();
        }
    }

    private String displayPath(String path) {
        Path full = Path.of(path);
        Path workingDirectory = Path.of(directory);
        return full.startsWith(workingDirectory) && !full.equals(workingDirectory)
                ? workingDirectory.relativize(full).toString()
                : path;
    }

    /** Moves the services of a version 1 file, which are at the top level, under {@code services}. */
    private static YamlNode upgradeVersion1(YamlNode document) {
        Map<String, Field> top = ((Mapping) document).fields();
        if (top.containsKey(SERVICES) || top.values().stream().noneMatch(DocumentReader::isService)) {
            return document;
        }
        Map<String, Field> services = new LinkedHashMap<>(top);
        services.keySet().removeIf(key -> key.equals("version") || key.startsWith("x-"));
        YamlNode servicesMapping = new Mapping(document.position(), Tag.NONE, services);
        return new Mapping(
                document.position(), Tag.NONE, Map.of(SERVICES, new Field(document.position(), servicesMapping)));
    }

    private static boolean isService(Field field) {
        return field.value() instanceof Mapping service
                && Set.of("image", "build").stream().anyMatch(service.fields()::containsKey);
    }
}
