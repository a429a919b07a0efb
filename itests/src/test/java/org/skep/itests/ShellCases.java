package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.skep.api.testing.Requirement.SCRIPT;
import static org.skep.api.testing.Requirement.SSH;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.testing.FreePort;
import org.skep.api.testing.Requires;
import org.skep.itests.ProcessRunner.Result;

/** Tests the shell at the prompt, through the OpenSSH client, through {@code skep}, and in batches. */
abstract class ShellCases extends SharedNodeCases {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @TempDir
    private static Path directory;

    ShellCases(SkepNode node) {
        super(node);
    }

    @BeforeAll
    void start() {
        node.init();
    }

    @Test
    void versionShowsTheCommitOfTheBuild() throws IOException {
        String commit = Files.readString(Distribution.unpack().apiJar().resolveSibling("commit"));

        assertThat(commit).matches("([0-9a-f]{12}(-dirty)?|unknown)\n");
        assertThat(node.skep("version").expectSuccess()).containsPattern("Git commit: +" + commit);
    }

    @Test
    @Requires(SSH)
    void sshCommandHasSeparateStdoutStderrAndStatus() {
        Result good = node.ssh("node", "ls");
        assertThat(good.expectSuccess()).contains("HOSTNAME", "Leader");
        assertThat(good.err()).isEmpty();

        Result failed = node.ssh("service", "inspect", "nosuch");
        assertThat(failed.status()).isEqualTo(1);
        assertThat(failed.out().strip()).isIn("", "[]");
        assertThat(failed.err().lines()).hasSize(1).first().asString().contains("nosuch");

        Result wrong = node.ssh("service", "ls", "--no-such-flag");
        assertThat(wrong.status()).isEqualTo(2);
        assertThat(wrong.err()).contains("--no-such-flag");
    }

    @Test
    @Requires(SSH)
    void standardInputReachesCommandsThatReadIt() {
        Path key = node.stateDir().resolve("ssh/client_key");

        node.sshAs("local", key, "listen 8080\n", "config", "create", "app.conf", "-")
                .expectSuccess();
        node.skepWithInput("x=1\n", "config", "create", "other.conf", "-").expectSuccess();

        assertThat(node.skep("config", "ls", "--format", "{{.Name}}").lines()).contains("app.conf", "other.conf");
    }

    @ParameterizedTest
    @CsvSource({
        "docker node ls -q, 1",
        "swarmctl node ls -q, 1",
        "node ls -q | wc -l, 1",
        "node ls | head -1, 1",
        "echo b; echo a, 2",
        "echo a && echo b, 2"
    })
    @Requires(SSH)
    void linesHaveTheShapesPeopleKnow(String line, int lines) {
        assertThat(node.ssh(line).expect(0).lines()).hasSize(lines);
    }

    @Test
    @Requires(SSH)
    void failureStopsCommandChain() {
        Result chain = node.ssh("service inspect nosuch && echo never");

        assertThat(chain.status()).isEqualTo(1);
        assertThat(chain.out()).doesNotContain("never");
    }

    @ParameterizedTest
    @CsvSource({
        "nod ls, node",
        "service lss, ls",
        "srvice ls, service",
        "service create --replica 2 x y, --replicas",
        "docker ps, service ps"
    })
    @Requires(SSH)
    void unknownWordsSuggestTheNearest(String line, String suggestion) {
        Result result = node.ssh(line);

        assertThat(result.status()).isEqualTo(2);
        assertThat(result.err()).contains(suggestion);
    }

    @Test
    void batchStopsAtFirstFailureAndReportsLine() {
        String batch =
                "# two good lines\nvolume create b1\n\nvolume create b2\nservice inspect nosuch\nvolume create b3\n";

        Result stopped = node.skepWithInput(batch);
        assertThat(stopped.status()).isEqualTo(1);
        assertThat(stopped.err()).contains("5");
        assertThat(volumes()).contains("b1", "b2").doesNotContain("b3");

        Result kept = node.skepWithInput(batch, "--keep-going");
        assertThat(kept.status()).isEqualTo(1);
        assertThat(volumes()).contains("b3");
    }

