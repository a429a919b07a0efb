package org.skep.volume.nfs;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.skep.api.mount.Mounter;
import org.skep.api.mount.Origin;
import org.skep.api.mount.SystemMounter;

class KernelMounterTest {

    private static Mounter failing(String message) {
        return new SystemMounter(
                List.of("sh", "-c", "echo " + message + "; exit 1"),
                List.of(),
                Path.of("/dev/null"),
                Duration.ofMinutes(1));
    }

    private static void mount(String error) throws InterruptedException {
        new KernelMounter(failing(error), failing("helper"), "127.0.0.1", "nfs", Optional.empty())
                .mount(new Origin("nfs", ":/", List.of()), Path.of("unused"));
    }

    @Test
    void negotiatesAVersionOnlyAfterARefusal() {
        assertThatThrownBy(() -> mount("Protocol not supported")).hasMessageEndingWith("helper");
        assertThatThrownBy(() -> mount("Connection timed out")).hasMessage("Connection timed out");
        assertThatThrownBy(() -> mount("no answer in 60 s")).hasMessage("no answer in 60 s");
    }
}
