package org.skep.shell.line;

import java.io.IOException;
import java.io.InputStream;
import org.skep.api.SkepException;
import org.skep.api.file.TextException;
import org.skep.api.file.TextLines;

/** Reads lines from a stream. Rejects overlong lines before they can exhaust memory. */
public final class LineInput {

    private final TextLines lines;

    public LineInput(InputStream in) {
        lines = new TextLines(in, ShellLine.MAX_LENGTH);
    }

    /** The next line, or null after the last. */
    public String next() throws IOException {
        return read(lines::next);
    }

    /**
     * Like {@link #next}, but also rejects a line that contains a NUL character, a byte-order mark or a stray carriage
     * return.
     */
    public String nextCommand() throws IOException {
        return read(lines::nextOfText);
    }

    private interface LineSupplier {
        String line() throws IOException;
    }

    private static String read(LineSupplier supplier) throws IOException {
        try {
            return supplier.line();
        } catch (TextException e) {
            throw SkepException.user(ShellLine.INVALID, e.getMessage(), "");
        }
    }
}
