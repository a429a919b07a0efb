package org.skep.daemon;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * Encrypts this node's data at rest. This service is available once the node's keys are unlocked, so components that
 * need it do not start while a manager is locked. Thread-safe.
 */
public interface StateCipher {

    /**
     * Encrypts and authenticates data.
     *
     * @param context associated data, such as a file name and a record number. It is authenticated but not stored, so
     *     {@link #open} needs the same value.
     */
    byte[] seal(byte[] plain, byte[] context);

    /**
     * Decrypts the result of {@link #seal}.
     *
     * @throws org.skep.api.SkepException {@code STATE_DAMAGED} if the data was modified or the context differs
     */
    byte[] open(byte[] sealed, byte[] context);

    /**
     * The streaming form of {@link #seal}. Ciphertext is written to {@code to}, and is complete when the returned
     * stream is closed. Closing it also closes {@code to}.
     */
    OutputStream sealing(OutputStream to, byte[] context) throws IOException;

    /**
     * The random-access form of {@link #open}, for large data. All data is authenticated first, and each part is
     * decrypted when it is read.
     */
    Text read(ByteBuffer sealed, byte[] context);

    /**
     * Returns a number that increases when the key is rotated. Data sealed with an earlier key can still be opened, and
     * should be sealed again.
     */
    default int keyVersion() {
        return 0;
    }

    /** Whether the data was encrypted with an earlier key, and should be sealed again with the current key. */
    default boolean isOutdated(byte[] sealed, byte[] context) {
        return false;
    }

    /** The plaintext of sealed data, as bytes with random access. */
    interface Text {

        long size();

        byte[] read(long offset, int length);
    }
}
