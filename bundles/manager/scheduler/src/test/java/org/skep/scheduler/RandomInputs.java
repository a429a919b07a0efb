package org.skep.scheduler;

import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Generates the inputs of seeded property tests. All bounds are inclusive. */
final class RandomInputs {

    private RandomInputs() {}

    static int between(SplittableRandom random, int min, int max) {
        return min + random.nextInt(max - min + 1);
    }

    /** Returns up to {@code maxSize} numbers from {@code min} to {@code max}. */
    static List<Integer> numbers(SplittableRandom random, int maxSize, int min, int max) {
        int size = between(random, 0, maxSize);
        return Stream.generate(() -> between(random, min, max)).limit(size).toList();
    }
}
