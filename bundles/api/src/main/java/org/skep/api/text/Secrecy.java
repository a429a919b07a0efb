package org.skep.api.text;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Hides in what is kept or shown the tokens and keys of swarms, and the values of variables whose names say what they are. */
public final class Secrecy {

    /** What stands in place of a secret. */
    public static final String STARS = "***";

    private static final Pattern TOKEN = Pattern.compile("\\b(SWMTKN-|SWMKEY-)[A-Za-z0-9+/=_-]+");

    /** A whole name, so that no character of a long word is looked at twice. */
    private static final Pattern NAME = Pattern.compile("(?<![\\w.-])([\\w.-]++)=");

    private static final Pattern VALUE = Pattern.compile("(?!\\*\\*\\*)[^\\s,;|&]++");
    private static final Pattern SECRET_NAME = Pattern.compile(
            "passw(?:or)?d|passphrase|secret|token|api_?key|private_?key|credential", Pattern.CASE_INSENSITIVE);

    /** What ends a word unless it is quoted. */
    private static final Pattern END = Pattern.compile("[\\s;|&]");

    /** What may stand before a variable in one word. */
    private static final Pattern OPTION = Pattern.compile("--?[\\w-]++=");

    private Secrecy() {}

    /** A command as one text. */
    public static String mask(List<String> words) {
        return mask(words.stream().map(word -> maskRest(word).orElse(word)).collect(Collectors.joining(" ")));
    }

    /** The first word of a command line, with stars in place of the rest. */
    public static String withoutArguments(String command) {
        String[] words = command.strip().split("\\s", 2);
        return mask(words[0]) + (words.length > 1 ? " " + STARS : "");
    }

    /** Values in the text end where a shell would end a word. */
    public static String mask(String text) {
        String rest = TOKEN.matcher(text).replaceAll("$1" + STARS);
        StringBuilder masked = new StringBuilder();
        Matcher name = NAME.matcher(rest);
        Matcher value = VALUE.matcher(rest);
        int copied = 0;
        while (name.find()) {
            if (SECRET_NAME.matcher(name.group(1)).find()
                    && value.region(name.end(), rest.length()).lookingAt()) {
                masked.append(rest, copied, name.end()).append(STARS);
                copied = value.end();
                name.region(copied, rest.length());
            }
        }
        return masked.append(rest, copied, rest.length()).toString();
    }

    /**
     * In a word by itself, the value of a variable is all of the rest, whatever that holds. In one that must have been
     * quoted, so is the value of any name.
     *
     * @return empty if there is nothing to hide in this way
     */
    public static Optional<String> maskRest(String word) {
        boolean quoted = END.matcher(word).find();
        Matcher option = OPTION.matcher(word);
        int variable = option.lookingAt() ? option.end() : 0;
        Matcher name = NAME.matcher(word);
        while (name.find()) {
            boolean alone = name.start() == 0 || name.start() == variable;
            if ((quoted || alone) && SECRET_NAME.matcher(name.group(1)).find()) {
                return Optional.of(word.substring(0, name.end()) + STARS);
            }
        }
        return Optional.empty();
    }
}
