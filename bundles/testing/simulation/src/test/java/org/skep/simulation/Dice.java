package org.skep.simulation;

import java.util.List;
import java.util.SplittableRandom;

/** The random choices of one step. Each run turns off a part of the features, so that rare combinations occur. */
record Dice(long runSeed, SplittableRandom random) {

    Dice(long runSeed, long stepSeed) {
        this(runSeed, new SplittableRandom(stepSeed));
    }

    boolean isEnabled(String feature) {
        return new SplittableRandom(runSeed * 1_000_003 + feature.hashCode()).nextBoolean();
    }

    boolean uses(String feature) {
        return random.nextBoolean() && isEnabled(feature);
    }

    int between(int min, int max) {
        return random.nextInt(min, max + 1);
    }

    <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    String oneOf(String... values) {
        return pick(List.of(values));
    }
}