    @Test
    void batchFileEchoesCommandsOnRequest() throws IOException {
        Path file = Files.writeString(directory.resolve("batch"), "volume create echoed\n");

        String out = node.skep("-e", "-f", file.toString()).expectSuccess();

        assertThat(out).contains("volume create echoed");
    }

    @Test
    @Requires(SSH)
    void promptWorksOverSsh() throws Exception {
        String screen = typeAtPrompt("docker node ls \\\n--format '{{.Status}}'\nexit\n");

        assertThat(screen).contains("swarm>").contains("Ready");
    }

    @Test
    @Requires(SSH)
    void viewerCanReadButNotWrite() throws Exception {
        Path key = newKey();
        node.skepWithInput(
                        Files.readString(Path.of(key + ".pub")),
                        "user",
                        "add",
                        "vera",
                        "--role",
                        "viewer",
                        "--key",
                        "-")
                .expectSuccess();

        node.sshAs("vera", key, "", "node", "ls").expectSuccess();
        Result refused = node.sshAs("vera", key, "", "volume", "create", "hers");
        assertThat(refused.status()).isEqualTo(1);
        assertThat(refused.err()).contains("operator");
        assertThat(volumes()).doesNotContain("hers");

        node.skep("user", "rm", "vera").expectSuccess();
        assertThat(node.sshAs("vera", key, "", "node", "ls").status()).isEqualTo(255);
    }

    @Test
    @Requires(SSH)
    void rejectsUnauthenticatedClients() throws Exception {
        assertThat(node.sshAs("root", newKey(), "", "node", "ls").status()).isEqualTo(255);

        List<String> password = node.sshCommand("local", newKey(), "-o", "PreferredAuthentications=password");
        password.add("version");
        assertThat(ProcessRunner.run(password).err()).contains("Permission denied (publickey)");
    }

    @Test
    @Requires(SSH)
    void rejectsSshForwarding() throws Exception {
        int port = FreePort.next();
        List<String> forward = node.sshCommand(
                "local",
                node.stateDir().resolve("ssh/client_key"),
                "-o",
                "ExitOnForwardFailure=yes",
                "-N",
                "-R",
                port + ":127.0.0.1:22");

        assertThat(ProcessRunner.run(forward).status()).isEqualTo(255);
    }

