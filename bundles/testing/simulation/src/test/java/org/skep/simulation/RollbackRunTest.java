package org.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Checks the rules of rollbacks against generated releases. */
class RollbackRunTest {
    @Test
    void rollbacksReturnToWhatWasServing() throws IOException {
        assertThat(RollbackRun.SEEDS.check(Integer.getInteger("skep.sequences", 30)))
                .contains("rollback", "automatic rollback", "--force");
    }
}
