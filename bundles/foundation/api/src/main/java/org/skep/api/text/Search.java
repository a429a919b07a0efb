package org.skep.api.text;

import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.skep.api.SkepException;

/** A search pattern: a user-supplied regular expression that may match anywhere in a text. */
public record Search(Pattern pattern) {

    /**
     * Compiles an expression.
     *
     * @throws SkepException {@code PATTERN_INVALID} if the syntax is invalid
     */
    public static Search of(String expression) {
        try {
            return new Search(Pattern.compile(expression));
        } catch (PatternSyntaxException e) {
            throw SkepException.user(
                    "PATTERN_INVALID", "'" + expression + "' is not a regular expression: " + e.getDescription(), "");
        }
    }

    /**
     * Whether the text contains a match.
     *
     * @throws SkepException {@code PATTERN_TOO_COSTLY} if matching needs too much backtracking
     */
    public boolean finds(String text) {
        try {
            CharSequence boundedText = new Patience(text);
            return pattern.matcher(boundedText).find();
        } catch (Patience.Exhausted | StackOverflowError e) {
            throw SkepException.user(
                    "PATTERN_TOO_COSTLY",
                    "the expression '" + pattern.pattern() + "' takes too long",
                    "use a simpler expression");
        }
    }
}
