package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.IPROUTE;
import static org.skep.api.testing.Requirement.MOUNTS;
import static org.skep.api.testing.Requirement.NFS;
import static org.skep.api.testing.Requirement.TUN_DEVICE;
import static org.skep.api.testing.Requirement.USER_MODE_LINUX;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.skep.api.testing.Requires;
import org.skep.itests.ProcessRunner.Result;

/**
 * Tests a service with a real NFS mount. The machine's kernel may lack NFS support, so the node runs in a guest (see
 * {@code plugins-volume-nfs/src/test/guest/run}) and the server runs outside.
 */
@Requires({MOUNTS, TUN_DEVICE, IPROUTE, NFS, USER_MODE_LINUX})
class NfsIT {

    private static Result runInGuest(Path scratch, String script) {
        Path sources = Distribution.sources();
        return ProcessRunner.run(
                List.of(
                        sources.resolve("plugins-volume-nfs/src/test/guest/run").toString(),
                        scratch.toString(),
                        sources.resolve("itests/src/test/guest/" + script).toString(),
                        Distribution.unpack().home().toString()),
                new byte[0],
                Map.of(),
                Duration.ofMinutes(10));
    }

    @Test
    void taskLosesNoWritesAndBlocksNothingElseWhileItsServerFails() throws IOException {
        Path scratch = Distribution.workDirectory("nfs-faults");

        runInGuest(scratch, "nfs-faults").expectSuccess();

        assertThat(Files.readAllLines(scratch.resolve("export/lines")))
                .doesNotHaveDuplicates()
                .containsAll(Files.readAllLines(scratch.resolve("out/written")));
        assertThat(Files.getAttribute(scratch.resolve("squashed/file"), "unix:uid"))
                .isEqualTo(65534);
    }

    @Test
    void serviceStoresDataOnNfsServer() throws IOException {
        Path scratch = Distribution.workDirectory("nfs");

        String guestResult = runInGuest(scratch, "nfs").expectSuccess();
        assertThat(scratch.resolve("export/x")).content().startsWith("hello from ");
        assertThat(scratch.resolve("export/y")).hasContent("hello from a stack");
        assertThat(guestResult)
                .contains("mounted while the service runs: 1", "mounted after the service: 0", "Node left the swarm.")
                .containsPattern(
                        Pattern.compile("loser\\.1 .*\"cannot mount volume 'lost' from 10\\.98\\.7\\.1:/nowhere: .*"
                                + "No such file or directory\""));
        assertThat(Files.readAllLines(scratch.resolve("out/status"))).containsExactly("0");
    }
}
