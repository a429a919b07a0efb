package org.skep.client;

/** A client error, with a one-line message for the user and an exit status. */
class ClientException extends RuntimeException {

    private final int exitStatus;

    ClientException(int exitStatus, String message, Throwable cause) {
        super(message, cause);
        this.exitStatus = exitStatus;
    }

    static ClientException usage(String message) {
        return new ClientException(2, message + " (see 'skep --help')", null);
    }

    static ClientException failed(String message, Throwable cause) {
        return new ClientException(1, message, cause);
    }

    int exitStatus() {
        return exitStatus;
    }
}
