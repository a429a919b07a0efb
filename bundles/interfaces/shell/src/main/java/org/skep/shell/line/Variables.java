package org.skep.shell.line;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The values of {@code --var} and {@code --var-file}.
 *
 * @param enabled false if the command has neither flag, so that nothing is replaced
 */
public record Variables(Map<String, String> values, boolean enabled) {

    public static final Variables NONE = new Variables(Map.of(), false);

    private static final String NAME = "[A-Za-z_][A-Za-z0-9_]*";
    private static final Pattern REFERENCE = Pattern.compile("\\$(?:\\{(" + NAME + ")}|(" + NAME + ")|\\{)");
    private static final String LITERAL_HINT = "to keep the text, write \\$, or use single quotes or <<'EOF'";

    public Variables {
        values = Map.copyOf(values);
    }

    /** Parses {@code NAME[=VALUE]} arguments. The last value of a name applies. */
    public static Variables parse(List<String> assignments, Function<String, Optional<String>> environment) {
        Map<String, String> values = new HashMap<>();
        for (String assignment : assignments) {
            String[] parts = assignment.split("=", 2);
            if (!parts[0].matches(NAME)) {
                // The argument may be a secret.
                throw ShellLine.syntaxError(
                        "--var requires NAME or NAME=VALUE",
                        "a name has letters, digits and '_', and starts with no digit");
            }
            String value =
                    parts.length == 2 ? parts[1] : environment.apply(parts[0]).orElse(null);
            if (value == null) {
                throw ShellLine.syntaxError(
                        "--var: " + parts[0] + " is not set in the client's environment",
                        "export the variable; with ssh, add -o SendEnv=" + parts[0]);
            }
            values.put(parts[0], value);
        }
        return new Variables(values, true);
    }

    /** Rejects a variable in the quoted command line of {@code watch}, where the value would be parsed again. */
    void requireNoCommandLine(ShellLine line) {
        for (Pipeline pipeline : line.pipelines()) {
            for (List<ShellWord> stage : pipeline.stages()) {
                List<ShellWord> words = Pipeline.command(stage);
                if (enabled
                        && isWatchOfOneWord(words)
                        && line.raw(words.getLast()).contains("${")) {
                    throw ShellLine.syntaxError(
                            "a quoted command line of watch cannot contain variables",
                            "pass the command as separate words");
                }
            }
        }
    }

    private static boolean isWatchOfOneWord(List<ShellWord> words) {
        return words.size() > 1
                && words.get(0).text().equals("watch")
                && words.subList(1, words.size() - 1).stream()
                        .noneMatch(word -> word.text().matches("\\p{L}.*"));
    }

    /** Returns an upper limit for the text that the variables add. */
    long lengthOfValues(String text) {
        return REFERENCE
                .matcher(text)
                .results()
                .filter(reference -> reference.group(1) != null)
                .mapToLong(
                        reference -> values.getOrDefault(reference.group(1), "").length())
                .sum();
    }

    /** Appends the character or the variable at the position, and returns the position that follows. */
    int append(CharSequence text, int position, StringBuilder result) {
        if (enabled
                && text.charAt(position) == '\\'
                && position + 1 < text.length()
                && text.charAt(position + 1) == '$') {
            result.append('$');
            return position + 2;
        }
        if (enabled && text.charAt(position) == '$') {
            Matcher reference = REFERENCE.matcher(text).region(position, text.length());
            if (reference.lookingAt() && (reference.group(2) == null || values.containsKey(reference.group(2)))) {
                result.append(value(reference));
                return reference.end();
            }
        }
        result.append(text.charAt(position));
        return position + 1;
    }

    private String value(Matcher reference) {
        String name = reference.group(1);
        if (name == null) {
            throw ShellLine.syntaxError(
                    reference.group(2) == null
                            ? "only the form ${NAME} is supported"
                            : "write " + reference.group() + " as ${" + reference.group(2) + "}",
                    LITERAL_HINT);
        }
        if (!values.containsKey(name)) {
            throw ShellLine.syntaxError("unknown variable: " + name, "add --var " + name + "=VALUE; " + LITERAL_HINT);
        }
        return values.get(name);
    }
}
