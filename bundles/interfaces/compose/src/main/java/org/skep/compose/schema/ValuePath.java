package org.skep.compose.schema;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import org.skep.compose.tree.ProblemCollector;
import org.skep.compose.tree.SourceOrigin;
import org.skep.compose.tree.SourcePosition;
import org.skep.compose.tree.YamlNode;

/**
 * The key path and file position of the value that is being parsed. Problems are reported through it.
 *
 * @param parent the enclosing value, or null at the top level
 * @param name the value's key
 */
public record ValuePath(ValuePath parent, String name, SourcePosition position, ProblemCollector problems) {

    public static ValuePath root(SourcePosition position, ProblemCollector problems) {
        return new ValuePath(null, "", position, problems);
    }

    public ValuePath child(String key, SourcePosition position) {
        return new ValuePath(this, key, position, problems);
    }

    /** Returns the same key path at the position of a list element. */
    public ValuePath element(YamlNode element) {
        return new ValuePath(parent, name, element.position(), problems);
    }

    /** Returns a copy that reports problems to another collector. */
    public ValuePath reportingTo(ProblemCollector other) {
        return new ValuePath(parent, name, position, other);
    }

    /** Returns the dotted path, such as {@code services.web.deploy}. */
    public String path() {
        String parentPath = parent == null ? "" : parent.path();
        return parentPath.isEmpty() ? name : parentPath + "." + name;
    }

    public void error(String message) {
        problems.error(position, prefix(), message);
    }

    public void warn(String message) {
        problems.warn(position, prefix(), message);
    }

    private String prefix() {
        String path = path();
        return path.isEmpty() ? "" : path + ": ";
    }

    public SourceOrigin origin() {
        return position.origin();
    }

    /**
     * Resolves a file path that is written at this position, against the directory of the position's origin. A leading
     * {@code ~} is the user's home directory. If the path is invalid, reports an error and returns empty.
     */
    public Optional<String> resolve(String path) {
        String home = origin().environment().get("HOME").orElse("~");
        String expanded = path.equals("~") || path.startsWith("~/") ? home + path.substring(1) : path;
        try {
            return Optional.of(
                    Path.of(origin().directory()).resolve(expanded).normalize().toString());
        } catch (InvalidPathException e) {
            error(ProblemCollector.quote(path) + " is not a valid path");
            return Optional.empty();
        }
    }
}
