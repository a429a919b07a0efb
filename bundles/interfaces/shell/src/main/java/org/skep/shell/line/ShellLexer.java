package org.skep.shell.line;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.api.SkepException;
import org.skep.shell.line.ShellLine.Token;

/** Splits a command line into words and operators. */
final class ShellLexer {

    private static final String SPECIAL = "\n'\"\\;|&#<>";

    /** A backslash followed only by white space. The next line may start with a pasted {@code > } prompt. */
    private static final Pattern CONTINUATION = Pattern.compile("\\\\[ \t\r]*(\n(?:> )?|\\z)");

    private static final Pattern HERE_DOCUMENT =
            Pattern.compile("<<(?<tabs>-)?[ \t]*+(?:(?<quote>['\"])(?<quoted>[^'\"\n]++)\\k<quote>"
                    + "|(?<escape>\\\\)?(?<name>[\\w.-]++))(?![^\\s;|&<>])");

    private final String text;
    private final boolean lenient;
    private final Variables variables;
    private final List<Token> tokens = new ArrayList<>();
    private final Deque<HereDocument> openDocuments = new ArrayDeque<>();
    private final Map<HereDocument, HereDocument.Body> bodies = new LinkedHashMap<>();
    private int position;
    private boolean wordHasTemplate;

    /** @param lenient whether to tolerate syntax errors, for completion and for masking secrets */
    ShellLexer(String text, boolean lenient, Variables variables) {
        this.text = text;
        this.variables = variables;
        this.lenient = lenient;
    }

    List<Token> tokens() {
        while (position < text.length()) {
            char c = text.charAt(position);
            if (c == '\\' && skipContinuation()) {
                // A continuation between two words must not start an empty word.
                continue;
            }
            if (isBlank(c)) {
                position++;
            } else if (c == '#') {
                skipComment();
            } else if (c == '\n') {
                addOperator(";", 1);
                readBodies();
            } else if (c == ';') {
                addOperator(";", 1);
            } else if (text.startsWith("<<", position)) {
                readHereDocument();
            } else if (c == '|') {
                addOperator(text.startsWith("||", position) ? "||" : "|");
            } else if (text.startsWith("&&", position)) {
                addOperator("&&");
            } else if (c == '&' && !lenient) {
                throw ShellLine.syntaxError("'&' is not supported", "quote it to use it literally");
            } else if (c == '&' && (position + 1 == text.length() || isBlank(text.charAt(position + 1)))) {
                // Lenient mode only: treat a trailing '&' as the end of the command, as other shells do.
                addOperator(";", 1);
            } else if (lenient && (c == '<' || c == '>')) {
                position++;
            } else if (c == '<' || c == '>') {
                throw ShellLine.syntaxError(
                        "'" + c + "' is not supported: the shell has no redirection", "quote it to use it literally");
            } else {
                tokens.add(new Token(readWord(), null, null));
            }
        }
        readBodies();
        return tokens;
    }

    /** Returns the here-documents in their order. Call {@link #tokens} first. */
    Map<HereDocument, HereDocument.Body> bodies() {
        return bodies;
    }

    private void readHereDocument() {
        Matcher operator = HERE_DOCUMENT.matcher(text).region(position, text.length());
        if (operator.lookingAt()) {
            boolean quoted = operator.group("quote") != null;
            HereDocument document = new HereDocument(
                    operator.group(quoted ? "quoted" : "name"),
                    quoted || operator.group("escape") != null,
                    operator.group("tabs") != null,
                    position);
            openDocuments.add(document);
            tokens.add(new Token(null, null, document));
            position = operator.end();
        } else if (lenient) {
            position += 2;
        } else {
            throw ShellLine.syntaxError("'<<' requires a word that ends the here-document", "for example, <<EOF");
        }
    }

    private void readBodies() {
        while (!openDocuments.isEmpty()) {
            HereDocument document = openDocuments.remove();
            bodies.put(document, readBody(document));
        }
    }

