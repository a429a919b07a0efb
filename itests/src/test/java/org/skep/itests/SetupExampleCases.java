package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.testing.FreePort;
import org.skep.api.testing.Requirement;
import org.skep.api.testing.Requires;

/** Runs the example of the guide to batch files. */
@Requires({Requirement.SSH, Requirement.RESTIC})
abstract class SetupExampleCases extends SharedNodeCases {

    private static final String STATE = "service inspect hello_greeter; secret inspect backup-password;"
            + " config inspect greeting; stack history hello --format '{{.Revision}}'; user ls; notifier ls -q;"
            + " backup-target ls -q";

    SetupExampleCases(SkepNode node) {
        super(node);
    }

    @Test
    void secondRunChangesNothing(@TempDir Path directory) throws IOException {
        Path key = directory.resolve("key");
        ProcessRunner.run(List.of("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key.toString()))
                .expectSuccess();
        Path file = Distribution.sources().resolve("examples/setup/setup.skep");
        List<String> variables = List.of(
                "--var=ADDRESS=127.0.0.1:" + FreePort.next(),
                "--var=ADMIN_KEY="
                        + Files.readString(directory.resolve("key.pub")).strip(),
                "--var=ALERT_URL=http://127.0.0.1:" + FreePort.next() + "/hook",
                "--var=BACKUP_PASSWORD=hunter2; it's long",
                "--var=REPOSITORY=" + directory.resolve("backups"),
                "--var=TEAM=R&D");
        assertThat(node.skep("--check", "-f", file.toString(), variables.get(0))
                        .expect(2)
                        .err())
                .contains("line 5: unknown variable: ADMIN_KEY", "unknown variable: TEAM");
        assertThat(node.skep("--check", "swarm", "init").expect(2).err()).contains("only to a batch");
        node.skep(arguments(variables, "--check", "-f", file.toString())).expectSuccess();
        node.skep(
                        "--check",
                        "--var=KEY=" + key,
                        "--var=HOST2=root@host2",
                        "--var=HOST3=root@host3",
                        "--var=HOST4=root@host4",
                        "-f",
                        file.resolveSibling("hosts.skep").toString())
                .expectSuccess();
        assertThat(node.skep("info").out()).contains("inactive");

        node.skep(arguments(variables, "-f", file.toString())).expectSuccess();
        await().atMost(Duration.ofMinutes(1))
                .until(() -> node.skep("service logs hello_greeter").out().contains("Hello from R&D"));
        String before = node.skep(STATE).expectSuccess();

        String source = variables.stream()
                .map(flag -> "'" + flag.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" ", "source ", " -"));
        ProcessRunner.Result second = node.sshAs("admin", key, Files.readString(file), source);

        second.expectSuccess();
        assertThat(second.err()).doesNotContain("differs");
        assertThat(node.skep(STATE).expectSuccess()).isEqualTo(before);
        assertThat(Files.readString(node.stateDir().resolve("log/audit.log")) + node.log())
                .doesNotContain("hunter2");
    }

    private static String[] arguments(List<String> variables, String... rest) {
        return Stream.concat(variables.stream(), Stream.of(rest)).toArray(String[]::new);
    }
}
