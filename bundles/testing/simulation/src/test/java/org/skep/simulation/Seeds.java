package org.skep.simulation;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

/** Runs generated sequences, and shrinks a failure. A step is only a seed, so any step can be left out. */
record Seeds(int stepCount, Run run) {
    /** @param covered the features that the run has used */
    record Report(List<String> violations, List<String> log, Set<String> covered) {}

    interface Run {
        Report apply(long seed, List<Long> steps) throws IOException;
    }

    List<Long> steps(long seed) {
        return new SplittableRandom(~seed).longs(stepCount).boxed().toList();
    }

    Report run(long seed) throws IOException {
        try {
            return run.apply(seed, steps(seed));
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError("seed " + seed, e);
        }
    }

    /**
     * Runs {@code -Dskep.sequences} seeds, and begins with {@code -Dskep.seed}.
     *
     * @return the features that the runs have used; empty after fewer runs than the default, which cannot use them all
     */
    Optional<Set<String>> check(int defaultCount) throws IOException {
        int count = Integer.getInteger("skep.sequences", defaultCount);
        long first = Long.getLong("skep.seed", 1);
        Set<String> covered = new HashSet<>();
        for (long seed = first; seed < first + count; seed++) {
            Report report = run(seed);
            if (!report.violations().isEmpty()) {
                throw new AssertionError("seed " + seed + ":\n"
                        + String.join("\n", shrink(seed, steps(seed), report).log()));
            }
            covered.addAll(report.covered());
        }
        return count < defaultCount ? Optional.empty() : Optional.of(covered);
    }

    /** Returns the report of a run that violates the same rule, and from which no step can be left out. */
    Report shrink(long seed, List<Long> steps, Report failure) throws IOException {
        List<Long> shortest = steps;
        Report result = failure;
        for (Long step : steps) {
            List<Long> fewer =
                    shortest.stream().filter(other -> !other.equals(step)).toList();
            Report report = run.apply(seed, fewer);
            if (report.violations().contains(failure.violations().get(0))) {
                shortest = fewer;
                result = report;
            }
        }
        return shortest.size() < steps.size() ? shrink(seed, shortest, result) : result;
    }
}
