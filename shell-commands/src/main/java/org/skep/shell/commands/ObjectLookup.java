package org.skep.shell.commands;

import java.util.Optional;
import java.util.function.Function;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Session;

/**
 * Finds objects for {@code --if-exists} and {@code --if-not-exists}. These flags expect names that may be missing, so a
 * name such as {@code db} must not select another object whose ID happens to start with these letters.
 *
 * @param get resolves a full ID, a name or a prefix of an ID
 */
public record ObjectLookup<T>(Function<String, T> get, Function<T, String> name) {

    /** A name of this length matches the start of a given random ID about once in two billion cases. */
    public static final int MIN_ID_LENGTH = 6;

    public Optional<T> find(String reference) {
        return find(reference, () -> {});
    }

    /** Warns if the reference is a prefix of an ID that is too short, because the user may have meant that object. */
    public boolean exists(String reference, Session session) {
        return find(reference, () -> warnAboutShortId(reference, session)).isPresent();
    }

    public static void warnAboutShortId(String reference, Session session) {
        session.err()
                .println("Warning: " + reference + " was skipped: it is not a name, and --if-exists needs at least "
                        + MIN_ID_LENGTH + " characters of an ID");
        session.err().flush();
    }

    private Optional<T> find(String reference, Runnable onShortId) {
        boolean mayBeId = reference.length() >= MIN_ID_LENGTH;
        try {
            T object = get.apply(reference);
            if (mayBeId || name.apply(object).equals(reference)) {
                return Optional.of(object);
            }
        } catch (SkepException e) {
            if (e.code().equals(ErrorCodes.NOT_FOUND)) {
                return Optional.empty();
            }
            if (mayBeId || !e.code().equals("AMBIGUOUS")) {
                throw e;
            }
        }
        onShortId.run();
        return Optional.empty();
    }
}
