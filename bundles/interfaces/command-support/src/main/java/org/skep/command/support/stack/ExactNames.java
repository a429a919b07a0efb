package org.skep.command.support.stack;

import java.util.Set;
import java.util.function.Function;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.protocol.Annotations;

/** A name in a Compose file matches only a name, although the Control API also accepts the prefix of an ID. */
public final class ExactNames {

    private ExactNames() {}

    /** @param lookUp calls the Control API */
    public static boolean exists(String name, Function<String, Annotations> lookUp) {
        try {
            return lookUp.apply(name).getName().equals(name);
        } catch (SkepException e) {
            if (!Set.of(ErrorCodes.NOT_FOUND, "AMBIGUOUS").contains(e.code())) {
                throw e;
            }
            return false;
        }
    }
}
