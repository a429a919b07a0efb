package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.skep.api.testing.Requirement.CURL;
import static org.skep.api.testing.Requirement.HAPROXY;
import static org.skep.api.testing.Requirement.MOUNTS;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.testing.FreePort;
import org.skep.api.testing.Requires;

/** Tests {@code skep-sandbox}. {@link QuickStartIT} covers the commands of the manual. */
class SandboxIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Sandbox sandbox;

    SandboxIT() throws IOException {
        sandbox = new Sandbox(Distribution.unpack());
    }

    @AfterEach
    void removeSandbox() {
        sandbox.close();
        sandbox.assertLeftNothing();
    }

    @Test
    void killedNodeLosesItsTasksAndRemovalFindsTasksWithoutDaemon() throws IOException {
        sandbox.run("skep-sandbox start --nodes 1").expectSuccess();
        assertThat(sandbox.run("skep-sandbox start").expect(1).err()).contains("a sandbox already exists");
        // One child leaves the task's session and its parent. The task itself clears its variables.
        Path pids = sandbox.root().resolve("pids");
        sandbox.onManager("""
                echo secret | skep secret create password -
                skep service create -d --name escape --secret password --restart-delay 0s x sh -c \\
                    '(setsid sleep 1000 & echo $! >>%1$s); echo $$ >>%1$s; exec env -i sleep 1000'
                """.formatted(pids));
        List<String> first = awaitLines(pids, 2);
        List<Path> memory = sandbox.memoryDirectories();
        assertThat(memory).singleElement().satisfies(path -> assertThat(path).isNotEmptyDirectory());

        sandbox.run("skep-sandbox kill node1").expectSuccess();

        assertThat(first).noneMatch(SandboxIT::isRunning);
        assertThat(sandbox.run("skep-sandbox ls").expectSuccess()).containsPattern("node1 +Stopped");
        assertThat(sandbox.run("skep-sandbox ssh node1").expect(1).err()).contains("skep-sandbox restart node1");

        sandbox.run("skep-sandbox restart node1").expectSuccess();
        List<String> second = awaitLines(pids, 4).subList(2, 4);
        String daemon =
                Files.readString(sandbox.directory().resolve("node1/lock")).strip();
        sandbox.run("kill -9 " + daemon).expectSuccess();
        assertThat(second).allMatch(SandboxIT::isRunning);

        sandbox.run("skep-sandbox rm").expectSuccess();

        assertThat(second).noneMatch(SandboxIT::isRunning);
        assertThat(memory.get(0)).doesNotExist();
    }

    @Test
    @Requires(CURL)
    void guidesANewUser() throws IOException {
        sandbox.run("skep-sandbox start --nodes 1").expectSuccess();
        assertThat(sandbox.run("skep --state-dir /missing node ls").expect(1).err())
                .contains("skep-sandbox env");
        assertThat(sandbox.run("skep-sandbox ssh node1 network create -d overlay net")
                        .expect(1)
                        .err())
                .contains("--containers");
        assertThat(sandbox.onManager(
                        "echo 'services: {a: {image: alpine, command: sleep 9}}' | skep stack deploy -d -c - app 2>&1"))
                .contains("ignores the image alpine");
        assertThat(sandbox.run("skep-sandbox env --docker").expect(1).err()).contains("--containers");

        int port = FreePort.next();
        try (ServerSocket other = new ServerSocket(port, 0, InetAddress.getLoopbackAddress())) {
            assertThat(sandbox.run("skep-sandbox ssh node1 source --var PORT=" + port + " examples/hello/hello.skep")
                            .expect(0)
                            .err())
                    .contains("not published at localhost:" + port + ": another program");
        }
        String request = "curl -s --noproxy '*' localhost:" + port;
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(sandbox.run(request).out()).startsWith("Hello from"));
        sandbox.assertListensOnlyOnLoopback();

        sandbox.onManager("skep service rm hello");
        // Status 7 means that the connection was refused.
        await().atMost(TIMEOUT).untilAsserted(() -> sandbox.run(request).expect(7));
    }

    @Test
    void restartOpensPortsAfterRebootOfTheMachine() throws IOException {
        startOnHighSubnet();
        sandbox.killProcesses();
        assertThat(sandbox.run("skep-sandbox ports").expect(1).err()).contains("skep-sandbox restart node1");

        sandbox.run("skep-sandbox restart node1").expectSuccess();

        int port = FreePort.next();
        assertThat(sandbox.onManager("skep service create -d --name web -p " + port + ":80 host sleep 1000 2>&1"))
                .contains("is published at localhost:" + port);
    }

    /** The sandboxes of parallel tests take the lowest free subnet, so they would take a low subnet during a reboot. */
    private void startOnHighSubnet() throws IOException {
        List<ServerSocket> reservations = new ArrayList<>();
        try {
            for (int number = 10; number < 100; number++) {
                // A new sandbox skips a subnet in which the port of any possible node, such as node9, is in use.
                InetAddress node9 = InetAddress.getByName("127.0." + number + ".9");
                try {
                    reservations.add(new ServerSocket(12000 + 10 * number, 1, node9));
                } catch (BindException e) {
                    // Another sandbox is taking this subnet.
                }
            }
            sandbox.run("skep-sandbox start --nodes 1").expectSuccess();
        } finally {
            for (ServerSocket reservation : reservations) {
                reservation.close();
            }
        }
    }

    @Test
    void stoppedSandboxKeepsItsAddresses() throws IOException {
        sandbox.run("skep-sandbox start --nodes 1; skep-sandbox kill node1").expectSuccess();

        try (Sandbox other = new Sandbox(Distribution.unpack())) {
            other.run("skep-sandbox start --nodes 1").expectSuccess();

            assertThat(other.address("node1")).isNotEqualTo(sandbox.address("node1"));
        }
    }

    @Test
    void removalCleansUpAfterKilledStart() throws Exception {
        Process start = new ProcessBuilder(sandbox.command("exec skep-sandbox start --nodes 2")).start();
        await().atMost(TIMEOUT).until(() -> Files.exists(sandbox.directory().resolve("node2/lock")));
        start.destroyForcibly().waitFor();
        assertThat(sandbox.processes()).isNotEmpty();

        assertThat(sandbox.run("skep-sandbox rm").expectSuccess()).startsWith("Removed the sandbox");

        sandbox.assertLeftNothing();
    }

    @Test
    void removalRefusesContainerNodesWithoutAnId() throws IOException {
        Path settings = Files.writeString(
                Files.createDirectory(sandbox.directory()).resolve("sandbox"),
                "nodes=1\nengine=unix://" + sandbox.root() + "/missing.sock\nimage=sha256:1\n");

        assertThat(sandbox.run("skep-sandbox rm").expect(1).err()).contains("its settings have no ID");

        Files.delete(settings);
    }

    @Test
    void removalWithoutADirectoryReportsAnUnreachableEngine() {
        assertThat(sandbox.run("DOCKER_HOST=unix://" + sandbox.root() + "/missing.sock skep-sandbox rm")
                        .expect(0)
                        .err())
                .contains("Container nodes were not searched for", "missing.sock");
    }

    @Test
    void failedStartNamesTheCauseAndLeavesNothing() {
        assertThat(sandbox.run("SKEPD_OPTS=-XX:+Missing skep-sandbox start")
                        .expect(1)
                        .err())
                .contains("node1 cannot start", "Unrecognized VM option 'Missing'");

        sandbox.assertLeftNothing();
    }

    @Test
    void refusesAnOlderJava(@TempDir Path jdk) throws IOException {
        Files.copy(
                Path.of("/bin/false"),
                Files.createDirectory(jdk.resolve("bin")).resolve("java"),
                StandardCopyOption.COPY_ATTRIBUTES);
        Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"21.0.9\"\n");

        assertThat(sandbox.run("JAVA_HOME=" + jdk + " skep-sandbox start")
                        .expect(1)
                        .err())
                .contains("Java 25 or later is required, but " + jdk + "/bin/java is older");
    }

    @ParameterizedTest
    @CsvSource({"start, is not empty", "rm, is not a sandbox"})
    void keepsDirectoryThatIsNoSandbox(String command, String error) throws IOException {
        Path file = Files.writeString(
                Files.createDirectory(sandbox.root().resolve("work")).resolve("notes"), "mine");

        assertThat(sandbox.run("SKEP_SANDBOX_DIR=" + file.getParent() + " skep-sandbox " + command)
                        .expect(1)
                        .err())
                .contains(error);

        assertThat(file).hasContent("mine");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "start --nodes 10 | 2 | invalid --nodes '10'",
                "start --runtime docker --nodes 3 | 2 | only one node",
                "start --node 3 | 2 | unknown option: node",
                "start --image node | 2 | --image requires --containers",
                "start --containers --share /etc | 1 | cannot share '/etc'",
                "start --containers --share /missing | 1 | there is no such directory",
                "load | 2 | requires the name of an image",
                "kill | 2 | requires the name of a node",
                "ls | 1 | run 'skep-sandbox start'"
            })
    void rejectsInvalidCommands(String command, int status, String error) {
        assertThat(sandbox.run("skep-sandbox " + command).expect(status).err()).contains(error);
    }

    @Test
    @Requires(MOUNTS)
    void removalKeepsTheDataOfMountedVolumes() throws IOException {
        Path data = Files.writeString(
                Files.createDirectory(sandbox.root().resolve("server")).resolve("rows"), "kept");
        sandbox.run("skep-sandbox start --nodes 1").expectSuccess();
        Path mount = Files.createDirectories(sandbox.directory().resolve("node1/mounts/shared"));

        sandbox.run("unshare --mount sh -ec 'mount --bind %s %s; skep-sandbox rm'".formatted(data.getParent(), mount))
                .expectSuccess();

        assertThat(data).hasContent("kept");
    }

    @Test
    @Requires({HAPROXY, CURL})
    @LongTest
    void eachNodeServesRoutesOnItsOwnAddress() {
        int http = FreePort.next();
        sandbox.run("skep-sandbox start --nodes 2").expectSuccess();
        sandbox.onManager("""
                skep plugin set ingress http-port=%d https-port=%d
                skep --var PORT=%d -f examples/hello/hello.skep
                skep service update --route-add hello.test:8080,tls=off hello
                """.formatted(http, http + 1, FreePort.next()));

        for (String node : List.of("node1", "node2")) {
            String request = "curl -s --noproxy '*' -H 'Host: hello.test' http://" + sandbox.address(node) + ":" + http;
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(sandbox.run(request).out()).startsWith("Hello from"));
            assertThat(sandbox.run("skep-sandbox ssh " + node + " info").expectSuccess())
                    .doesNotContain("cannot listen");
        }
        sandbox.assertListensOnlyOnLoopback();

        String killed = "curl -s --noproxy '*' http://" + sandbox.address("node2") + ":" + http;
        sandbox.run("skep-sandbox kill node2").expectSuccess();
        // Status 7 means that the connection was refused, so the node's HAProxy has ended too.
        sandbox.run(killed).expect(7);
    }

    private static List<String> awaitLines(Path file, int count) {
        return await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> Files.readAllLines(file), lines -> lines.size() == count);
    }

    /** A zombie has no command line. */
    private static boolean isRunning(String pid) {
        return !Sandbox.procFile(pid + "/cmdline").isEmpty();
    }
}
