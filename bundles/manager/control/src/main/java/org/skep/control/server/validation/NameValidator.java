package org.skep.control.server.validation;

import java.util.regex.Pattern;
import org.skep.api.SkepException;
import org.skep.control.support.ErrorValues;

/** Validates object names. */
public final class NameValidator {

    private static final Pattern DNS_LABEL = Pattern.compile("[a-zA-Z0-9](?:[a-zA-Z0-9_-]{0,61}[a-zA-Z0-9])?");
    private static final Pattern FILE_LIKE = Pattern.compile("[a-zA-Z0-9](?:[a-zA-Z0-9._-]{0,62}[a-zA-Z0-9])?");
    private static final Pattern VOLUME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_.-]{1,254}");

    private NameValidator() {}

    public static void checkNotBlank(String noun, String name) {
        if (name.isBlank()) {
            throw invalid(noun + " name must be provided", "");
        }
    }

    public static void checkDnsLabel(String noun, String name) {
        checkNotBlank(noun, name);
        if (name.length() > 63) {
            throw invalid(noun + " name \"" + ErrorValues.sanitize(name) + "\" is too long", "63 characters or fewer");
        }
        if (!DNS_LABEL.matcher(name).matches()) {
            throw invalid(
                    noun + " name \"" + ErrorValues.sanitize(name) + "\" must be valid as a DNS name component",
                    "letters, digits, - and _, with a letter or digit at both ends");
        }
    }

    public static void checkFileLike(String noun, String name) {
        checkNotBlank(noun, name);
        if (!FILE_LIKE.matcher(name).matches()) {
            throw invalid(
                    "invalid " + noun + " name \"" + ErrorValues.sanitize(name) + "\"",
                    "64 characters or fewer of letters, digits, -, _ and ., with a letter or digit at both ends");
        }
    }

    public static boolean isVolume(String name) {
        return VOLUME.matcher(name).matches();
    }

    public static void checkVolume(String name) {
        if (!isVolume(name)) {
            throw invalid(
                    "invalid volume name \"" + ErrorValues.sanitize(name) + "\"",
                    "2 to 255 characters of letters, digits, -, _ and ., beginning with a letter or digit");
        }
    }

    private static SkepException invalid(String message, String hint) {
        return SkepException.user("INVALID_NAME", message, hint);
    }
}
