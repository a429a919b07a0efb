package org.skep.reboot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RebootRequirementTest {

    @Test
    void kernelThatWasInstalledAfterTheBootRequiresAReboot(@TempDir Path root) throws Exception {
        Files.createFile(Files.createDirectory(root.resolve("boot")).resolve("vmlinuz-6.1.0-40"));
        Path stat = Files.createDirectory(root.resolve("proc")).resolve("stat");

        Files.writeString(stat, "cpu 1\nbtime 1000\n");
        assertThat(new RebootRequirement(root).exists()).isTrue();

        Files.writeString(stat, "cpu 1\nbtime 99999999999\n");
        assertThat(new RebootRequirement(root).exists()).isFalse();
    }

    @Test
    void readsTheAnswerOfDnf(@TempDir Path root) throws Exception {
        Path dnf = Files.createDirectories(root.resolve("usr/bin")).resolve("dnf");
        Files.writeString(dnf, "#!/bin/sh\ncat \"$0.out\"; exit 1\n").toFile().setExecutable(true);

        Files.writeString(dnf.resolveSibling("dnf.out"), "Reboot is required to fully utilize these updates.");
        assertThat(new RebootRequirement(root).exists()).isTrue();

        Files.writeString(dnf.resolveSibling("dnf.out"), "No such command: needs-restarting.");
        assertThatThrownBy(new RebootRequirement(root)::exists)
                .hasMessageContainingAll("No such command", "dnf-plugins-core");

        Files.writeString(dnf, "#!/bin/sh\n");
        assertThat(new RebootRequirement(root).exists()).isFalse();
    }
}
