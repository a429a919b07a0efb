package org.skep.shell.line;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.shell.line.Pipeline.Condition;

/**
 * A parsed command line. The syntax has only words, quotes, {@code | ; && ||}, {@code #}, here-documents and the
 * {@link Variables} of batch files.
 */
public record ShellLine(String text, List<Pipeline> pipelines, Map<HereDocument, HereDocument.Body> documents) {

    /** A longer line is assumed to be a mistake, such as a binary file on standard input. */
    public static final int MAX_LENGTH = 64 * 1024;

    /**
     * The error code of all syntax errors, except {@link #UNCLOSED} and {@link #CONTINUED}, which more input can
     * resolve.
     */
    public static final String INVALID = "LINE_INVALID";

    static final String UNCLOSED = "LINE_UNCLOSED";
    static final String CONTINUED = "LINE_CONTINUED";

    /** The operators that require no further command. */
    static final Set<String> SEPARATORS = Set.of(";", "\n");

    public ShellLine {
        pipelines = List.copyOf(pipelines);
        documents = Collections.unmodifiableMap(new LinkedHashMap<>(documents));
    }

    /** @throws SkepException if the text has a syntax error */
    public static ShellLine parse(String text) {
        return parse(text, Variables.NONE);
    }

    public static ShellLine parse(String text, Variables variables) {
        requireLength(text.length(), text.contains("<<") ? HereDocument.MAX_LENGTH : MAX_LENGTH);
        rejectBinary(text);
        requireLength(variables.lengthOfValues(text), HereDocument.MAX_LENGTH);
        ShellLine line = parse(text, /* lenient= */ false, variables);
        int documents = line.documents().values().stream()
                .mapToInt(body -> body.end() - body.start())
                .sum();
        requireLength(text.length() - documents, MAX_LENGTH);
        for (Pipeline pipeline : line.pipelines()) {
            if (!variables.equals(Variables.NONE)) {
                requireLength(pipeline.quoted().length(), MAX_LENGTH);
            }
            pipeline.stages()
                    .forEach(words -> UnsupportedSyntax.check(
                            words.stream().map(line::raw).toList()));
        }
        variables.requireNoCommandLine(line);
        return line;
    }

    private static void requireLength(long length, int limit) {
        if (length > limit) {
            throw syntaxError("the line has " + length + " characters", "at most " + limit + " are accepted");
        }
    }

    /** Like {@link #parse}, but tolerates syntax errors. */
    public static ShellLine parseLenient(String text) {
        return parse(text, /* lenient= */ true, Variables.NONE);
    }

    private static ShellLine parse(String text, boolean lenient, Variables variables) {
        ShellLexer.Result lexer = ShellLexer.read(text, variables);
        if (!lenient && lexer.error().isPresent()) {
            throw lexer.error().get();
        }
        List<Pipeline> pipelines = new ArrayList<>();
        Condition condition = Condition.ALWAYS;
        List<List<ShellWord>> stages = new ArrayList<>();
        List<ShellWord> words = new ArrayList<>();
        Optional<HereDocument.Body> input = Optional.empty();
        String operator = ";";
        for (Token token : lexer.tokens()) {
            if (token.word() != null) {
                words.add(token.word());
                continue;
            }
            if (token.document() != null) {
                require(
                        lenient || !words.isEmpty() && stages.isEmpty() && input.isEmpty(),
                        "a here-document must follow the first command of a pipeline, and only once");
                input = Optional.of(lexer.bodies().get(token.document()));
                continue;
            }
            if (!SEPARATORS.contains(token.operator()) || !SEPARATORS.contains(operator)) {
                require(!words.isEmpty() || lenient, "a command is missing before '" + token.operator() + "'");
            }
            if (!words.isEmpty()) {
                stages.add(List.copyOf(words));
                words.clear();
            }
            operator = token.operator();
            if (operator.equals("|")) {
                continue;
            }
            boolean endsCommand = !stages.isEmpty();
            if (endsCommand) {
                pipelines.add(new Pipeline(condition, stages, input));
                stages.clear();
            }
            input = Optional.empty();
            if (endsCommand || condition != Condition.NEXT_LINE) {
                condition = condition(operator);
            }
        }
        require(
                !words.isEmpty() || lenient || SEPARATORS.contains(operator),
                "a command is missing after '" + operator + "'");
        if (!words.isEmpty()) {
            stages.add(words);
        }
        if (!stages.isEmpty()) {
            pipelines.add(new Pipeline(condition, stages, input));
        }
        return new ShellLine(text, pipelines, lexer.bodies());
    }

