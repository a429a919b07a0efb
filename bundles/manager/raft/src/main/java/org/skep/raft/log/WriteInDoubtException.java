package org.skep.raft.log;

import java.io.IOException;

/** A write failed and could not be undone, so its entries may appear in the log after a crash. */
public final class WriteInDoubtException extends IOException {

    private static final long serialVersionUID = 1L;

    WriteInDoubtException(IOException failure) {
        super(failure.getMessage(), failure);
    }
}
