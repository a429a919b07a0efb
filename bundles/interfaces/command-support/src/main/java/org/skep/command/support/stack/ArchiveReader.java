package org.skep.command.support.stack;

import java.io.BufferedInputStream;
import java.io.IOException;
import org.skep.compose.Sources;

/** Reads a project archive from standard input. */
@FunctionalInterface
public interface ArchiveReader {

    Sources read(BufferedInputStream archive) throws IOException;
}
