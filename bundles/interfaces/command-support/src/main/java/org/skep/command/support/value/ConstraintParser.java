package org.skep.command.support.value;

import org.skep.rules.Constraint;
import org.skep.rules.InvalidConstraintException;

/** Placement constraints: {@code KEY==VALUE} or {@code KEY!=VALUE}. */
public final class ConstraintParser {

    private ConstraintParser() {}

    /** Validates the syntax and returns the text unchanged. The manager validates the keys. */
    public static String parse(String text) {
        try {
            Constraint.parse(text);
            return text;
        } catch (InvalidConstraintException e) {
            throw ValueErrors.error("constraint '" + ValueErrors.printable(text) + "': " + e.reason());
        }
    }
}
