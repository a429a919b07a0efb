package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.RUNNING_ENGINE;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.skep.api.testing.Requires;
import org.skep.itests.ProcessRunner.Result;

/** Container requests from the Docker CLI are proxied to the Docker Engine of the connected node. */
@Requires(RUNNING_ENGINE)
class DockerEngineIT {

    private static final String NAME = "skep-it-" + ProcessHandle.current().pid();

    private static SkepNode node;

    @BeforeAll
    static void start() {
        node = new SkepNode(Distribution.workDirectory("engine").resolve("state"), "--runtime", "docker");
        node.start();
    }

    @AfterAll
    static void stop() {
        if (node != null) {
            ProcessRunner.run(List.of("docker", "rm", "--force", NAME));
            ProcessRunner.run(List.of("docker", "rmi", "--force", NAME));
            node.close();
        }
    }

    @Test
    void streamsAllInputAndOutput() {
        byte[] lines = "line\n".repeat(200_000).getBytes(StandardCharsets.US_ASCII);
        assertThat(node.docker(lines, "run", "--rm", "-i", "busybox", "wc", "-l")
                        .expectSuccess())
                .isEqualTo("200000\n");

        Result failed = node.docker("run", "--rm", "busybox", "sh", "-c", "seq 100000; echo oh >&2; exit 7");
        assertThat(failed.expect(7).lines()).hasSize(100_000);
        assertThat(failed.err()).isEqualTo("oh\n");
    }

    @Test
    void createsInspectsAndRemovesContainers() {
        byte[] dockerfile = "FROM busybox\nCMD echo hello; sleep 1000\n".getBytes(StandardCharsets.US_ASCII);
        node.docker(dockerfile, "build", "--tag", NAME, "-").expectSuccess();
        node.docker("run", "--detach", "--name", NAME, NAME).expectSuccess();

        node.docker("exec", NAME, "sh", "-c", "exit 3").expect(3);
        assertThat(node.docker("ps", "--filter", "name=" + NAME, "--format", "{{.Image}}")
                        .expectSuccess())
                .isEqualTo(NAME + "\n");
        assertThat(node.docker("cp", NAME + ":/etc/passwd", "-").expectSuccess())
                .contains("root:x:0:0");
        node.docker("rm", "--force", NAME).expectSuccess();
        assertThat(node.docker("logs", NAME).expect(1).err()).contains("No such container");
    }
}
