package org.skep.shell.session;

import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.file.FileContent;
import org.skep.api.file.IoReasons;

/** The files that a session's file arguments name. */
public sealed interface SessionFiles permits HostFiles, RemoteFiles {

    int MAX_CANDIDATES = 1_000;

    InputStream open(String file);

    /** @return the new file, if the file is on the daemon's host */
    Optional<Path> write(String file, FileContent content);

    /** Returns the names that start with the prefix, for completion. The name of a directory ends with a slash. */
    List<String> startingWith(String prefix);

    static SkepException unreadable(String path, Exception cause) {
        return SkepException.user(ErrorCodes.FILE_UNREADABLE, "cannot read " + path + ": " + IoReasons.of(cause), "");
    }

    static SkepException unwritable(String path, Exception cause) {
        return SkepException.user("FILE_UNWRITABLE", "cannot write " + path + ": " + IoReasons.of(cause), "");
    }

    static SkepException exists(String path) {
        return SkepException.user("FILE_EXISTS", path + " already exists", "choose another name, or remove it");
    }
}
