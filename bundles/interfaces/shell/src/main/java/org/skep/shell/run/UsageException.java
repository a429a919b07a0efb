package org.skep.shell.run;

import org.skep.api.SkepException;

/** Thrown when the command line is invalid, as opposed to an operation that fails. */
final class UsageException extends RuntimeException {

    private final String code;

    UsageException(String code, String message) {
        // No cause, suppressed exceptions or stack trace: only the message is shown.
        super(message, null, false, false);
        this.code = code;
    }

    String code() {
        return code;
    }

    static UsageException of(SkepException e) {
        return new UsageException(e.code(), e.line());
    }
}
