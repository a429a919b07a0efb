package org.skep.ingress.acme;

import java.io.IOException;

/** An error that the CA has reported. */
final class CaException extends IOException {

    private static final int TOO_MANY_REQUESTS = 429;
    private static final int SERVER_ERROR = 500;

    private final int status;
    private final String retryAfter;

    /** Creates the error of an order that cannot succeed. */
    CaException(String message) {
        this(message, 0, "");
    }

    CaException(String message, int status, String retryAfter) {
        super(message);
        this.status = status;
        this.retryAfter = retryAfter;
    }

    /** Whether the same request can succeed later. */
    boolean temporary() {
        return status == TOO_MANY_REQUESTS || status >= SERVER_ERROR;
    }

    /** Returns the header {@code Retry-After}, or an empty string. */
    String retryAfter() {
        return retryAfter;
    }
}
