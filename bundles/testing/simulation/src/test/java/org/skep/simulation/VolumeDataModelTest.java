package org.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the rules for data against random commands and faults, including those that discard data on purpose. */
@Tag("seeded")
@Tag("slow")
class VolumeDataModelTest {
    private static final int STEPS = 40;

    @Test
    void noSequenceLosesDataOrUsesOutdatedDataSilently() throws IOException {
        Seeds seeds = new Seeds(STEPS, VolumeRun::run);

        seeds.check(80)
                .ifPresent(covered -> assertThat(covered)
                        .as("the commands that had an effect")
                        .contains(
                                "deploy",
                                "remove",
                                "scale",
                                "drain",
                                "move",
                                "backup",
                                "retention",
                                "restore",
                                "failover",
                                "start-empty",
                                "use-node",
                                "volume rm",
                                "swarm restore",
                                "force-new-cluster"));
    }
}
