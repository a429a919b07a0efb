package org.skep.compose.variable;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.skep.api.file.TextException;
import org.skep.api.file.TextLines;
import org.skep.compose.tree.ParserMemory;
import org.skep.compose.tree.ProblemCollector;
import org.skep.compose.tree.SourceOrigin;
import org.skep.compose.tree.SourcePosition;
import org.skep.compose.variable.Interpolation.BadTemplateException;

/**
 * Parses an env file. Each line is {@code NAME=VALUE} or {@code NAME: VALUE}, optionally after {@code export}. Quoted
 * values may span lines. Single-quoted values are literal. Other values are interpolated from the user's environment,
 * then from earlier lines. A name without a value takes the value from the user's environment, if the variable is set
 * there.
 */
public final class EnvFileParser {

    /** The spaces that Docker Compose skips before a value. */
    private static final String SPACES = " \t\u000b\f\u0085\u00a0";

    private static final Pattern OCTAL_BYTE = Pattern.compile("[0-3][0-7]{2}");
    /** Matches the start of another variable assignment, which Docker Compose accepts after a closing quote. */
    private static final Pattern NEXT_STATEMENT = Pattern.compile("[\\p{L}\\p{N}_.\\[\\] \\t-]+(?:[=:\\n]|\\z)");

    private final SourceOrigin origin;
    private final String text;
    private final boolean raw;
    private final ProblemCollector problems;
    private final Map<String, String> variables = new LinkedHashMap<>();
    /** Whether the file has credentials. Messages then omit its text, and each line must have one clear value. */
    private boolean credentials;

    private int index;
    /** The index up to which lines have been counted. */
    private int countedUpTo;

    private int line = 1;
    private int lineStart;
    /**
     * The total length of all substituted values. It is limited, because a line such as {@code A=$A$A} doubles the
     * length each time.
     */
    private long substitutedLength;

    private EnvFileParser(SourceOrigin origin, String text, boolean raw, ProblemCollector problems) {
        this.origin = origin;
        this.text = text;
        this.raw = raw;
        this.problems = problems;
    }

    /**
     * @param raw whether a value is everything after the equals sign, as in {@code docker run --env-file}
     * @param earlier the variables of earlier files
     * @return the earlier variables merged with those of this file
     */
    public static Map<String, String> read(
            SourceOrigin origin, byte[] content, boolean raw, Map<String, String> earlier, ProblemCollector problems) {
        return read(origin, content, raw, problems, parser -> parser.variables.putAll(earlier));
    }

    public static Map<String, String> readCredentials(SourceOrigin origin, byte[] content, ProblemCollector problems) {
        return read(origin, content, /* raw= */ false, problems, parser -> parser.credentials = true);
    }

    private static Map<String, String> read(
            SourceOrigin origin,
            byte[] content,
            boolean raw,
            ProblemCollector problems,
            Consumer<EnvFileParser> setUp) {
        try {
            EnvFileParser parser = new EnvFileParser(origin, String.join("\n", TextLines.of(content)), raw, problems);
            setUp.accept(parser);
            parser.read();
            return parser.variables;
        } catch (TextException e) {
            problems.error(new SourcePosition(origin, e.line(), 1), e.getMessage());
            return Map.of();
        }
    }

    private void read() {
        skipWhitespace();
        while (index < text.length()) {
            if (text.charAt(index) == '#') {
                readRestOfLine();
            } else {
                readVariable();
            }
            skipWhitespace();
        }
    }

    private void readVariable() {
        SourcePosition position = position();
        String separators = raw ? "=\n" : "=:\n";
        int end = index;
        while (end < text.length() && separators.indexOf(text.charAt(end)) < 0) {
            end++;
        }
        boolean nameOnly = end == text.length() || text.charAt(end) == '\n';
        String name = text.substring(index, end).strip().replaceFirst("^export\\s+", "");
        index = nameOnly ? end : end + 1;
        if (credentials && (nameOnly || !name.matches("[A-Za-z_][A-Za-z0-9_]*"))) {
            problems.error(position, name.startsWith("[") ? "remove the section header" : "use NAME=VALUE lines");
            readRestOfLine();
        } else if (name.isEmpty()
                || name.chars().anyMatch(c -> Character.isWhitespace(c) || Character.isISOControl(c))) {
            problems.error(
                    position, ProblemCollector.quote(name) + " is not a valid variable name: use NAME=VALUE lines");
            readRestOfLine();
        } else if (!nameOnly) {
            put(name, readValue(position));
        } else {
            origin.environment().get(name).ifPresent(value -> put(name, value));
        }
    }

