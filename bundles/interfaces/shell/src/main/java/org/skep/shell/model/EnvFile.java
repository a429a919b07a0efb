package org.skep.shell.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.skep.api.SkepException;
import org.skep.api.file.TextException;
import org.skep.api.file.TextLines;
import org.skep.protocol.value.ValueException;

/**
 * Parses a file with one environment variable per line. {@code #} starts a comment line, and a bare name takes its
 * value from the client.
 */
public final class EnvFile {

    /** The maximum file size in bytes, which is far more than a realistic environment needs. */
    public static final int MAX_SIZE = 1 << 20;

    private EnvFile() {}

    public static List<String> parse(String file, byte[] content, Function<String, Optional<String>> environment) {
        List<String> lines;
        try {
            lines = TextLines.of(content);
        } catch (TextException e) {
            throw invalid(file, "line " + e.line() + ": " + e.getMessage());
        }
        List<String> variables = new ArrayList<>();
        int lineNumber = 0;
        for (String raw : lines) {
            lineNumber++;
            String line = raw.stripLeading();
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            int equals = line.indexOf('=');
            String name = equals < 0 ? line : line.substring(0, equals);
            if (name.isEmpty()) {
                throw invalid(file, "line " + lineNumber + " has no variable name");
            }
            if (name.chars().anyMatch(c -> Character.isWhitespace(c) || Character.isISOControl(c))) {
                throw invalid(file, "line " + lineNumber + ": the name has white space");
            }
            if (equals >= 0) {
                variables.add(line);
            } else {
                environment.apply(name).ifPresent(value -> variables.add(name + "=" + value));
            }
        }
        return variables;
    }

    private static SkepException invalid(String file, String reason) {
        return SkepException.user(
                "BAD_ENV_FILE",
                "'" + ValueException.shown(file) + "' is not an environment file: " + reason,
                "use KEY=VALUE lines");
    }
}
