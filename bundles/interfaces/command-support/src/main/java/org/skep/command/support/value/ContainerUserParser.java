package org.skep.command.support.value;

import java.util.regex.Pattern;

/** Validates the user that a container runs as: {@code NAME|UID[:GROUP|GID]}. */
public final class ContainerUserParser {

    private static final Pattern USER = Pattern.compile("[^\\s:\\p{Cntrl}]*(:[^\\s:\\p{Cntrl}]+)?");

    private ContainerUserParser() {}

    public static String parse(String text) {
        if (!USER.matcher(text).matches()) {
            throw ValueErrors.invalid(text, "a user", "use NAME or UID, optionally followed by :GROUP or :GID");
        }
        return text;
    }
}