    private String readValue(SourcePosition position) {
        if (raw) {
            return readRestOfLine();
        }
        skipSpaces();
        char quote = index < text.length() ? text.charAt(index) : '\n';
        if (quote != '"' && quote != '\'') {
            String value = readRestOfLine();
            int commentStart = value.indexOf(" #");
            int end = commentStart < 0 ? value.length() : commentStart;
            while (end > 0 && isWhitespace(value.charAt(end - 1))) {
                end--;
            }
            return expand(value.substring(0, end), position);
        }
        String value = readQuoted(quote, position);
        checkAfterQuote(position);
        return quote == '"' ? expand(value, position) : value;
    }

    /** Reports text that follows a closing quote. The message omits the text, which may be part of a password. */
    private void checkAfterQuote(SourcePosition position) {
        skipSpaces();
        if (index == text.length() || text.charAt(index) == '\n' || text.charAt(index) == '#') {
            return;
        }
        if (NEXT_STATEMENT.matcher(text).region(index, text.length()).lookingAt()) {
            problems.warn(position, "", "the text after the closing quote is not part of the value");
        } else {
            problems.error(
                    position, "there is text after the closing quote: put the whole value in one pair of quotes");
            readRestOfLine();
        }
    }

    /**
     * Reads a quoted value. A double-quoted value is interpolated later, so an escaped dollar sign becomes {@code $$}.
     */
    private String readQuoted(char quote, SourcePosition position) {
        StringBuilder value = new StringBuilder();
        index++;
        while (index < text.length() && text.charAt(index) != quote) {
            char c = text.charAt(index++);
            if (c == '\\' && index < text.length()) {
                value.append(readEscape(quote));
            } else {
                value.append(c);
            }
        }
        if (index == text.length()) {
            problems.error(position, "a quote is not closed");
        }
        index = Math.min(index + 1, text.length());
        return value.toString();
    }

    /** Reads the escape sequence after a backslash. */
    private String readEscape(char quote) {
        char c = text.charAt(index++);
        if (c == quote) {
            return String.valueOf(c);
        }
        if (quote == '\'') {
            return "\\" + c;
        }
        return switch (c) {
            case 'a' -> "\007";
            case 'b' -> "\b";
            case 'f' -> "\f";
            case 'n' -> "\n";
            case 'r' -> "\r";
            case 't' -> "\t";
            case 'v' -> "\013";
            case '$' -> "$$";
            case '\\' -> "\\";
            case '0' -> readOctal();
            default -> "\\" + c;
        };
    }

    /**
     * Reads the three octal digits of an escape such as {@code \0101}. If the digits are missing, keeps the backslash
     * and drops the zero, as Docker Compose does.
     */
    private String readOctal() {
        var digits = OCTAL_BYTE.matcher(text).region(index, text.length());
        if (!digits.lookingAt()) {
            return "\\";
        }
        index = digits.end();
        return Character.toString(Integer.parseInt(digits.group(), 8));
    }

    private String expand(String value, SourcePosition position) {
        String expanded = "";
        ProblemCollector details = credentials ? new ProblemCollector() : problems;
        try {
            expanded = Interpolation.expand(value, new WarningVariableSource(this::lookUp, position, details));
        } catch (BadTemplateException e) {
            details.error(position, ProblemCollector.quote(value) + ": " + e.getMessage());
        }
        if (credentials && !details.entries().isEmpty()) {
            problems.error(position, "put a value that contains $ in single quotes");
        }
        // Stop parsing the file once the limit is exceeded.
        if (substitutedLength > Interpolation.MAX_LENGTH) {
            problems.error(
                    position,
                    "the variables of this file expand to more than " + Interpolation.MAX_LENGTH + " characters");
            index = text.length();
        }
        return expanded;
    }

    private String lookUp(String name) {
        String value = origin.environment().get(name).orElse(variables.get(name));
        substitutedLength += value == null ? 0 : value.length();
        ParserMemory.reserve(value == null ? 0 : (long) ParserMemory.BYTES_PER_CHARACTER * value.length());
        return value;
    }

    private void skipSpaces() {
        while (index < text.length() && SPACES.indexOf(text.charAt(index)) >= 0) {
            index++;
        }
    }

    private void skipWhitespace() {
        while (index < text.length() && isWhitespace(text.charAt(index))) {
            index++;
        }
    }

    private static boolean isWhitespace(char c) {
        return c == '\n' || SPACES.indexOf(c) >= 0 || Character.isSpaceChar(c);
    }

    private String readRestOfLine() {
        int end = text.indexOf('\n', index);
        String line = text.substring(index, end < 0 ? text.length() : end);
        index += line.length();
        return line;
    }

    private SourcePosition position() {
        for (; countedUpTo < index; countedUpTo++) {
            if (text.charAt(countedUpTo) == '\n') {
                line++;
                lineStart = countedUpTo + 1;
            }
        }
        return new SourcePosition(origin, line, index - lineStart + 1);
    }

    private void put(String name, String value) {
        ParserMemory.reserve(ParserMemory.VALUE_BYTES + (long) value.length());
        variables.put(name, value);
    }
}
