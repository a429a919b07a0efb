package org.skep.sandbox;

import java.io.IOException;
import java.nio.file.FileSystemException;
import org.skep.api.file.IoReasons;

/** A failure whose message is complete for the user. */
final class SandboxException extends IOException {

    private final int status;

    SandboxException(String message) {
        this(message, null);
    }

    SandboxException(String message, Throwable cause) {
        this(message, cause, 1);
    }

    private SandboxException(String message, Throwable cause, int status) {
        super(message, cause);
        this.status = status;
    }

    static SandboxException usage(String message) {
        return new SandboxException(message + " (see 'skep-sandbox --help')", null, 2);
    }

    static String describe(IOException error) {
        return switch (error) {
            case SandboxException _ -> error.getMessage();
            case FileSystemException file -> "cannot use " + file.getFile() + ": " + IoReasons.of(error);
            default -> IoReasons.of(error);
        };
    }

    int status() {
        return status;
    }
}
