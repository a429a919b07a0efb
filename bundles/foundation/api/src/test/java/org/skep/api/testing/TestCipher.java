package org.skep.api.testing;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.IntStream;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.skep.api.SkepException;
import org.skep.daemon.StateCipher;

/** AES-GCM with a key that is derived from a number. */
public final class TestCipher implements StateCipher {

    private static final int NONCE = 12;
    private static final int TAG_BITS = 128;

    private final SecureRandom random = new SecureRandom();
    private final int first;
    private volatile int version;

    public TestCipher() {
        this(1);
    }

    /** @param key the number to derive the key from */
    public TestCipher(int key) {
        first = key;
    }

    /** Switches to the next key. Data sealed with earlier keys can still be opened. */
    public void rotate() {
        version = keyVersion() + 1;
    }

    @Override
    public int keyVersion() {
        return version;
    }

    @Override
    public boolean isOutdated(byte[] sealed, byte[] context) {
        return open(sealed, context, version).isEmpty();
    }

    @Override
    public byte[] seal(byte[] plain, byte[] context) {
        byte[] nonce = new byte[NONCE];
        random.nextBytes(nonce);
        try {
            byte[] sealed = cipher(Cipher.ENCRYPT_MODE, nonce, context, version).doFinal(plain);
            return ByteBuffer.allocate(NONCE + sealed.length)
                    .put(nonce)
                    .put(sealed)
                    .array();
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public byte[] open(byte[] sealed, byte[] context) {
        if (sealed.length < NONCE) {
            throw damaged();
        }
        return IntStream.rangeClosed(0, version)
                .mapToObj(earlier -> open(sealed, context, earlier))
                .flatMap(Optional::stream)
                .findFirst()
                .orElseThrow(TestCipher::damaged);
    }

    private Optional<byte[]> open(byte[] sealed, byte[] context, int keyVersion) {
        try {
            return Optional.of(cipher(Cipher.DECRYPT_MODE, Arrays.copyOf(sealed, NONCE), context, keyVersion)
                    .doFinal(sealed, NONCE, sealed.length - NONCE));
        } catch (GeneralSecurityException e) {
            return Optional.empty();
        }
    }

    @Override
    public OutputStream sealing(OutputStream to, byte[] context) {
        return new ByteArrayOutputStream() {
            @Override
            public void close() throws IOException {
                to.write(seal(toByteArray(), context));
                to.close();
            }
        };
    }

    @Override
    public Text read(ByteBuffer sealed, byte[] context) {
        byte[] bytes = new byte[sealed.remaining()];
        sealed.duplicate().get(bytes);
        byte[] plain = open(bytes, context);
        return new Text() {
            @Override
            public long size() {
                return plain.length;
            }

            @Override
            public byte[] read(long offset, int length) {
                return Arrays.copyOfRange(plain, (int) offset, (int) offset + length);
            }
        };
    }

    private Cipher cipher(int mode, byte[] nonce, byte[] context, int keyVersion) throws GeneralSecurityException {
        SecretKeySpec key = new SecretKeySpec(
                ByteBuffer.allocate(32).putInt(first + keyVersion).array(), "AES");
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, key, new GCMParameterSpec(TAG_BITS, nonce));
        cipher.updateAAD(context);
        return cipher;
    }

    private static SkepException damaged() {
        return SkepException.resource("STATE_DAMAGED", "what is kept is damaged", "", null);
    }
}
