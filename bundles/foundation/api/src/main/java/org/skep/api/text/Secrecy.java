package org.skep.api.text;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A secret masker for text that is logged, stored or displayed. It hides join tokens, unlock keys, credentials in
 * HTTP URLs, and the values of variables with names such as {@code PASSWORD} or {@code API_KEY}.
 */
public final class Secrecy {

    /** The replacement for a secret. */
    public static final String STARS = "***";

    private static final Pattern TOKEN = Pattern.compile("\\b(SWMTKN-|SWMKEY-)[A-Za-z0-9+/=_-]+");

    private static final Pattern URL_CREDENTIALS = Pattern.compile("\\b(https?://)[^/\\s@]++@");

    /**
     * Matches {@code NAME=}. The match must start at the beginning of a name, which keeps the search time linear even
     * for very long words.
     */
    private static final Pattern ASSIGNMENT_START = Pattern.compile("(?<![\\w.-])([\\w.-]++)=");

    private static final Pattern UNMASKED_VALUE = Pattern.compile("(?!\\*\\*\\*)[^\\s,;|&]++");
    private static final Pattern SECRET_NAME = Pattern.compile(
            "passw(?:or)?d|passphrase|secret|token|api_?key|private_?key|credential", Pattern.CASE_INSENSITIVE);

    /** The characters that end an unquoted shell word. */
    private static final Pattern WORD_SEPARATOR = Pattern.compile("[\\s;|&]");

    /** A prefix such as {@code --env=}, which may precede a variable in the same word. */
    private static final Pattern OPTION_PREFIX = Pattern.compile("--?[\\w-]++=");

    private Secrecy() {}

    /** Joins the words of a command into one string, and masks its secrets. */
    public static String mask(List<String> words) {
        return mask(words.stream().map(word -> maskRest(word).orElse(word)).collect(Collectors.joining(" ")));
    }

    /** Returns a command line's first word if the word is a plain name or path, and masks the rest. */
    public static String withoutArguments(String command) {
        String[] words = command.strip().split("\\s", 2);
        return (words[0].matches("[\\w./+-]*") ? words[0] : STARS) + (words.length > 1 ? " " + STARS : "");
    }

    /** Masks the secrets in a text. A value ends where a shell word would end. */
    public static String mask(String text) {
        String tokensMasked = TOKEN.matcher(URL_CREDENTIALS.matcher(text).replaceAll("$1" + STARS + "@"))
                .replaceAll("$1" + STARS);
        StringBuilder masked = new StringBuilder();
        Matcher name = ASSIGNMENT_START.matcher(tokensMasked);
        Matcher value = UNMASKED_VALUE.matcher(tokensMasked);
        int copiedUpTo = 0;
        while (name.find()) {
            if (SECRET_NAME.matcher(name.group(1)).find()
                    && value.region(name.end(), tokensMasked.length()).lookingAt()) {
                masked.append(tokensMasked, copiedUpTo, name.end()).append(STARS);
                copiedUpTo = value.end();
                name.region(copiedUpTo, tokensMasked.length());
            }
        }
        return masked.append(tokensMasked, copiedUpTo, tokensMasked.length()).toString();
    }

    /**
     * Masks a secret variable in one command-line argument, from the start of the value to the end of the argument. The
     * variable must start the argument or follow an option prefix such as {@code --env=}. If the argument contains
     * shell separators, it must have been quoted, and the variable may be anywhere.
     *
     * @return the masked argument; empty if the argument has no secret variable
     */
    public static Optional<String> maskRest(String word) {
        boolean quoted = WORD_SEPARATOR.matcher(word).find();
        Matcher option = OPTION_PREFIX.matcher(word);
        int afterOptionPrefix = option.lookingAt() ? option.end() : 0;
        Matcher name = ASSIGNMENT_START.matcher(word);
        while (name.find()) {
            boolean startsArgument = name.start() == 0 || name.start() == afterOptionPrefix;
            if ((quoted || startsArgument) && SECRET_NAME.matcher(name.group(1)).find()) {
                return Optional.of(word.substring(0, name.end()) + STARS);
            }
        }
        return Optional.empty();
    }
}
