package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.testing.Requirement;
import org.skep.api.testing.Requires;

/** Tests the screens of the prompt, through OpenSSH in a real terminal. */
@Requires({Requirement.SSH, Requirement.TMUX})
abstract class PromptCases extends SharedNodeCases {

    private static final String IMAGE = "registry.example.com/team/storefront:2026.1";

    @TempDir
    private static Path directory;

    PromptCases(SkepNode node) {
        super(node);
    }

    @BeforeAll
    void start() {
        node.init();
        node.skep("service create -d --no-resolve-image --name storefront " + IMAGE + " sleep 9999;"
                        + " service create -d --no-resolve-image --name broken --restart-condition none " + IMAGE
                        + " /no/such/directory/with/a/program")
                .expectSuccess();
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(
                                node.skep("service ps storefront broken").out())
                        .contains("Failed")
                        .containsPattern("Running +Running"));
    }

    private TmuxTerminal logIn(int columns) {
        return new TmuxTerminal(
                directory, columns, 24, node.sshCommand("local", node.stateDir().resolve("ssh/client_key")));
    }

    @ParameterizedTest
    @ValueSource(ints = {80, 160})
    void screensFitTheTerminal(int columns) {
        try (TmuxTerminal terminal = logIn(columns)) {
            terminal.awaitScreen("You are local \\(admin\\)", "swarm>");
            List<String> screens = List.of(
                    terminal.run("help", "Commands by task"),
                    terminal.run("node ls", "Ready +Active +Leader"),
                    terminal.run("service ls", "storefront +replicated +1/1"),
                    terminal.run("service ps storefront broken", "Failed.*'/no/such/directory/with/a/program'"),
                    terminal.run("overview", "1 manager, no fault tolerance.*NODE.*storefront +1/1"));
            assertThat(screens)
                    .allSatisfy(screen -> assertThat(screen.lines()).allMatch(line -> line.length() <= columns));

            terminal.type("watch overview\r");
            terminal.awaitScreen("Every 2.0s: overview", "storefront +1/1");
            terminal.type("q");
            terminal.awaitScreen("\nswarm>\n");
        }
    }

    @Test
    void guidesTheUserAndHidesSecrets() throws IOException {
        try (TmuxTerminal terminal = logIn(100)) {
            terminal.awaitScreen("swarm>");
            terminal.run("service ps storefrnt", "did you mean 'storefront'");
            terminal.run("service scale storfront=2", "storfront \\(did you mean 'storefront'");

            terminal.type("node \t");
            terminal.awaitScreen("promote +\\(Promote one or more nodes");
            terminal.type("demote \t");
            terminal.awaitScreen("swarm> node demote \\w");

            terminal.type("\u0015service ps --filter desired-state=sh\t");
            terminal.awaitScreen("swarm> service ps --filter desired-state=shutdown");

            terminal.type("\u0015secret create typed -\r");
            terminal.awaitScreen("press Enter:");
            terminal.type("hunter2\r");
            assertThat(terminal.awaitScreen("press Enter:\n\\w{25}\nswarm>")).doesNotContain("hunter2");

            terminal.type("secret cr");
            terminal.awaitScreen("\\w{25}\nswarm> secret create typed -\n");
        }
        assertThat(node.skepWithInput("hunter2", "secret create --if-not-exists typed -")
                        .err())
                .as("the stored value is the same")
                .isEmpty();
        assertThat(Files.readString(node.stateDir().resolve("log/audit.log"))).doesNotContain("hunter2");
    }
}
