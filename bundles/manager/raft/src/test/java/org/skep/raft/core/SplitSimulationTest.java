package org.skep.raft.core;

import static org.assertj.core.api.Assertions.fail;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs histories in which old managers return after force-new-cluster. The options are those of {@link SimulationTest}. */
@Tag("seeded")
class SplitSimulationTest {

    private static final int HISTORIES = Integer.getInteger("skep.histories", 2_000) / 40 + 1;
    private static final long FIRST_SEED = Long.getLong("skep.seed", 1);

    @ParameterizedTest
    @EnumSource
    void oneSideRemains(SplitSimulation.Contact contact) throws InterruptedException {
        for (long seed = FIRST_SEED; seed < FIRST_SEED + HISTORIES; seed++) {
            List<String> trace = new ArrayList<>();
            try {
                new SplitSimulation(seed, contact, trace).run();
            } catch (AssertionError | RuntimeException e) {
                List<String> end = trace.subList(Math.max(0, trace.size() - 40), trace.size());
                fail("seed " + seed + ": " + e.getMessage() + "\n" + String.join("\n", end), e);
            }
        }
    }
}
