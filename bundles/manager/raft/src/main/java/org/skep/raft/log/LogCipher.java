package org.skep.raft.log;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.skep.api.SkepException;
import org.skep.daemon.StateCipher;

/**
 * Encrypts log entries and snapshots. The authenticated data binds an entry to the entry's index, term and internal
 * flag, and a snapshot to the snapshot's index. Checksums and lengths are not encrypted, so that damage can be found
 * and repaired without the key.
 */
final class LogCipher {

    private static final byte[] ENTRY_CONTEXT = "raft entry".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] SNAPSHOT_CONTEXT = "raft snapshot".getBytes(StandardCharsets.US_ASCII);
    private static final String NO_KEY_MESSAGE = "the Raft log was opened without its encryption key";

    private final StateCipher cipher;

    LogCipher(StateCipher cipher) {
        this.cipher = cipher;
    }

    /** Returns a cipher that throws on every use, for checks that do not decrypt anything. */
    static LogCipher withoutKey() {
        return new LogCipher(new StateCipher() {
            @Override
            public byte[] seal(byte[] plain, byte[] context) {
                throw new IllegalStateException(NO_KEY_MESSAGE);
            }

            @Override
            public byte[] open(byte[] encrypted, byte[] context) {
                throw new IllegalStateException(NO_KEY_MESSAGE);
            }

            @Override
            public OutputStream sealing(OutputStream to, byte[] context) {
                throw new IllegalStateException(NO_KEY_MESSAGE);
            }

            @Override
            public Text read(ByteBuffer encrypted, byte[] context) {
                throw new IllegalStateException(NO_KEY_MESSAGE);
            }
        });
    }

    LogRecord encrypt(long index, LogRecord plain) {
        return new LogRecord(plain.term(), plain.internal(), cipher.seal(plain.data(), context(index, plain)));
    }

    /**
     * Decrypts an entry.
     *
     * @throws SkepException {@code STATE_DAMAGED} if the entry cannot be authenticated
     */
    LogRecord open(long index, LogRecord encrypted) {
        return new LogRecord(
                encrypted.term(), encrypted.internal(), cipher.open(encrypted.data(), context(index, encrypted)));
    }

    int keyVersion() {
        return cipher.keyVersion();
    }

    boolean isOutdated(long index, LogRecord encrypted) {
        return cipher.isOutdated(encrypted.data(), context(index, encrypted));
    }

    /** @param to receives the encrypted snapshot */
    OutputStream encryptingStream(long index, OutputStream to) throws IOException {
        return cipher.sealing(to, context(index));
    }

    /**
     * Returns a reader for a snapshot's decrypted content.
     *
     * @throws SkepException {@code STATE_DAMAGED} if the snapshot cannot be authenticated
     */
    StateCipher.Text open(long index, ByteBuffer snapshot) {
        return cipher.read(snapshot, context(index));
    }

    private static byte[] context(long index, LogRecord record) {
        return ByteBuffer.allocate(ENTRY_CONTEXT.length + 2 * Long.BYTES + 1)
                .put(ENTRY_CONTEXT)
                .putLong(index)
                .putLong(record.term())
                .put((byte) (record.internal() ? 1 : 0))
                .array();
    }

    private static byte[] context(long index) {
        return ByteBuffer.allocate(SNAPSHOT_CONTEXT.length + Long.BYTES)
                .put(SNAPSHOT_CONTEXT)
                .putLong(index)
                .array();
    }
}
