package org.skep.shell.feature;

import java.nio.file.Path;
import org.skep.api.command.Session;

/** Lets a feature act on the files that other bundles' commands create with {@link Session#write}. */
public interface FileListener {

    /** Called after the command, on the command's thread. */
    void afterWrite(Path file, Session session);
}
