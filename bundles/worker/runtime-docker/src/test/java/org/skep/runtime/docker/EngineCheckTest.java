package org.skep.runtime.docker;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.model.Info;
import org.junit.jupiter.api.Test;

class EngineCheckTest {

    @Test
    void reportsOnlyAMissingMemoryControllerAndASnap() {
        assertThat(EngineCheck.check(new Info().withMemoryLimit(true).withDockerRootDir("/var/lib/docker")))
                .isEmpty();
        assertThat(EngineCheck.check(new Info().withMemoryLimit(false)))
                .singleElement()
                .asString()
                .contains("cgroup_enable=memory");
        assertThat(EngineCheck.check(new Info().withDockerRootDir("/var/snap/docker/common")))
                .singleElement()
                .asString()
                .contains("as a snap");
    }
}
