package org.skep.shell.line;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.api.SkepException;

/**
 * Detects mistakes in pasted commands: typographic quotes and dashes from web pages and word processors, and command
 * substitution, which this shell does not support.
 */
public final class PastedTextCheck {

    private static final String TYPOGRAPHIC_QUOTES = "\u2018\u2019\u201a\u201c\u201d\u201e";
    private static final String TYPOGRAPHIC_FLAG = "[\u2010-\u2015\u2212]+-?([a-zA-Z][\\w-]*)";
    private static final Pattern FLAG_WORD = Pattern.compile(TYPOGRAPHIC_FLAG + "(=.*)?", Pattern.DOTALL);
    private static final Pattern FLAG_IN_ERROR_MESSAGE = Pattern.compile("(?<=[\"' ])" + TYPOGRAPHIC_FLAG);
    private static final String TYPOGRAPHIC_DASH_MESSAGE = "it starts with a typographic dash";

    private PastedTextCheck() {}

    /**
     * Returns an error for a word that would be parsed differently from how it looks.
     *
     * @param raw the word, including its quotes
     */
    static Optional<SkepException> findError(String raw) {
        if (TYPOGRAPHIC_QUOTES.indexOf(raw.charAt(0)) >= 0) {
            return Optional.of(ShellLine.syntaxError(
                    "'" + raw.charAt(0) + "' is a typographic quote",
                    "use a straight quote instead; to keep the character, put the word in straight quotes"));
        }
        Matcher flag = FLAG_WORD.matcher(raw);
        if (flag.matches()) {
            return Optional.of(ShellLine.syntaxError(
                    "'" + raw + "' is not a flag: " + TYPOGRAPHIC_DASH_MESSAGE,
                    "type " + toAsciiFlag(flag) + ", or quote it to use it literally"));
        }
        if (raw.startsWith("$(") && !raw.endsWith(")") || raw.startsWith("`") && raw.indexOf('`', 1) < 0) {
            return Optional.of(ShellLine.syntaxError(
                    "'" + raw + "': command substitution is not supported",
                    "use your system shell: skep service rm $(skep service ls -q)"));
        }
        return Optional.empty();
    }

    /**
     * Adds a hint to an error message that quotes a flag with a typographic dash. If such a flag arrives quoted, for
     * example from another shell, it passes {@link #findError} and is parsed as an object name.
     */
    public static String addDashHint(String error) {
        Matcher flag = FLAG_IN_ERROR_MESSAGE.matcher(error);
        return error.contains(TYPOGRAPHIC_DASH_MESSAGE) || !flag.find()
                ? error
                : error + " (" + TYPOGRAPHIC_DASH_MESSAGE + ": type " + toAsciiFlag(flag) + ")";
    }

    private static String toAsciiFlag(Matcher flag) {
        String name = flag.group(1);
        return (name.length() == 1 ? "-" : "--") + name;
    }
}
