package org.skep.shell.line;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.api.SkepException;
import org.skep.shell.line.ShellLine.Token;

/**
 * Splits commands into words and operators, and alone decides where a command ends. The lexer continues after a syntax
 * error, so that an error never moves the end of a quote or a here-document.
 */
final class ShellLexer {

    private static final String SPECIAL = "\n'\"\\;|&#<>$`";

    /** A backslash followed only by white space. */
    private static final Pattern CONTINUATION = Pattern.compile("\\\\[ \t\r]*+(?=\n|\\z)");

    private static final Pattern TEMPLATE_ACTION = Pattern.compile("\\{\\{(?:[^\n]{0,1024}?}})?");

    private final StringBuilder text;
    private final Supplier<Optional<String>> nextLine;
    private final Variables variables;
    private final List<Token> tokens = new ArrayList<>();
    private final Deque<HereDocument> openDocuments = new ArrayDeque<>();
    private final Map<HereDocument, HereDocument.Body> bodies = new LinkedHashMap<>();
    private Optional<SkepException> error = Optional.empty();
    private boolean incomplete;
    private boolean hasCrLf;
    private int position;
    private boolean wordHasTemplate;

    /**
     * @param text includes the further lines that the lexer has requested
     * @param incomplete whether the last command requires another line
     * @param hasCrLf whether a line ends with CRLF outside quotes and here-documents
     */
    record Result(
            String text,
            List<Token> tokens,
            Map<HereDocument, HereDocument.Body> bodies,
            Optional<SkepException> error,
            boolean incomplete,
            boolean hasCrLf) {}

    private ShellLexer(String text, Supplier<Optional<String>> nextLine, Variables variables) {
        this.text = new StringBuilder(text);
        this.nextLine = nextLine;
        this.variables = variables;
    }

    static Result read(String text, Variables variables) {
        return new ShellLexer(text, Optional::empty, variables).read();
    }

    /** Requests further lines until the command is complete. */
    static Result readCommand(String firstLine, Supplier<Optional<String>> nextLine) {
        return new ShellLexer(firstLine, nextLine, Variables.NONE).read();
    }

    private Result read() {
        while (position < text.length() || (requiresCommand() || !openDocuments.isEmpty()) && hasMore()) {
            readToken();
        }
        readBodies();
        return new Result(text.toString(), tokens, bodies, error, incomplete, hasCrLf);
    }

    /** Call this only where the command cannot end. Appends the next line if necessary. */
    private boolean hasMore() {
        if (position == text.length() && !incomplete) {
            nextLine.get().ifPresentOrElse(line -> text.append('\n').append(line), () -> incomplete = true);
        }
        return position < text.length();
    }

    private boolean requiresCommand() {
        String operator = tokens.isEmpty() ? null : tokens.getLast().operator();
        return operator != null && !ShellLine.SEPARATORS.contains(operator);
    }

    private void readToken() {
        char c = text.charAt(position);
        if (c == '\\' && skipContinuation()) {
            // A continuation between two words must not start an empty word.
            return;
        }
        if (isBlank(c)) {
            position++;
        } else if (c == '#') {
            position = endOfLine();
        } else if (c == '\n') {
            hasCrLf |= position > 0 && text.charAt(position - 1) == '\r';
            if (!requiresCommand()) {
                tokens.add(new Token(null, "\n", null));
            }
            readBodies();
            position = Math.min(position + 1, text.length());
        } else if (isAt("<<")) {
            readHereDocument();
        } else if (isAt("&&") || isAt("||")) {
            addOperator(text.substring(position, position + 2));
        } else if (c == ';' || c == '|') {
            addOperator(String.valueOf(c));
        } else if (c == '&' && (position + 1 == text.length() || isBlank(text.charAt(position + 1)))) {
            reportAmpersand();
            addOperator(";");
        } else if (c == '<' || c == '>') {
            report("'" + c + "' is not supported: the shell has no redirection", "quote it to use it literally");
            position++;
        } else {
            tokens.add(new Token(readWord(variables), null, null));
        }
    }

    private void readHereDocument() {
        int start = position;
        position += 2;
        boolean isHereString = skip("<");
        boolean stripsTabs = skip("-");
        while (position < text.length() && isBlank(text.charAt(position))) {
            position++;
        }
        if (isHereString || isEndOfWord()) {
            report("'<<' requires a word that ends the here-document", "for example, <<EOF");
            return;
        }
        ShellWord delimiter = readWord(Variables.NONE);
        HereDocument document = new HereDocument(delimiter.text(), !delimiter.literal(), stripsTabs, start);
        openDocuments.add(document);
        tokens.add(new Token(null, null, document));
    }

    private void readBodies() {
        while (!openDocuments.isEmpty()) {
            HereDocument document = openDocuments.remove();
            bodies.put(document, readBody(document));
        }
    }

