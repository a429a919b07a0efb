package org.skep.http.server;

import java.io.IOException;

/** A request is malformed or ambiguous. The connection cannot be used for further requests. */
final class BadRequestException extends IOException {

    private final int status;

    BadRequestException(int status, String message) {
        super(message);
        this.status = status;
    }

    BadRequestException(String message) {
        this(400, message);
    }

    int status() {
        return status;
    }
}
