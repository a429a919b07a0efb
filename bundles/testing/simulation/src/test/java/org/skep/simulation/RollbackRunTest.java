package org.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the rules of rollbacks against generated releases. */
@Tag("seeded")
@Tag("slow")
class RollbackRunTest {
    @Test
    void rollbacksReturnToWhatWasServing() throws IOException {
        RollbackRun.SEEDS
                .check(30)
                .ifPresent(covered -> assertThat(covered).contains("rollback", "automatic rollback", "later update"));
    }
}
