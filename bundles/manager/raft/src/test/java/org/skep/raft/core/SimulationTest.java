package org.skep.raft.core;

import static org.assertj.core.api.Assertions.fail;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs thousands of short histories with injected faults. {@code -Dskep.histories=N} sets their number, and
 * {@code -Dskep.seed=N} the first seed.
 */
@Tag("seeded")
class SimulationTest {

    private static final int HISTORIES = Integer.getInteger("skep.histories", 2_000);
    private static final long FIRST_SEED = Long.getLong("skep.seed", 1);

    @Test
    void noHistoryViolatesInvariants() {
        for (long seed = FIRST_SEED; seed < FIRST_SEED + HISTORIES; seed++) {
            try {
                new Simulation(seed, null).run();
            } catch (AssertionError | RuntimeException e) {
                fail(describe(seed, e));
            }
        }
    }

    static String describe(long seed, Throwable violation) {
        List<String> trace = new ArrayList<>();
        try {
            new Simulation(seed, trace).run();
        } catch (AssertionError | RuntimeException same) {
            trace.add(same.toString());
        }
        int from = Math.max(0, trace.size() - 60);
        return "seed " + seed + ": " + violation.getMessage() + " (to repeat it: -Dskep.histories=1 -Dskep.seed=" + seed
                + ")\n" + String.join("\n", trace.subList(from, trace.size()));
    }
}
