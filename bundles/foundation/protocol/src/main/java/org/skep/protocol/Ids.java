package org.skep.protocol;

import java.math.BigInteger;
import java.security.SecureRandom;
import java.util.random.RandomGenerator;

/** Generates random IDs for objects and sessions: 25 characters of {@code [0-9a-z]}. */
public final class Ids {

    /** The length of every ID. */
    public static final int LENGTH = 25;

    private static final SecureRandom RANDOM = new SecureRandom();

    private Ids() {}

    public static String random() {
        return random(RANDOM);
    }

    public static boolean isWellFormed(String id) {
        return id.length() == LENGTH && id.chars().allMatch(c -> (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z'));
    }

    /** Generates an ID from the given random source. */
    public static String random(RandomGenerator source) {
        byte[] bytes = new byte[17];
        source.nextBytes(bytes);
        // Setting the top bit fixes the length at 27 digits. The first digit is skipped because it is barely random.
        bytes[0] |= (byte) 0x80;
        return new BigInteger(1, bytes).toString(36).substring(1, 1 + LENGTH);
    }
}