    @Test
    @Requires(SSH)
    void auditsEveryCommand() throws Exception {
        node.ssh("volume", "create", "audited").expectSuccess();

        await("the audit line")
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(
                                Files.readAllLines(node.stateDir().resolve("log/audit.log")))
                        .anySatisfy(line -> assertThat(line).contains("local", "127.0.0.1", "volume create audited")));
    }

    @Test
    void interruptedClientReportsThatOperationContinues() throws Exception {
        Path err = directory.resolve("err");
        // Tests that run in the background ignore SIGINT, and the client would inherit that setting.
        List<String> command = new ArrayList<>(List.of("env", "--default-signal=INT"));
        command.addAll(node.skepCommand("service", "create", "--name", "late"));
        command.addAll(List.of("--constraint", "node.labels.none==such", "x", "sleep", "9"));
        Process create = new ProcessBuilder(command).redirectError(err.toFile()).start();
        await("progress").atMost(TIMEOUT).until(() -> Files.readString(err).contains("no suitable node"));

        ProcessRunner.run(List.of("sh", "-c", "kill -INT " + create.pid())).expectSuccess();

        assertThat(create.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(create.exitValue()).isEqualTo(1);
        assertThat(Files.readString(err))
                .endsWith("Operation continuing in background.\nUse `service ps late` to check progress.\n");
        node.skep("service", "rm", "late").expectSuccess();
    }

    @Test
    void clientExitsOnBrokenPipe() {
        node.createService("ticking", "x", "sh", "-c", "while :; do echo tick; sleep 0.1; done");
        String follow = skep("service", "logs", "-f", "ticking") + " | head -n 1";

        assertThat(ProcessRunner.run(List.of("sh", "-c", follow)).expectSuccess())
                .contains("tick");

        node.skep("service", "rm", "ticking").expectSuccess();
    }

    @Test
    void clientDoesNotConsumeStdinOfScript() {
        String loop = "printf 'a\\nb\\n' | while read word; do " + skep("echo", "$word") + "; done";

        assertThat(ProcessRunner.run(List.of("sh", "-c", loop)).expectSuccess()).isEqualTo("a\nb\n");
        assertThat(ProcessRunner.run(List.of("sh", "-c", skep("echo", "closed") + " <&-"))
                        .expectSuccess())
                .isEqualTo("closed\n");
    }

    @Test
    void passesNonAsciiTextWithoutLocale() throws IOException {
        Path file = Files.createDirectories(Distribution.workDirectory("shell").resolve("grüße"))
                .resolve("lines");
        Files.writeString(file, "echo ü\n");
        List<String> command = new ArrayList<>(List.of("env", "-u", "LANG", "-u", "LC_ALL", "-u", "LC_CTYPE"));
        command.addAll(node.skepCommand("echo 'ß'; source '" + file + "'"));

        byte[] out = ProcessRunner.run(command).expectSuccess().getBytes(StandardCharsets.ISO_8859_1);

        assertThat(new String(out, StandardCharsets.UTF_8)).isEqualTo("ß\nü\n");
    }

    @Test
    @Requires(SCRIPT)
    void clientRunsAsBackgroundJobOfTerminal() throws IOException {
        Path out = directory.resolve("out");
        String shell = "bash --norc -ic '" + skep("node", "ls", "-q") + " > " + out + " & wait'";

        ProcessRunner.run(List.of("script", "-qec", shell, "/dev/null")).expectSuccess();

        assertThat(out).content().hasLineCount(1);
    }

    private String skep(String... arguments) {
        return String.join(" ", node.skepCommand(arguments));
    }

    @Test
    @Requires(SSH)
    void completionMenuPreservesCommandLine() throws Exception {
        // The second Tab opens the menu at its first entry, and the first Return selects that entry.
        String screen = typeAtPrompt("node inspect self --\t\t\n '{{.Description.Hostname}}=found'\nexit\n");

        assertThat(screen).contains("=found\r\n");
    }

    @Test
    @Requires(SSH)
    void ignoresEmptyLine() {
        assertThat(node.skep("").expect(0).out()).isEmpty();
        assertThat(node.ssh("node ls --format {{.Status}}\\t{{.Self}}")
                        .expect(0)
                        .out())
                .isEqualTo("Ready\ttrue\n");
    }

    @Test
    void rejectsOneMegabyteLine() {
        Result result = node.skepWithInput("echo " + "x".repeat(1 << 20) + "\n");

        assertThat(result.status()).isEqualTo(2);
        assertThat(result.err().lines()).hasSizeLessThanOrEqualTo(2);
        node.skep("version").expectSuccess();
    }

    @Test
    void rejectsBinaryInput() {
        byte[] noise = new byte[4096];
        new Random(7).nextBytes(noise);

        Result result = node.skepWithInput(noise);

        assertThat(result.status()).isEqualTo(2);
        assertThat(result.err().lines()).hasSizeLessThanOrEqualTo(2);
    }

    private List<String> volumes() {
        return node.skep("volume", "ls", "-q").lines();
    }

    private static Path newKey() throws IOException {
        Path key = Files.createTempDirectory(directory, "key").resolve("id");
        ProcessRunner.run(List.of("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key.toString()))
                .expectSuccess();
        return key;
    }

    private String typeAtPrompt(String keys) throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(node.sshCommand("local", node.stateDir().resolve("ssh/client_key"), "-tt"));
        Path screen = Files.createTempFile(directory, "screen", "");
        Process ssh = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(screen.toFile())
                .start();
        try (OutputStream in = ssh.getOutputStream()) {
            await("a prompt")
                    .atMost(TIMEOUT)
                    .until(() -> Files.readString(screen).contains("swarm>"));
            in.write(keys.replace('\n', '\r').getBytes(StandardCharsets.UTF_8));
            in.flush();
            if (!ssh.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                ssh.destroyForcibly();
                throw new AssertionError("the session did not end:\n" + Files.readString(screen));
            }
        }
        return Files.readString(screen);
    }
}
