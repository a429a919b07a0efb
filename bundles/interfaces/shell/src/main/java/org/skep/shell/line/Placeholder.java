package org.skep.shell.line;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A variable or a command substitution that has stayed as text, outside single quotes.
 *
 * @param description omits text that may be a part of a password
 * @param evident whether the text is unlikely to be a password
 */
public record Placeholder(String description, boolean evident) {

    private static final int MAX_CONTEXT = 256;

    private static final Pattern BRACED = Pattern.compile("(\\$\\{\\w{1,64}})|\\$\\{\\w+:?[-=?+].*}");
    private static final Pattern POSSIBLE = Pattern.compile("\\$[{(A-Za-z_]|`");
    private static final Pattern HASH = Pattern.compile("\\$(apr1|2[abxy]|[156y]|argon2\\w+|scrypt|pbkdf2[\\w-]*)\\$");

    /** The NUL stands for the variable, which is the whole text, the value of a key, or the password in a URL. */
    private static final Pattern WHOLE_VALUE = Pattern.compile(String.join(
            "|",
            "\\s*(--[\\w-]+=|-[a-z])?((export )?[\\w.-]+ ?[=:] ?)?([\"']?)\0\\4( +#.*|\\s*)",
            ".*\": ?\"\0\".*",
            ".*://[^/:@]*:\0@.*"));

    private static final Pattern BARE = Pattern.compile("\\$([A-Za-z_]\\w*|\\d)");

    /** A {@code $} or a backquote that is not quoted. */
    record Candidate(int offset, boolean startsSubstitution) {}

    /** Returns the first evident placeholder, or else the first doubtful placeholder. */
    static Optional<Placeholder> find(String text, List<Candidate> candidates) {
        return candidates.stream()
                .flatMap(candidate -> at(text, candidate).stream())
                .min(Comparator.comparing(found -> !found.evident()));
    }

    private static Optional<Placeholder> at(String text, Candidate candidate) {
        int offset = candidate.offset();
        String before = text.substring(Math.max(0, offset - MAX_CONTEXT), offset);
        before = before.substring(before.lastIndexOf('\n') + 1);
        String rest = text.substring(offset, Math.min(text.length(), offset + MAX_CONTEXT))
                .lines()
                .findFirst()
                .orElseThrow();
        String description = "the text after '" + rest.charAt(0) + "'";
        Matcher braced = BRACED.matcher(rest);
        if (braced.lookingAt()) {
            return Optional.of(new Placeholder(braced.group(1) == null ? description : braced.group(1), true));
        }
        Matcher bare = BARE.matcher(rest);
        if (candidate.startsSubstitution()
                || bare.lookingAt()
                        && WHOLE_VALUE
                                .matcher(before + "\0" + rest.substring(bare.end()))
                                .matches()) {
            return Optional.of(new Placeholder(description, true));
        }
        return POSSIBLE.matcher(rest).lookingAt()
                        && !HASH.matcher(before + rest).find()
                ? Optional.of(new Placeholder(description, false))
                : Optional.empty();
    }
}
