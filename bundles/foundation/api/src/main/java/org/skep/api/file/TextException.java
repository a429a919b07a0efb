package org.skep.api.file;

import java.io.IOException;

/** Reports a line of input that is not valid text. The message does not include the line number. */
public final class TextException extends IOException {

    private static final long serialVersionUID = 1L;

    private final int line;

    TextException(int line, String message) {
        super(message);
        this.line = line;
    }

    /** Returns the line number, starting at 1. */
    public int line() {
        return line;
    }
}
