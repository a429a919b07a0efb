package org.skep.api.node;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * Encrypts what this node keeps on disk. A service, present once the node's keys are open: while a manager is locked, it is
 * not there, and nothing that needs it starts. Safe for use from any thread.
 */
public interface StateCipher {

    /**
     * Encrypts and authenticates.
     *
     * @param context bound to the result and not kept in it, such as a file's name and a record's number: the same must
     *     be given to {@link #open}
     */
    byte[] seal(byte[] plain, byte[] context);

    /**
     * Decrypts what {@link #seal} has made.
     *
     * @throws org.skep.api.SkepException {@code STATE_DAMAGED} if it is not what was sealed, or not with this context
     */
    byte[] open(byte[] sealed, byte[] context);

    /**
     * Does as {@link #seal} for what is too large to be held: it comes to {@code to} as it is written, and is complete once the
     * result is closed, which closes {@code to}.
     */
    OutputStream sealing(OutputStream to, byte[] context) throws IOException;

    /** Does as {@link #open} for what is too large to be held: all of it is checked, and a part is decrypted when it is read. */
    Text read(ByteBuffer sealed, byte[] context);

    /** Rises when the key is rotated. What an earlier key has sealed can still be opened, and should be sealed again. */
    default int keyVersion() {
        return 0;
    }

    /** Whether {@link #seal} made this with a key other than the current one. */
    default boolean isOutdated(byte[] sealed, byte[] context) {
        return false;
    }

    /** What was sealed. */
    interface Text {

        long size();

        byte[] read(long offset, int length);
    }
}