    /** Returns a word as it was written, with its quotes and variables. */
    public String raw(ShellWord word) {
        return text.substring(word.start(), word.end());
    }

    /** Parses the last command of an incomplete line, for completion. */
    public static PartialCommand parsePartial(String text) {
        List<ShellWord> words = new ArrayList<>();
        boolean piped = false;
        for (Token token : ShellLexer.read(text, Variables.NONE).tokens()) {
            if (token.word() != null) {
                words.add(token.word());
            } else if (token.operator() != null) {
                words.clear();
                piped = token.operator().equals("|");
            }
        }
        boolean insideWord = !words.isEmpty() && words.getLast().end() == text.length();
        ShellWord current = insideWord ? words.removeLast() : new ShellWord("", text.length(), text.length());
        return new PartialCommand(words.stream().map(ShellWord::text).toList(), current, piped);
    }

    private static Condition condition(String operator) {
        return switch (operator) {
            case "&&" -> Condition.AFTER_SUCCESS;
            case "\n" -> Condition.NEXT_LINE;
            case "||" -> Condition.AFTER_FAILURE;
            default -> Condition.ALWAYS;
        };
    }

    public static boolean isSyntaxError(SkepException e) {
        return Set.of(INVALID, UNCLOSED, CONTINUED).contains(e.code());
    }

    /** Whether the text needs another line, because of a line continuation, an operator, a quote or a here-document. */
    public static boolean isIncomplete(String text) {
        return ShellLexer.read(text, Variables.NONE).incomplete();
    }

    /** Converts a script with CRLF line ends. Other commands keep the carriage returns in their quotes. */
    public static String withLineFeeds(String text) {
        return text.contains("\r") && ShellLexer.read(text, Variables.NONE).hasCrLf()
                ? text.replace("\r\n", "\n")
                : text;
    }

    private static void rejectBinary(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '\uFFFD' || Character.isISOControl(c) && c != '\t' && c != '\n' && c != '\r') {
                throw syntaxError(
                        String.format("the line is not text: byte 0x%02x at position %d", (int) c & 0xff, i + 1),
                        "commands must be UTF-8 text");
            }
        }
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw syntaxError(message, "");
        }
    }

    static SkepException syntaxError(String message, String hint) {
        return SkepException.user(INVALID, message, hint);
    }

    /** Joins arguments into a command line. A single argument is treated as a complete command line. */
    public static String of(List<String> words) {
        return words.size() == 1
                ? words.get(0)
                : words.stream().map(ShellLine::quote).collect(Collectors.joining(" "));
    }

    /** Quotes the text, if necessary, so that it is parsed as one word. */
    public static String quote(String word) {
        if (!word.isEmpty()
                && word.chars().noneMatch(ShellLexer::isSpecial)
                && PastedTextCheck.findError(word).isEmpty()) {
            return word;
        }
        return "'" + word.replace("'", "'\\''") + "'";
    }

    /**
     * The command that the user is typing.
     *
     * @param before the complete words of the command
     * @param current the word at the end of the text, which may be empty
     * @param piped whether the command reads from a pipe
     */
    public record PartialCommand(List<String> before, ShellWord current, boolean piped) {}

    /** A word, an operator or a here-document. The other two are null. */
    record Token(ShellWord word, String operator, HereDocument document) {}
}
