package org.skep.shell.commands.stack;

import java.io.BufferedInputStream;
import java.io.IOException;
import org.skep.compose.Sources;

/** Reads a project archive from standard input. */
@FunctionalInterface
interface ArchiveReader {

    Sources read(BufferedInputStream archive) throws IOException;
}