    /** Starts and ends at the end of a line. */
    private HereDocument.Body readBody(HereDocument document) {
        int start = Math.min(position + 1, text.length());
        StringBuilder body = new StringBuilder();
        while (hasMore()) {
            int lineStart = ++position;
            position = endOfLine();
            String line = text.substring(lineStart, position);
            if (document.endsAt(line)) {
                String lines = body.toString();
                return document.literal()
                        ? new HereDocument.Body(lines, start, lineStart, Optional.empty(), List.of())
                        : new WordBuilder(variables).expandAll(lines).buildBody(start, lineStart);
            }
            body.append(document.unindent(line)).append('\n');
        }
        report(ShellLine.UNCLOSED, "the here-document has no end", "add a line with only " + document.delimiter());
        return new HereDocument.Body(body.toString(), start, position, Optional.empty(), List.of());
    }

    /**
     * Whether the character separates words. Includes Unicode spaces and zero-width characters, which come from web
     * pages and Asian keyboards.
     */
    private static boolean isBlank(int c) {
        return c == '\t' || c == '\r' || Character.isSpaceChar(c) || c == '\u200b' || c == '\ufeff';
    }

    static boolean isSpecial(int c) {
        return isBlank(c) || SPECIAL.indexOf(c) >= 0;
    }

    private void addOperator(String operator) {
        tokens.add(new Token(null, operator, null));
        position += operator.length();
    }

    private ShellWord readWord(Variables values) {
        int start = position;
        wordHasTemplate = false;
        WordBuilder word = new WordBuilder(values);
        while (!isEndOfWord()) {
            if (skip("'")) {
                readSingleQuoted(word);
            } else if (skip("\"")) {
                readDoubleQuoted(word);
            } else if (isAt("\\")) {
                readEscape(word);
            } else if (isAt("{{")) {
                readTemplateAction(word);
            } else {

                if (isAt("&")) {
                    reportAmpersand();
                }
                position = word.expand(text, position);
            }
        }
        String raw = text.substring(start, position);
        error = error.or(() -> PastedTextCheck.findError(raw));
        return word.build(raw, start);
    }

    private boolean isEndOfWord() {
        return position == text.length()
                || isBlank(text.charAt(position))
                || "\n;|".indexOf(text.charAt(position)) >= 0
                || isAt("&&")
                || isAt("<<");
    }

    private void readSingleQuoted(WordBuilder word) {
        while (isInQuote("'")) {
            word.append(text.charAt(position++));
        }
    }

    private void readDoubleQuoted(WordBuilder word) {
        while (isInQuote("\"")) {
            if (isAt("\\\"") || isAt("\\\\")) {
                word.append(text.charAt(position + 1));
                position += 2;
            } else if (isAt("\\\n") || isAt("\\") && position + 1 == text.length()) {
                position++;
                skipLineBreak();
            } else {
                position = word.expand(text, position);
            }
        }
    }

    /** Skips the closing quote. */
    private boolean isInQuote(String quote) {
        if (!hasMore()) {
            report(ShellLine.UNCLOSED, "a closing " + quote + " is missing", "");
            return false;
        }
        return !skip(quote);
    }

    private void readEscape(WordBuilder word) {
        if (skipContinuation()) {
            return;
        }
        position++;
        // Keep the backslash of "\t" and "\n" in a --format template. Over SSH, the quotes around the template have
        // already been stripped by the user's shell.
        if (wordHasTemplate && (isAt("t") || isAt("n"))) {
            word.append('\\');
        }
        word.append(text.charAt(position++));
    }

    /** Skips a backslash at the end of a line. The next line may start with a pasted {@code > } prompt. */
    private boolean skipContinuation() {
        Matcher matcher = CONTINUATION.matcher(text).region(position, text.length());
        if (!matcher.lookingAt()) {
            return false;
        }
        position = matcher.end();
        if (!skipLineBreak()) {
            report(ShellLine.CONTINUED, "the line ends with a lone '\\'", "");
        }
        skip("> ");
        return true;
    }

    private boolean skipLineBreak() {
        return hasMore() && skip("\n");
    }

    /**
     * Reads a template action such as <code>{{json .Name}}</code> as one unit, including spaces and operators, because
     * a command that is sent over SSH has lost its quotes.
     */
    private void readTemplateAction(WordBuilder word) {
        wordHasTemplate = true;
        String action = TEMPLATE_ACTION
                .matcher(text)
                .region(position, text.length())
                .results()
                .findFirst()
                .orElseThrow()
                .group();
        word.expandAll(action);
        position += action.length();
    }

    private int endOfLine() {
        int end = text.indexOf("\n", position);
        return end < 0 ? text.length() : end;
    }

    private boolean isAt(String expected) {
        return position + expected.length() <= text.length()
                && text.charAt(position) == expected.charAt(0)
                && text.substring(position, position + expected.length()).equals(expected);
    }

    private boolean skip(String expected) {
        boolean found = isAt(expected);
        position += found ? expected.length() : 0;
        return found;
    }

    private void reportAmpersand() {
        report("'&' is not supported", "quote it to use it literally");
    }

    private void report(String message, String hint) {
        report(ShellLine.INVALID, message, hint);
    }

    private void report(String code, String message, String hint) {
        error = error.or(() -> Optional.of(SkepException.user(code, message, hint)));
    }
}
