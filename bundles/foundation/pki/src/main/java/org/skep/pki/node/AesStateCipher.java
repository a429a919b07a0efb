package org.skep.pki.node;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.skep.api.SkepException;
import org.skep.daemon.StateCipher;

/**
 * Encrypts with AES-256-GCM and a random nonce. The format is a version byte, the nonce, the ciphertext and the tag.
 */
final class AesStateCipher implements StateCipher {

    static final int KEY_BYTES = 32;

    private static final byte FORMAT_VERSION = 1;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;
    private static final int TAG_BYTES = TAG_BITS / Byte.SIZE;
    private static final int HEADER_BYTES = 1 + NONCE_BYTES;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final SecretKey key;

    /** Cached per thread, because creating a cipher takes as long as encrypting a small message. */
    private final ThreadLocal<Cipher> ciphers = ThreadLocal.withInitial(AesStateCipher::newCipher);

    /** @param key of {@link #KEY_BYTES} bytes */
    AesStateCipher(byte[] key) {
        if (key.length != KEY_BYTES) {
            throw new IllegalArgumentException("invalid key length: " + key.length + " bytes");
        }
        this.key = new SecretKeySpec(key, "AES");
    }

    static byte[] randomKey() {
        byte[] key = new byte[KEY_BYTES];
        RANDOM.nextBytes(key);
        return key;
    }

    /** Encrypts the data. The context is authenticated as associated data. */
    @Override
    public byte[] seal(byte[] plain, byte[] context) {
        byte[] nonce = randomNonce();
        Cipher cipher = init(ciphers.get(), Cipher.ENCRYPT_MODE, nonce, context);
        byte[] sealed = new byte[HEADER_BYTES + plain.length + TAG_BYTES];
        sealed[0] = FORMAT_VERSION;
        System.arraycopy(nonce, 0, sealed, 1, NONCE_BYTES);
        try {
            cipher.doFinal(plain, 0, plain.length, sealed, HEADER_BYTES);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
        return sealed;
    }

    /** Decrypts and authenticates the output of {@link #seal}. */
    @Override
    public byte[] open(byte[] sealed, byte[] context) {
        if (sealed.length < HEADER_BYTES + TAG_BYTES || sealed[0] != FORMAT_VERSION) {
            throw damaged();
        }
        Cipher cipher = init(ciphers.get(), Cipher.DECRYPT_MODE, Arrays.copyOfRange(sealed, 1, HEADER_BYTES), context);
        try {
            return cipher.doFinal(sealed, HEADER_BYTES, sealed.length - HEADER_BYTES);
        } catch (AEADBadTagException e) {
            throw damaged();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns a stream that encrypts its data in the format of {@link #seal}. */
    @Override
    public OutputStream sealing(OutputStream to, byte[] context) throws IOException {
        byte[] nonce = randomNonce();
        to.write(FORMAT_VERSION);
        to.write(nonce);
        // The thread's cached cipher may be needed for other messages while the stream is open.
        return new GcmOutputStream(init(newCipher(), Cipher.ENCRYPT_MODE, nonce, context), to);
    }

    /**
     * Authenticates the output of {@link #seal}, and returns a reader that decrypts ranges on demand. Unlike {@link
     * #open}, this does not hold the whole plaintext in memory.
     */
    @Override
    public Text read(ByteBuffer sealed, byte[] context) {
        if (sealed.remaining() < HEADER_BYTES + TAG_BYTES || sealed.get(sealed.position()) != FORMAT_VERSION) {
            throw damaged();
        }
        byte[] nonce = new byte[NONCE_BYTES];
        sealed.get(sealed.position() + 1, nonce);
        byte[] tag = new byte[TAG_BYTES];
        sealed.get(sealed.limit() - TAG_BYTES, tag);
        GcmReader reader = new GcmReader(
                key,
                nonce,
                sealed.slice(sealed.position() + HEADER_BYTES, sealed.remaining() - HEADER_BYTES - TAG_BYTES));
        if (!reader.hasTag(tag, init(newCipher(), Cipher.ENCRYPT_MODE, nonce, context))) {
            throw damaged();
        }
        return reader;
    }

    private static byte[] randomNonce() {
        byte[] nonce = new byte[NONCE_BYTES];
        RANDOM.nextBytes(nonce);
        return nonce;
    }

    private static Cipher newCipher() {
        try {
            return Cipher.getInstance("AES/GCM/NoPadding");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime has no AES-GCM cipher", e);
        }
    }

    private Cipher init(Cipher cipher, int mode, byte[] nonce, byte[] context) {
        try {
            cipher.init(mode, key, new GCMParameterSpec(TAG_BITS, nonce));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
        cipher.updateAAD(context);
        return cipher;
    }

    private static SkepException damaged() {
        return SkepException.resource(
                "STATE_DAMAGED",
                "cannot decrypt the stored state: it is damaged or belongs to another node",
                "restore the state directory, or leave the swarm and join again",
                null);
    }
}
