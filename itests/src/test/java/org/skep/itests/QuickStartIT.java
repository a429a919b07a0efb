package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.skep.api.testing.Requirement.CURL;
import static org.skep.api.testing.Requirement.RUNNING_ENGINE;
import static org.skep.api.testing.Requirement.SSH;
import static org.skep.api.testing.Requirement.TMUX;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.skep.api.testing.FreePort;
import org.skep.api.testing.Requires;

/** Runs {@code ./quickstart}, and the commands of the README and of "Getting started". */
class QuickStartIT {

    /** The basic tests also run on a system without curl. */
    private static final String CURL_FUNCTION = """
            curl() { local address=${1#http://}; address=${address%/}
                { printf 'GET / HTTP/1.0\\r\\n\\r\\n' >&3; cat <&3; } 3<>"/dev/tcp/${address/://}"; }
            """;

    private final Sandbox sandbox;

    QuickStartIT() throws IOException {
        sandbox = new Sandbox(Distribution.built());
    }

    @AfterEach
    void removeSandbox() {
        sandbox.close();
    }

    @Test
    @Tag("basic")
    void readmeWorksAsWritten() throws IOException {
        assertThat(follow(CURL_FUNCTION + ManualCommands.between("README.md", "# Skep", "## License")))
                .contains(
                        "without isolation",
                        "Hello from hello.",
                        "Node node2 promoted",
                        "Manager node2 demoted",
                        "scratch 1.0.0 runs on 3 of 3 nodes");
        sandbox.assertLeftNothing();
    }

    @Test
    @Requires(CURL)
    void gettingStartedWorksAsWritten() throws IOException {
        assertThat(follow(ManualCommands.between(
                        ManualCommands.GETTING_STARTED, "# Getting started", ManualCommands.SECOND_PART)))
                .containsSubsequence(
                        "Hello from hello.",
                        "GET / HTTP/1.1",
                        "Node node3 promoted",
                        "runs on 3 of 3 nodes",
                        "Hi from hello.",
                        "hello scaled to 4",
                        "Manager node1 demoted");
        sandbox.assertLeftNothing();
    }

    @Test
    @Requires({TMUX, SSH, CURL})
    @LongTest
    void tourEndsAtPromptWithWorkingAddresses() {
        try (TmuxTerminal terminal = new TmuxTerminal(sandbox.root(), 200, 400, sandbox.command("./quickstart"))) {
            String screen = terminal.awaitScreen(Duration.ofMinutes(5), "\nswarm>|Removed the sandbox");
            assertThat(screen)
                    .containsSubsequence(
                            "-f examples/hello/hello.skep",
                            "Hello from hello.",
                            "Node node3 promoted",
                            "runs on 3 of 3 nodes",
                            "| stored in a scratch volume",
                            "skep-sandbox kill",
                            "Hello from hello.",
                            "hello scaled to 4",
                            "skep-sandbox restart",
                            "demoted in the swarm",
                            "./quickstart --containers",
                            "\nswarm>");
            String curl = "curl -fsS --noproxy '*' ";
            assertThat(sandbox.run(valueOf("SSH", screen) + " node ls --format {{.Status}}")
                            .expectSuccess())
                    .isEqualTo("Ready\n".repeat(3));
            assertThat(sandbox.run(curl + valueOf("Dashboard", screen)).expectSuccess())
                    .contains("<title>Skep");
            assertThat(sandbox.run(curl + valueOf("Service", screen)).expectSuccess())
                    .startsWith("Hello from");
            sandbox.assertListensOnlyOnLoopback();

            terminal.type("exit\r");
            terminal.awaitScreen("Removed the sandbox");
        }
        // The terminal's own processes end a moment later.
        await().atMost(Duration.ofMinutes(1)).untilAsserted(sandbox::assertLeftNothing);
    }

    @Test
    @Requires(RUNNING_ENGINE)
    @LongTest
    void tourRunsContainersOnOneNodeAndRemovesThem() {
        String output = sandbox.run("./quickstart --runtime docker").expectSuccess();

        assertThat(output)
                .contains("Hello from hello.", "| stored in a scratch volume")
                .doesNotContain("node2");
        String task = Pattern.compile("(\\w{12}) +hello\\.1 .* 127\\.0\\.\\d+\\.1:\\d+->8080/tcp")
                .matcher(output)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        assertThat(sandbox.run("docker ps --all --format '{{.Names}}'").expectSuccess())
                .doesNotContain(task);
        sandbox.assertLeftNothing();
    }

    @Test
    void stopsBeforeTheBuildOnAnotherSystem() throws IOException {
        Path uname = Files.writeString(sandbox.root().resolve("uname"), "#!/bin/sh\necho Darwin\n");
        assertThat(uname.toFile().setExecutable(true)).isTrue();

        ProcessRunner.Result result =
                sandbox.run("PATH=" + sandbox.root() + ":$PATH ./quickstart").expect(1);

        assertThat(result.err()).contains("require Linux, not Darwin", "--containers", "virtual machine");
        assertThat(result.out()).isEmpty();
    }

    private static String valueOf(String label, String screen) {
        return Pattern.compile("(?m)^" + label + ": +(.*)")
                .matcher(screen)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }

    private String follow(String script) {
        // Other tests may be using the page's port.
        return sandbox.run("exec 2>&1\n" + script.replace("8088", Integer.toString(FreePort.next())))
                .expectSuccess();
    }
}
