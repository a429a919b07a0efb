package org.skep.shell.commands;

import java.util.Optional;
import java.util.function.Function;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;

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
        boolean mayBeId = reference.length() >= MIN_ID_LENGTH;
        try {
            return Optional.of(get.apply(reference))
                    .filter(object -> mayBeId || name.apply(object).equals(reference));
        } catch (SkepException e) {
            if (e.code().equals(ErrorCodes.NOT_FOUND) || (e.code().equals("AMBIGUOUS") && !mayBeId)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    public boolean exists(String reference) {
        return find(reference).isPresent();
    }
}
