package org.skep.compose.form;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import org.skep.compose.tree.Node;
import org.skep.compose.tree.Origin;
import org.skep.compose.tree.Position;
import org.skep.compose.tree.Problems;

/**
 * A value that is being read: its keys from the top, and where it stands.
 *
 * @param parent null at the top
 * @param name its key
 */
public record Where(Where parent, String name, Position at, Problems problems) {

    public static Where top(Position at, Problems problems) {
        return new Where(null, "", at, problems);
    }

    public Where at(String key, Position position) {
        return new Where(this, key, position, problems);
    }

    /** An element of this value. */
    public Where of(Node element) {
        return new Where(parent, name, element.at(), problems);
    }

    /** The same value, with its problems collected separately. */
    public Where reportingTo(Problems other) {
        return new Where(parent, name, at, other);
    }

    /** Such as {@code services.web.deploy}. */
    public String path() {
        String above = parent == null ? "" : parent.path();
        return above.isEmpty() ? name : above + "." + name;
    }

    public void error(String message) {
        problems.error(at, prefix(), message);
    }

    public void warn(String message) {
        problems.warn(at, prefix(), message);
    }

    private String prefix() {
        String path = path();
        return path.isEmpty() ? "" : path + ": ";
    }

    public Origin origin() {
        return at.origin();
    }

    /** The full path of a file that is named here; {@code ~} is the user's home. Empty if it is none, which is an error. */
    public Optional<String> resolve(String path) {
        String home = origin().environment().getOrDefault("HOME", "~");
        String full = path.equals("~") || path.startsWith("~/") ? home + path.substring(1) : path;
        try {
            return Optional.of(
                    Path.of(origin().directory()).resolve(full).normalize().toString());
        } catch (InvalidPathException e) {
            error(Problems.shown(path) + " is not a path");
            return Optional.empty();
        }
    }
}
