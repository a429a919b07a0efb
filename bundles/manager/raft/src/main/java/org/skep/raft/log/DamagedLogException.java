package org.skep.raft.log;

import java.io.IOException;
import java.nio.file.Path;

/** The log on disk is corrupt or incomplete. */
public final class DamagedLogException extends IOException {

    private final transient Path file;
    private final long position;

    public DamagedLogException(Path file, long position, String reason) {
        super(file + " is damaged at byte " + position + ": " + reason);
        this.file = file;
        this.position = position;
    }

    public Path file() {
        return file;
    }

    /** Returns the offset up to which the file is intact. */
    public long position() {
        return position;
    }
}
