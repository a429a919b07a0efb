package org.skep.compose.load;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.skep.compose.Build;
import org.skep.compose.mapping.TopLevelResourceKeys;
import org.skep.compose.schema.ValuePath;
import org.skep.compose.tree.ProblemCollector;
import org.skep.compose.tree.YamlNode;
import org.skep.compose.tree.YamlNode.Field;
import org.skep.compose.tree.YamlNode.Mapping;
import org.skep.compose.tree.YamlNode.Scalar;
import org.skep.compose.tree.YamlNode.Sequence;

/**
 * Makes the paths in merged files relative to the project directory. Before this step, a path from an included or
 * extended file is relative to the directory of that file.
 *
 * @param directory the project directory
 */
record PathRebaser(String directory) {

    private static final String WILDCARD = "*";

    private static final List<List<String>> PATH_KEYS = Stream.of(
                    "CONTAINER.build.context",
                    "CONTAINER.build.additional_contexts.*",
                    "CONTAINER.env_file.path",
                    "CONTAINER.label_file",
                    "CONTAINER.volumes.source",
                    "volumes.*.driver_opts.device",
                    "secrets.*.file",
                    "configs.*.file")
            .flatMap(path -> Stream.of("services.*", "services.*.pre_start", "jobs.*")
                    .map(container -> path.replace("CONTAINER", container)))
            .distinct()
            .map(path -> List.of(path.split("\\.")))
            .toList();

    YamlNode rebase(YamlNode root) {
        return PATH_KEYS.stream().reduce(root, this::rebaseAt, (one, other) -> other);
    }

    /** @param keys the key path from the node to the values that are file paths */
    private YamlNode rebaseAt(YamlNode node, List<String> keys) {
        if (node instanceof Sequence items) {
            return new Sequence(
                    items.position(),
                    items.tag(),
                    items.items().stream().map(item -> rebaseAt(item, keys)).toList());
        }
        if (node instanceof Scalar scalar) {
            return keys.isEmpty() && scalar.isPresent() ? rebasePath(scalar) : scalar;
        }
        Mapping mapping = (Mapping) node;
        // A "source" or "device" is a file path only in a bind mount.
        if (keys.isEmpty()
                || keys.get(0).equals("source") && !hasScalarMatching(mapping, "type", "bind"::equals)
                || keys.get(0).equals("device") && !hasScalarMatching(mapping, "o", TopLevelResourceKeys::isBind)) {
            return mapping;
        }
        Map<String, Field> changed = new LinkedHashMap<>(mapping.fields());
        if (keys.equals(List.of("context"))) {
            // The build context defaults to the directory of the project that declares "build". Make the default
            // explicit, so that it is rebased like any other path.
            changed.putIfAbsent("context", new Field(mapping.position(), new Scalar(mapping.position(), ".")));
        }
        changed.replaceAll((key, field) ->
                keys.get(0).equals(WILDCARD) || keys.get(0).equals(key)
                        ? new Field(field.keyPosition(), rebaseAt(field.value(), keys.subList(1, keys.size())))
                        : field);
        return new Mapping(mapping.position(), mapping.tag(), changed);
    }

    private static boolean hasScalarMatching(Mapping mapping, String key, Predicate<String> condition) {
        Field field = mapping.fields().get(key);
        return field != null && field.value() instanceof Scalar scalar && condition.test(scalar.text());
    }

    private Scalar rebasePath(Scalar path) {
        String text = path.text();
        if (path.position().origin().directory().equals(directory)
                || text.startsWith("/")
                || text.startsWith("~")
                || !Build.isDirectory(text)) {
            return path;
        }
        // Discard problems here, because an invalid path was already reported when the project was read.
        return ValuePath.root(path.position(), new ProblemCollector())
                .resolve(text)
                .map(full -> new Scalar(
                        path.position(), path.tag(), relativize(Path.of(full)), path.quoted(), path.template()))
                .orElse(path);
    }

    private String relativize(Path full) {
        Path projectDirectory = Path.of(directory);
        return full.isAbsolute() == projectDirectory.isAbsolute()
                ? "./" + projectDirectory.relativize(full)
                : full.toString();
    }
}
