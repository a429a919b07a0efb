package org.skep.rules;

/**
 * Thrown for a constraint with invalid syntax. The one-line message quotes the constraint and gives the expected form.
 */
public final class InvalidConstraintException extends IllegalArgumentException {

    private static final long serialVersionUID = 1L;

    private final String reason;

    InvalidConstraintException(String expression, String reason) {
        super("invalid constraint '" + expression + "': " + reason);
        this.reason = reason;
    }

    /** Returns the cause, without the expression. */
    public String reason() {
        return reason;
    }
}
