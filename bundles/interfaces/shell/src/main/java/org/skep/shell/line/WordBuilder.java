package org.skep.shell.line;

import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Builds a word or a here-document, and notes the references that other shells would replace. */
final class WordBuilder {

    private static final Pattern REFERENCE = Pattern.compile("(\\$\\{\\w{1,64}})|\\$[{(A-Za-z_]|`");

    private final Variables variables;
    private final StringBuilder text = new StringBuilder();
    private OptionalInt valueStart = OptionalInt.empty();
    private Optional<String> unreplaced = Optional.empty();

    WordBuilder(Variables variables) {
        this.variables = variables;
    }

    void append(char quoted) {
        text.append(quoted);
    }

    /** Appends the character or the variable at the position, and returns the position that follows. */
    int expand(CharSequence source, int position) {
        char first = source.charAt(position);
        int length = text.length();
        int next = variables.append(source, position, text);
        if (first == '$' && next > position + 1 && text.length() > length && valueStart.isEmpty()) {
            valueStart = OptionalInt.of(length);
        }
        if (next == position + 1 && unreplaced.isEmpty() && (first == '$' || first == '`')) {
            Matcher reference = REFERENCE.matcher(source).region(position, source.length());
            if (reference.lookingAt()) {
                // Without braces, the characters that follow may be a part of a password.
                unreplaced =
                        Optional.of(Objects.requireNonNullElse(reference.group(1), "the text after '" + first + "'"));
            }
        }
        return next;
    }

    WordBuilder expandAll(String source) {
        int position = 0;
        while (position < source.length()) {
            position = expand(source, position);
        }
        return this;
    }

    ShellWord build(String raw, int start) {
        return new ShellWord(
                text.toString(), start, start + raw.length(), raw.contentEquals(text), unreplaced, valueStart);
    }

    HereDocument.Body buildBody(int start, int end) {
        return new HereDocument.Body(text.toString(), start, end, unreplaced);
    }
}
