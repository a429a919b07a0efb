package org.skep.pki;

import com.google.protobuf.ByteString;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.protocol.Cluster;
import org.skep.protocol.EncryptionKey;

/**
 * The secret key that unlocks an autolocked manager after a restart: {@code SWMKEY-1-} and 43 characters. All managers
 * of a swarm share it.
 */
public final class UnlockKey {

    /** The subsystem of the managers' key in {@code Cluster.unlock_keys}. */
    private static final String SUBSYSTEM = "ca/manager";

    private static final Pattern FORMAT = Pattern.compile("SWMKEY-1-([0-9A-Za-z+/]{43})");
    private static final int BYTES = 32;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final byte[] bytes;

    private UnlockKey(byte[] bytes) {
        this.bytes = bytes;
    }

    public static UnlockKey random() {
        byte[] bytes = new byte[BYTES];
        RANDOM.nextBytes(bytes);
        return new UnlockKey(bytes);
    }

    /** @throws SkepException {@code INVALID_UNLOCK_KEY}; the message does not include the key */
    public static UnlockKey parse(String text) {
        Matcher matcher = FORMAT.matcher(text.strip());
        if (matcher.matches()) {
            try {
                return new UnlockKey(Base64.getDecoder().decode(matcher.group(1)));
            } catch (IllegalArgumentException e) {
                // The unused bits of the last character must be zero. Treat anything else as a typing error.
            }
        }
        throw SkepException.user(
                ErrorCodes.INVALID_UNLOCK_KEY,
                "invalid unlock key",
                "expected SWMKEY-1- and 43 characters; run 'swarm unlock-key' on another manager");
    }

    /** @throws IllegalArgumentException if the key does not have 32 bytes */
    public static UnlockKey of(byte[] bytes) {
        if (bytes.length != BYTES) {
            throw new IllegalArgumentException("invalid unlock key length: " + bytes.length + " bytes");
        }
        return new UnlockKey(bytes.clone());
    }

    /** Returns the cluster's unlock key, or empty if autolock is off. */
    public static Optional<UnlockKey> of(Cluster cluster) {
        return cluster.getUnlockKeysList().stream()
                .filter(key ->
                        key.getSubsystem().equals(SUBSYSTEM) && key.getKey().size() == BYTES)
                .findFirst()
                .map(key -> new UnlockKey(key.getKey().toByteArray()));
    }

    /**
     * Returns the cluster's {@code unlock_keys} with the managers' key replaced.
     *
     * @param key empty to turn autolock off
     */
    public static List<EncryptionKey> replaced(List<EncryptionKey> keys, Optional<UnlockKey> key) {
        List<EncryptionKey> next = new ArrayList<>(keys);
        next.removeIf(old -> old.getSubsystem().equals(SUBSYSTEM));
        key.ifPresent(newKey -> next.add(EncryptionKey.newBuilder()
                .setSubsystem(SUBSYSTEM)
                .setKey(ByteString.copyFrom(newKey.bytes))
                .build()));
        return List.copyOf(next);
    }

    /** Returns the secret key. Show the key only to the requesting user. */
    public String text() {
        return "SWMKEY-1-" + Base64.getEncoder().withoutPadding().encodeToString(bytes);
    }

    public byte[] bytes() {
        return bytes.clone();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof UnlockKey key && MessageDigest.isEqual(bytes, key.bytes);
    }

    @Override
    public int hashCode() {
        return 0;
    }

    @Override
    public String toString() {
        return "UnlockKey[]";
    }
}
