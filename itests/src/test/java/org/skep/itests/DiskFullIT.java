package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.skep.api.testing.Requirement.MOUNTS;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.testing.Requires;
import org.skep.itests.ProcessRunner.Result;

/** When the disk is full, writes are rejected, reads still work, and no data is lost. */
@Requires(MOUNTS)
class DiskFullIT {

    private final Path disk = Distribution.workDirectory("disk");
    private SkepNode node;

    @BeforeEach
    void mount() {
        ProcessRunner.run(List.of("mount", "-t", "tmpfs", "-o", "size=96m", "skep-disk", disk.toString()))
                .expectSuccess();
        node = new SkepNode(disk.resolve("state"), "--runtime", "process");
    }

    @AfterEach
    void unmount() {
        if (node != null) {
            node.close();
            ProcessRunner.run(List.of("umount", "-l", disk.toString()));
        }
    }

    @Test
    void rejectsWritesAndLosesNothing() throws IOException {
        node.start();
        assertThat(node.skep("doctor").expectSuccess())
                .contains("checked 1 node")
                .doesNotContain("is full");
        node.init();
        node.skep("volume", "create", "before").expectSuccess();
        Path filler = fillDisk();

        Result refused = null;
        for (int i = 0; i < 200 && (refused == null || refused.status() == 0); i++) {
            refused = node.skepWithInput("x".repeat(100_000), "config", "create", "big" + i, "-");
        }
        assertThat(refused.status()).isEqualTo(1);
        assertThat(refused.err().lines()).hasSize(1).first().asString().containsIgnoringCase("disk");
        assertThat(node.skep("volume", "ls", "-q").expectSuccess()).contains("before");
        assertThat(node.skep("doctor").expect(1).out()).contains("the disk of " + disk.resolve("state") + " is full");

        Files.delete(filler);
        await("writes succeed after disk space is freed")
                .atMost(Duration.ofSeconds(30))
                .until(() -> node.skep("volume", "create", "after").status() == 0);
        node.kill();
        node.start();
        assertThat(node.skep("volume", "ls", "-q").expectSuccess()).contains("before", "after");
    }

    private Path fillDisk() throws IOException {
        Path filler = disk.resolve("ballast");
        byte[] block = new byte[64 * 1024];
        try (OutputStream out = Files.newOutputStream(filler)) {
            while (true) {
                out.write(block);
            }
        } catch (IOException full) {
            return filler;
        }
    }
}
