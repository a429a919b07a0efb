package org.skep.backup.file;

import java.security.GeneralSecurityException;
import javax.crypto.SecretKey;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import org.skep.api.SkepException;

/** The passphrase that encrypts a backup. Its text is never printed. */
public final class Passphrase {

    private static final int MIN_LENGTH = 12;
    private static final int KEY_BITS = 256;

    private final String text;

    private Passphrase(String text) {
        this.text = text;
    }

    /** @throws SkepException {@code INVALID_PASSPHRASE}; the message does not include the text */
    public static Passphrase of(String text) {
        String stripped = text.strip();
        if (stripped.length() < MIN_LENGTH) {
            throw SkepException.user(
                    "INVALID_PASSPHRASE",
                    "the passphrase has " + stripped.length() + " characters",
                    "use at least " + MIN_LENGTH + ": the passphrase protects the swarm's secrets and its CA key");
        }
        return new Passphrase(stripped);
    }

    /** Derives the encryption key. This is deliberately slow, to hinder guessing. */
    SecretKey key(byte[] salt, int iterations) throws GeneralSecurityException {
        PBEKeySpec spec = new PBEKeySpec(text.toCharArray(), salt, iterations, KEY_BITS);
        try {
            byte[] key = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA512")
                    .generateSecret(spec)
                    .getEncoded();
            return new SecretKeySpec(key, "AES");
        } finally {
            spec.clearPassword();
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Passphrase passphrase && text.equals(passphrase.text);
    }

    @Override
    public int hashCode() {
        // A constant, so that the hash code reveals nothing about the passphrase.
        return 0;
    }

    @Override
    public String toString() {
        return "Passphrase[]";
    }
}
