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
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.skep.api.testing.FreePort;
import org.skep.api.testing.Requires;

/** Runs {@code ./quickstart}, and the commands of the README and of "Getting started". */
class QuickStartIT {

    private static final Pattern CODE_BLOCK = Pattern.compile("```(sh|console)\n(.*?)```", Pattern.DOTALL);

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
        assertThat(follow("README.md"))
                .contains(
                        "converged",
                        "Node node3 promoted",
                        "Manager node3 demoted",
                        "scratch 1.0.0 runs on 3 of 3 nodes");
        sandbox.assertLeftNothing();
    }

    @Test
    @Requires(CURL)
    void gettingStartedWorksAsWritten() throws IOException {
        assertThat(follow("docs/guides/getting-started.md"))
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

        assertThat(result.err()).contains("requires Linux, not Darwin", "virtual machine");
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

    /** Runs all commands of a page in one shell, except the blocks that build Skep. */
    private String follow(String page) throws IOException {
        String script = CODE_BLOCK
                .matcher(Files.readString(Distribution.sources().resolve(page)))
                .results()
                .filter(block -> !block.group(2).contains("./mvnw"))
                .map(block -> block.group(1).equals("sh") ? block.group(2) : commandsOf(block.group(2)))
                .collect(Collectors.joining("\n"))
                // A failure before "&&" would not end the script.
                .replace(" && ", "\n")
                // Other tests may be using the page's port and subnet.
                .replace("8088", Integer.toString(FreePort.next()))
                .replace("127.0.10.2", "$(skep-sandbox ls | awk '$1 == \"node2\" { print $4 }')");
        return sandbox.run("exec 2>&1\n" + script).expectSuccess();
    }

    /** The lines at the prompt become the input of the preceding command. */
    private static String commandsOf(String transcript) {
        return transcript
                .replaceAll("(?m)^(?!\\$ |swarm> ).*\n", "")
                .replaceAll("\n((?:swarm> .*\n)+)", " <<'END'\n$1END\n")
                .replaceAll("(?m)^(\\$|swarm>) ", "");
    }
}
