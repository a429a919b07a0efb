package org.skep.api.file;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/** The content of a file that may be too large for memory. */
@FunctionalInterface
public interface FileContent {

    /** Writes the content, and leaves the stream open. */
    void writeTo(OutputStream out) throws IOException;

    default byte[] toByteArray() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            writeTo(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }
}
