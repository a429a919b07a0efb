package org.skep.agent.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class RuntimeHealthTest {

    private long freeMebibytes = 1000;
    private final RuntimeHealth health = new RuntimeHealth(directory -> freeMebibytes << 20);

    private String check(boolean responds, int second) {
        return health.check("docker", responds, List.of(Path.of("/data")), Instant.ofEpochSecond(second));
    }

    @Test
    void ignoresShortFailuresOfTheRuntime() {
        assertThat(List.of(check(false, 0), check(false, 5), check(true, 20), check(false, 40)))
                .containsOnly("");
        assertThat(check(false, 60)).isEqualTo("the docker runtime does not respond");
        assertThat(check(true, 80)).isEmpty();
    }

    @Test
    void fullDiskRecoversOnlyWithAMargin() {
        freeMebibytes = 100;
        assertThat(check(true, 0)).isEmpty();
        freeMebibytes = 63;
        assertThat(check(true, 20)).isEqualTo("the disk of /data is full");
        freeMebibytes = 100;
        assertThat(check(true, 40)).isNotEmpty();
        freeMebibytes = 128;
        assertThat(check(true, 60)).isEmpty();
    }

    @Test
    void invisibleDirectoryIsNotFull() {
        assertThat(RuntimeHealth.measureFreeBytes(Path.of("/nowhere/docker"))).isEqualTo(Long.MAX_VALUE);
    }
}
