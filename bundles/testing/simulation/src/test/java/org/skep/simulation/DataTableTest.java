package org.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that updates, drains, failures, reboots and redeploys do what the data table has said. */
@Tag("slow")
class DataTableTest {
    @Test
    @Tag("seeded")
    void tableIsTrue() throws IOException {
        DataTableRun.SEEDS
                .check(80)
                .ifPresent(covered -> assertThat(covered)
                        .containsAll(DataTableFile.SOURCES)
                        .contains("update KEEPS", "update TWO_WRITERS", "redeploy", "reboot WAITS")
                        .contains("ANONYMOUS KEEPS", "ANONYMOUS STARTS_EMPTY", "ANONYMOUS WAITS")
                        .contains("drain MOVES", "drain BLOCKS", "drain WAITS", "drain STARTS_EMPTY", "drain KEEPS")
                        .contains("failure WAITS", "failure STARTS_EMPTY", "failure KEEPS"));
    }
}
