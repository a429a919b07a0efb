package org.skep.shell.line;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.api.SkepException;
import org.skep.api.file.TextException;
import org.skep.api.file.TextLines;

/**
 * Reads the file of {@code --var-file}. Quotes, comments and {@code export} follow the rules of Compose, but a dollar
 * sign stays text, because a value is often a password.
 */
public final class VariableFile {

    private static final Pattern ENTRY = Pattern.compile("""
            (?:export \\h++)? (?<name> [A-Za-z_]\\w*+) \\h*+
            (?: [=:] (?: \\h*+ "(?<double> (?:[^"\\\\] | \\\\.)*+ )" \\h*+ (?:\\#[^\\n]*+)?
                       | \\h*+ '(?<single> (?:[^'\\\\] | \\\\.)*+ )' \\h*+ (?:\\#[^\\n]*+)?
                       | (?<plain> [^\\n]*+) ) )?
            (?=\\n|\\z)
            """, Pattern.COMMENTS | Pattern.DOTALL);

    private static final Pattern SPACE_AND_COMMENTS = Pattern.compile("(?:\\s|#[^\n]*+)*+");
    private static final Pattern ESCAPE = Pattern.compile("\\\\([nrt\"\\\\$])");
    private static final Map<String, String> ESCAPED = Map.of("n", "\n", "r", "\r", "t", "\t");

    private VariableFile() {}

    /** Returns {@code NAME=VALUE} entries. A name without a value takes the value from the client, if it is set. */
    public static List<String> parse(String file, byte[] content, Function<String, Optional<String>> environment) {
        String text;
        try {
            text = String.join("\n", TextLines.of(content));
        } catch (TextException e) {
            throw invalid(file, "line " + e.line() + ": " + e.getMessage());
        }
        List<String> variables = new ArrayList<>();
        Matcher entry = ENTRY.matcher(text);
        for (int start = skipSpace(text, 0); start < text.length(); start = skipSpace(text, entry.end())) {
            if (!entry.region(start, text.length()).lookingAt()) {
                throw invalid(
                        file, "line " + text.substring(0, start + 1).lines().count() + " has no valid name");
            }
            String value = value(entry, environment);
            if (value != null) {
                variables.add(entry.group("name") + "=" + value);
            }
        }
        return variables;
    }

    private static int skipSpace(String text, int start) {
        Matcher space = SPACE_AND_COMMENTS.matcher(text).region(start, text.length());
        return space.lookingAt() ? space.end() : start;
    }

    private static String value(Matcher entry, Function<String, Optional<String>> environment) {
        if (entry.group("plain") != null) {
            return entry.group("plain").stripLeading().split(" #", 2)[0].stripTrailing();
        }
        if (entry.group("single") != null) {
            return entry.group("single").replace("\\'", "'");
        }
        if (entry.group("double") != null) {
            return ESCAPE.matcher(entry.group("double"))
                    .replaceAll(
                            found -> Matcher.quoteReplacement(ESCAPED.getOrDefault(found.group(1), found.group(1))));
        }
        return environment.apply(entry.group("name")).orElse(null);
    }

    private static SkepException invalid(String file, String reason) {
        return SkepException.user(
                "BAD_ENV_FILE", "'" + file + "' is not an environment file: " + reason, "use NAME=VALUE lines");
    }
}
