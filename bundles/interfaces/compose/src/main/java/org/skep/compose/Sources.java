package org.skep.compose;

import java.io.IOException;

/** A file source for a project, such as the local file system or an archive from standard input. */
public interface Sources {

    /**
     * Reads a file.
     *
     * @param path the path, normalized by {@link java.nio.file.Path#normalize}
     * @param maxBytes the maximum number of bytes to read
     */
    byte[] read(String path, int maxBytes) throws IOException;

    boolean exists(String path);
}
