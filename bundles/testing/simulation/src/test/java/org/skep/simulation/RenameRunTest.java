package org.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that routine work does not delete, share or abandon data. */
@Tag("slow")
class RenameRunTest {
    @Test
    @Tag("seeded")
    void routineWorkKeepsData() throws IOException {
        RenameRun.SEEDS
                .check(40)
                .ifPresent(covered -> Stream.of(
                                "service rename", "volume rename", "stack rename", "copy", "scale", "move")
                        .forEach(kind -> assertThat(covered).contains(kind, "refused " + kind)));
    }
}
