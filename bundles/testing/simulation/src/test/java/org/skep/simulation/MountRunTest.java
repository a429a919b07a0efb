package org.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that no generated operation or fault separates a task from the data in its mounts. */
@Tag("seeded")
class MountRunTest {

    @Test
    void tasksKeepTheirData() throws IOException {
        MountRun.SEEDS.check(60).ifPresent(covered -> assertThat(covered)
                .containsAll(MountFile.STORAGE)
                .containsAll(MountFile.OTHER_USERS)
                .contains("blog", "image", "constraint", "rename", "mode"));
    }
}
