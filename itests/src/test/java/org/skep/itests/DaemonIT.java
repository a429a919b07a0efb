package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.skep.api.testing.Requirement.SCRIPT;

import java.io.IOException;
import java.io.Writer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.testing.Requires;
import org.skep.itests.ProcessRunner.Result;

/** Tests how the daemon starts, fails to start and stops. */
class DaemonIT {

    private final SkepNode node =
            new SkepNode(Distribution.workDirectory("daemon").resolve("state"), "--runtime", "process");

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void changesTheLogLevelWithoutARestart() {
        try (SkepNode running = SkepNode.started("log-level")) {
            assertThat(running.log()).doesNotContain(" DEBUG ");

            running.skep("node log-level self debug").expectSuccess();
            running.init();

            assertThat(running.log()).contains(" DEBUG ");
            running.leave();
        }
    }

    @Test
    void printsVersion() {
        Result result = ProcessRunner.run(List.of(Distribution.unpack().skepd(), "--version"));

        assertThat(result.expectSuccess()).startsWith("skepd ");
    }

    @Test
    void acceptsSmallerHeap() {
        Result result = ProcessRunner.run(
                List.of(Distribution.unpack().skepd(), "--version"), new byte[0], Map.of("SKEPD_OPTS", "-Xmx40m"));

        assertThat(result.expectSuccess()).startsWith("skepd ");
    }

    @Test
    void helpListsEveryFlag() {
        Result result = ProcessRunner.run(List.of(Distribution.unpack().skepd(), "--help"));

        assertThat(result.expectSuccess())
                .contains(
                        "--state-dir",
                        "--hostname",
                        "--ssh-addr",
                        "--runtime",
                        "--docker-host",
                        "--label",
                        "--log-level",
                        "--help",
                        "--version");
    }

    @ParameterizedTest
    @CsvSource({
        "--no-such-flag, --no-such-flag",
        "--runtime=podman, podman",
        "--ssh-addr=nowhere, nowhere",
        "--ssh-addr=127.0.0.1:99999, 99999",
        "--label=novalue, novalue",
        "--log-level=loud, loud",
        "--docker-host=gopher://x, gopher",
        "--hostname=a b, a b",
        "--state-dir=~/skep, ~/skep"
    })
    void aBadFlagIsOneLineThatNamesIt(String flag, String named) {
        Result result = ProcessRunner.run(List.of(Distribution.unpack().skepd(), flag));

        assertThat(result.status()).isEqualTo(2);
        assertThat(result.err().lines()).hasSize(1).first().asString().contains(named);
    }

    @Test
    void secondDaemonReportsOwnerOfStateDirectory() {
        node.start();

        Result second = node.skepd();

        assertThat(second.status()).isNotZero();
        assertThat(second.err().lines())
                .hasSize(1)
                .first()
                .asString()
                .contains(node.stateDir().toString())
                .contains(Long.toString(node.pid()));
        assertThat(node.isRunning()).isTrue();
    }

    @Test
    void reportsPortInUseInOneLine() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Result result = ProcessRunner.run(List.of(
                    Distribution.unpack().skepd(),
                    "--state-dir",
                    node.stateDir().toString(),
                    "--ssh-addr",
                    "127.0.0.1:" + taken.getLocalPort()));

            assertThat(result.status()).isNotZero();
            assertThat(result.err()).contains("127.0.0.1:" + taken.getLocalPort());
            assertThat(result.err()).doesNotContain("Exception");
        }
    }

    @Test
    void sigtermStopsWithinTenSecondsAndLosesNothing() {
        node.start();
        node.init();
        node.skep("volume", "create", "kept").expectSuccess();

        assertThat(node.stop()).isIn(0, 143);
        node.start();

        assertThat(node.skep("volume", "ls", "-q").expectSuccess()).contains("kept");
    }

    @Test
    @Requires(SCRIPT)
    void promptKeepsTypedInputAcrossDaemonRestart(@TempDir Path directory) throws Exception {
        node.start();
        Path screen = directory.resolve("screen");
        String command = "env TERM=xterm " + String.join(" ", node.skepCommand());
        Process client = new ProcessBuilder("script", "-qfc", command, "/dev/null")
                .redirectOutput(screen.toFile())
                .start();
        try (Writer keys = client.outputWriter(StandardCharsets.UTF_8)) {
            awaitScreenText(screen, "swarm> ");
            type(keys, "echo half");
            awaitScreenText(screen, "echo half");

            node.stop();
            awaitScreenText(screen, "lost the connection to skepd");
            node.start();
            awaitScreenText(screen, "connected again");
            type(keys, "-typed\r");

            awaitScreenText(screen, "half-typed\r\n");
            type(keys, "exit\r");
            assertThat(client.waitFor(20, TimeUnit.SECONDS)).isTrue();
        } finally {
            client.destroy();
        }
    }

    private static void type(Writer keys, String text) throws IOException {
        keys.write(text);
        keys.flush();
    }

    private static void awaitScreenText(Path screen, String text) {
        await(text)
                .atMost(Duration.ofSeconds(20))
                .until(() -> Files.readString(screen).contains(text));
    }

    @Test
    void keyFilesAreReadableOnlyByOwner() throws IOException {
        node.start();

        for (String key : List.of("ssh/host_key", "ssh/client_key")) {
            assertThat(Files.getPosixFilePermissions(node.stateDir().resolve(key)))
                    .as(key)
                    .extracting(Enum::name)
                    .containsExactlyInAnyOrder("OWNER_READ", "OWNER_WRITE");
        }
    }

    @Test
    void clientExplainsHowToStartDaemon() {
        Result result = ProcessRunner.run(
                List.of(
                        Distribution.unpack().skep(),
                        "--state-dir",
                        node.stateDir().toString(),
                        "node",
                        "ls"),
                new byte[0],
                Map.of());

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.err().lines())
                .hasSize(1)
                .first()
                .asString()
                .contains(node.stateDir().toString(), "skepd");
    }
}
