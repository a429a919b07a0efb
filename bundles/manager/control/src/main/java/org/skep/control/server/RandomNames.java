package org.skep.control.server;

import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Predicate;

/** Generates names for services and volumes that were created without one. */
public final class RandomNames {

    private static final List<String> ADJECTIVES = List.of(
            "amber", "brisk", "calm", "clever", "eager", "early", "gentle", "golden", "humming", "keen", "lively",
            "mellow", "nimble", "patient", "quiet", "steady", "sunny", "swift", "warm", "wild");
    private static final List<String> NOUNS = List.of(
            "acacia",
            "basil",
            "borage",
            "cherry",
            "clover",
            "comb",
            "dandelion",
            "forager",
            "heather",
            "hive",
            "lavender",
            "linden",
            "meadow",
            "nectar",
            "orchard",
            "poppy",
            "sage",
            "thyme",
            "willow",
            "wing");

    private static final SecureRandom RANDOM = new SecureRandom();

    private RandomNames() {}

    /** Returns an unused name of two words. Appends a number after ten collisions. */
    public static String words(Predicate<String> isTaken) {
        for (int attempt = 0; ; attempt++) {
            String name = pick(ADJECTIVES) + "_" + pick(NOUNS) + (attempt < 10 ? "" : Integer.toString(attempt));
            if (!isTaken.test(name)) {
                return name;
            }
        }
    }

    /** Returns 64 hexadecimal digits, like the names of Docker's anonymous volumes. */
    public static String hex() {
        byte[] bytes = new byte[32];
        RANDOM.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    private static String pick(List<String> words) {
        return words.get(RANDOM.nextInt(words.size()));
    }
}
