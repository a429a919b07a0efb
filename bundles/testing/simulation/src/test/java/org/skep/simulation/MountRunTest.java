package org.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that no generated operation or fault separates a task from the data in its mounts. */
@Tag("slow")
class MountRunTest {

    @Test
    @Tag("seeded")
    void tasksKeepTheirData() throws IOException {
        MountRun.SEEDS
                .check(60)
                .ifPresent(covered -> assertThat(covered)
                        .containsAll(MountFile.STORAGE)
                        .containsAll(MountFile.OTHER_USERS)
                        .contains("blog", "image", "constraint", "rename", "mode"));
    }

    @ParameterizedTest
    @ValueSource(
            longs = {
                100034, 100057, 100176, 100263, 100362, 100364, 100667, 101002, 101090, 101374, 101685, 102704, 300159
            })
    void rareCombinationKeepsData(long seed) throws IOException {
        assertThat(MountRun.SEEDS.run(seed).violations()).isEmpty();
    }
}
