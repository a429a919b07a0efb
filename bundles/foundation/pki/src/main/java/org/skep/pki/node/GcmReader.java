package org.skep.pki.node;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.IvParameterSpec;
import org.skep.daemon.StateCipher;

/**
 * Decrypts any range of an AES-GCM ciphertext. GCM encrypts in counter mode, starting with counter 2 (NIST SP 800-38D,
 * section 7).
 *
 * @param ciphertext the ciphertext without its tag
 */
record GcmReader(SecretKey key, byte[] nonce, ByteBuffer ciphertext) implements StateCipher.Text {

    private static final int BLOCK_BYTES = 16;
    private static final int FIRST_COUNTER = 2;
    private static final int CHUNK_BYTES = 16 << 10;

    /**
     * Verifies the tag by decrypting each chunk and encrypting it again. The JDK's GCM decryption would hold the whole
     * text in memory until it has verified the tag.
     *
     * @param encryption a GCM cipher that is initialized with the key, the nonce and the associated data
     */
    boolean hasTag(byte[] tag, Cipher encryption) {
        ByteBuffer remaining = ciphertext.duplicate();
        byte[] chunk = new byte[CHUNK_BYTES];
        byte[] plain = new byte[CHUNK_BYTES];
        try {
            Cipher decryption = decryptionAt(0);
            while (remaining.hasRemaining()) {
                int length = Math.min(CHUNK_BYTES, remaining.remaining());
                remaining.get(chunk, 0, length);
                encryption.update(plain, 0, decryption.update(chunk, 0, length, plain), chunk);
            }
            byte[] tail = encryption.doFinal(decryption.doFinal());
            return MessageDigest.isEqual(tag, Arrays.copyOfRange(tail, tail.length - tag.length, tail.length));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public long size() {
        return ciphertext.remaining();
    }

    @Override
    public byte[] read(long offset, int length) {
        byte[] chunk = new byte[length];
        ciphertext.get((int) offset, chunk);
        try {
            return decryptionAt(offset).doFinal(chunk);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private Cipher decryptionAt(long offset) throws GeneralSecurityException {
        byte[] counter = ByteBuffer.allocate(BLOCK_BYTES)
                .put(nonce)
                .putInt(FIRST_COUNTER + (int) (offset / BLOCK_BYTES))
                .array();
        Cipher cipher = Cipher.getInstance("AES/CTR/NoPadding");
        cipher.init(Cipher.DECRYPT_MODE, key, new IvParameterSpec(counter));
        // Skip to the offset within its block.
        cipher.update(new byte[(int) (offset % BLOCK_BYTES)]);
        return cipher;
    }
}
