package org.skep.pki.node;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.daemon.StateCipher;

/** Encrypts with the current state key, and decrypts with the current key or an earlier one. */
final class RotatingCipher implements StateCipher {

    /** One cipher for each state key, with the current key first. */
    private volatile List<AesStateCipher> ciphers;

    RotatingCipher(UnlockedKeys keys) {
        use(keys);
    }

    /**
     * Switches to these keys. Write the keys to disk first, so that a crash cannot lose a key that data was encrypted
     * with.
     */
    void use(UnlockedKeys keys) {
        ciphers = Stream.concat(Stream.of(keys.stateKey()), keys.earlierKeys().stream())
                .map(AesStateCipher::new)
                .toList();
    }

    @Override
    public byte[] seal(byte[] plain, byte[] context) {
        return ciphers.get(0).seal(plain, context);
    }

    @Override
    public OutputStream sealing(OutputStream to, byte[] context) throws IOException {
        return ciphers.get(0).sealing(to, context);
    }

    @Override
    public byte[] open(byte[] sealed, byte[] context) {
        return withAnyKey(cipher -> cipher.open(sealed, context));
    }

    /** Returns a reader that decrypts ranges on demand, whereas {@link #open} decrypts all data at once. */
    @Override
    public Text read(ByteBuffer sealed, byte[] context) {
        return withAnyKey(cipher -> cipher.read(sealed, context));
    }

    /** Returns how often the state key has been rotated. */
    @Override
    public int keyVersion() {
        return ciphers.size() - 1;
    }

    /** Returns whether the current key cannot decrypt the data. */
    @Override
    public boolean isOutdated(byte[] sealed, byte[] context) {
        try {
            ciphers.get(0).open(sealed, context);
            return false;
        } catch (SkepException e) {
            return true;
        }
    }

    /** The stored format does not name its key, so the keys are tried in turn. */
    private <T> T withAnyKey(Function<AesStateCipher, T> open) {
        List<AesStateCipher> all = ciphers;
        for (int i = 0; ; i++) {
            try {
                return open.apply(all.get(i));
            } catch (SkepException e) {
                if (i == all.size() - 1) {
                    throw e;
                }
            }
        }
    }
}
