package org.skep.volume.nfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.IPROUTE;
import static org.skep.api.testing.Requirement.MOUNTS;
import static org.skep.api.testing.Requirement.NFS;
import static org.skep.api.testing.Requirement.TUN_DEVICE;
import static org.skep.api.testing.Requirement.USER_MODE_LINUX;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.testing.Requires;

/** Tests the driver against a real kernel and NFS server, in a dedicated guest. See {@code src/test/guest/run}. */
@Requires({MOUNTS, TUN_DEVICE, IPROUTE, NFS, USER_MODE_LINUX})
class RealMountIT {

    private static final long LIMIT_SECONDS = 300;

    @TempDir
    Path scratch;

    @Test
    void mountsUsesAndUnmounts() throws Exception {
        Path export = Files.createDirectories(scratch.resolve("export"));
        Files.writeString(export.resolve("from-server"), "hello guest");
        Files.createSymbolicLink(
                export.resolve("link"),
                Files.createDirectory(export.resolve("sub")).getFileName());
        Path hosts = Files.writeString(scratch.resolve("hosts"), "10.98.7.1 my_nas\n");
        Path output = scratch.resolve("output");
        Process guest = new ProcessBuilder(
                        "src/test/guest/run",
                        scratch.toString(),
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx128m",
                        "-Djdk.net.hosts.file=" + hosts,
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Guest.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(guest.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS))
                    .as("the guest ends")
                    .isTrue();
        } finally {
            guest.destroy();
            guest.waitFor(60, TimeUnit.SECONDS);
        }
        String guestOutput = Files.readString(output, StandardCharsets.UTF_8);
        assertThat(guest.exitValue()).as(guestOutput).isZero();
        assertThat(guestOutput).contains("all guest checks passed");
        assertThat(export.resolve("from-guest")).hasContent("hello server");
    }
}