    private HereDocument.Body readBody(HereDocument document) {
        int start = position;
        StringBuilder body = new StringBuilder();
        while (position < text.length()) {
            int lineStart = position;
            int lineEnd = text.indexOf('\n', position);
            String line = text.substring(position, lineEnd < 0 ? text.length() : lineEnd);
            position = lineEnd < 0 ? text.length() : lineEnd + 1;
            if (document.endsAt(line)) {
                String lines = body.toString();
                return new HereDocument.Body(
                        document.literal() ? lines : variables.replace(lines), start, lineStart, true);
            }
            body.append(document.unindent(line)).append('\n');
        }
        if (!lenient) {
            throw SkepException.user(
                    ShellLine.UNCLOSED, "the here-document has no end", "add a line with only " + document.delimiter());
        }
        return new HereDocument.Body(body.toString(), start, position, false);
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
        addOperator(operator, operator.length());
    }

    private void addOperator(String operator, int length) {
        tokens.add(new Token(null, operator, null));
        position += length;
    }

    private void skipComment() {
        int end = text.indexOf('\n', position);
        position = end < 0 ? text.length() : end;
    }

    private ShellWord readWord() {
        int start = position;
        wordHasTemplate = false;
        StringBuilder word = new StringBuilder();
        while (position < text.length()) {
            char c = text.charAt(position);
            if (c == '\'') {
                position++;
                readUntil('\'', word);
            } else if (c == '"') {
                position++;
                readDoubleQuoted(word);
            } else if (c == '\\') {
                readEscape(word);
            } else if (text.startsWith("{{", position)) {
                readTemplateAction(word);
            } else if (isBlank(c) || "\n;|".indexOf(c) >= 0 || c == '&' && !isAmpersandPartOfWord()) {
                break;
            } else if (position == start + 1 && text.startsWith("-<<", start)) {
                break;
            } else {
                position = variables.append(text, position, word);
            }
        }
        if (!lenient) {
            PastedTextCheck.check(text.substring(start, position));
        }
        return new ShellWord(
                word.toString(),
                start,
                position,
                text.substring(start, position).contentEquals(word));
    }

    /**
     * In lenient mode, a single {@code &} is part of the word, so that a password that contains {@code &} is masked
     * completely.
     */
    private boolean isAmpersandPartOfWord() {
        return lenient && !text.startsWith("&&", position);
    }

    private void readUntil(char quote, StringBuilder word) {
        int end = text.indexOf(quote, position);
        if (end < 0) {
            reportUnclosed(quote);
            end = text.length();
            word.append(text, position, end);
            position = end;
            return;
        }
        word.append(text, position, end);
        position = end + 1;
    }

    private void readDoubleQuoted(StringBuilder word) {
        while (position < text.length()) {
            char c = text.charAt(position++);
            if (c == '"') {
                return;
            }
            if (c == '\\' && position < text.length() && "\"\\".indexOf(text.charAt(position)) >= 0) {
                word.append(text.charAt(position++));
            } else {
                position = variables.append(text, position - 1, word);
            }
        }
        reportUnclosed('"');
    }

    private void readEscape(StringBuilder word) {
        if (skipContinuation()) {
            return;
        }
        position++;
        // Keep the backslash of "\t" and "\n" in a --format template. Over SSH, the quotes around the template have
        // already been stripped by the user's shell.
        if (wordHasTemplate && (text.startsWith("t", position) || text.startsWith("n", position))) {
            word.append('\\');
        }
        word.append(text.charAt(position++));
    }

    /** Skips a backslash at the end of a line, which continues the command on the next line. */
    private boolean skipContinuation() {
        Matcher matcher = CONTINUATION.matcher(text).region(position, text.length());
        if (!matcher.lookingAt()) {
            return false;
        }
        if (matcher.group(1).isEmpty() && !lenient) {
            throw SkepException.user(ShellLine.CONTINUED, "the line ends with a lone '\\'", "");
        }
        position = matcher.end();
        return true;
    }

    /**
     * Reads a template action such as <code>{{json .Name}}</code> as one unit, including spaces and operators, because
     * a command that is sent over SSH has lost its quotes.
     */
    private void readTemplateAction(StringBuilder word) {
        wordHasTemplate = true;
        int end = text.indexOf("}}", position);
        int stop = end < 0 ? position + 2 : end + 2;
        word.append(variables.replace(text.substring(position, stop)));
        position = stop;
    }

    private void reportUnclosed(char quote) {
        if (!lenient) {
            throw SkepException.user(ShellLine.UNCLOSED, "a closing " + quote + " is missing", "");
        }
    }
}
