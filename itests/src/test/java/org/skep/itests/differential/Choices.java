package org.skep.itests.differential;

import java.util.List;
import java.util.Random;

/** Selects options at random. Two consecutive numbers make opposite choices, so each pair covers all options. */
final class Choices {
    private final Random random;
    private final boolean inverted;

    Choices(long number) {
        random = new Random(new Random(number / 2).nextLong());
        inverted = number % 2 != 0;
    }

    <T> List<T> someOf(List<T> options) {
        return options.stream().filter(any -> random.nextBoolean() != inverted).toList();
    }
}
