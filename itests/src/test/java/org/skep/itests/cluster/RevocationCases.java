package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.SSH;
import static org.skep.itests.cluster.support.SwarmFixture.eventually;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.testing.Requires;
import org.skep.itests.ProcessRunner;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;

/** Tests that a change of a user reaches the user's sign-in URLs, sessions and running commands on every manager. */
@Requires(SSH)
abstract class RevocationCases {

    private static final String UI = "http://127.0.0.1:8023";

    private final SwarmFixture swarm;
    private final List<Process> commands = new ArrayList<>();
    private VirtualHost leader;
    private Path key;
    private String cookie;

    RevocationCases(SwarmFixture swarm) {
        this.swarm = swarm;
    }

    @BeforeEach
    void logIn() throws IOException {
        leader = swarm.leader();
        key = Files.createTempDirectory(leader.home(), "ann").resolve("key");
        ProcessRunner.run(List.of("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "laptop", "-f", key.toString()))
                .expectSuccess();
        swarm.skep("user add ann --role operator --key " + key + ".pub");
        cookie = signIn();
        for (VirtualHost manager : swarm.managers()) {
            // This command opens the dashboard's port.
            manager.skep("ui").expectSuccess();
            eventually(
                    "the session works on " + manager,
                    () -> request(manager, "/me").startsWith("HTTP/1.1 204"));
            Process command = new ProcessBuilder(manager.command(ssh("echo started; events"))).start();
            commands.add(command);
            assertThat(command.inputReader().readLine()).isEqualTo("started");
        }
    }

    @AfterEach
    void removeUser() {
        commands.forEach(Process::destroyForcibly);
        swarm.skep("user rm ann");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "user rm ann && user add ann --role admin --key KEY",
                "user key rm ann laptop && user key add ann KEY"
            })
    void accessDoesNotReturnWithTheSameNameAndKey(String change) throws IOException {
        String unusedToken = createToken();

        swarm.skep(change.replace("KEY", key + ".pub"));

        for (VirtualHost manager : swarm.managers()) {
            assertThat(request(manager, "/me")).startsWith("HTTP/1.1 401");
            assertThat(request(manager, "/enter", "--data-raw", unusedToken)).startsWith("HTTP/1.1 401");
        }
        assertCommandsEnd();
        cookie = signIn();
        eventually("a new session works", () -> request(leader, "/me").startsWith("HTTP/1.1 204"));
    }

    @Test
    void lowerRoleAppliesToTheSessionAndEndsRunningCommands() throws IOException {
        Path scale = Files.writeString(key.resolveSibling("scale"), "service scale none=1");

        swarm.skep("user update ann --role viewer");

        for (VirtualHost manager : swarm.managers()) {
            assertThat(request(manager, "/run", "--data-binary", "@" + scale)).contains("ann is viewer");
        }
        assertCommandsEnd();
    }

    private void assertCommandsEnd() throws IOException {
        for (Process command : commands) {
            eventually("the running command ends", () -> !command.isAlive());
            assertThat(new String(command.getErrorStream().readAllBytes(), StandardCharsets.UTF_8))
                    .contains("the session of user 'ann' has ended");
            assertThat(command.exitValue()).isEqualTo(1);
        }
    }

    private String createToken() {
        String url = leader.run(ssh("ui").toArray(String[]::new)).expectSuccess();
        return url.strip().split("#")[1];
    }

    private String signIn() {
        String response = request(leader, "/enter", "--data-raw", createToken());
        Matcher found = Pattern.compile("skep-session=[\\w-]+").matcher(response);
        assertThat(found.find()).as(response).isTrue();
        return found.group();
    }

    /** Returns the dashboard's response with its status line and headers. */
    private String request(VirtualHost manager, String path, String... options) {
        List<String> curl =
                new ArrayList<>(List.of("curl", "-sSi", "--noproxy", "*", "-HSkep-Page: 1", "-HCookie: " + cookie));
        curl.addAll(List.of(options));
        curl.add(UI + path);
        return manager.run(curl.toArray(String[]::new)).expectSuccess();
    }

    private List<String> ssh(String line) {
        return List.of(
                "ssh",
                "-p8022",
                "-i" + key,
                "-oIdentitiesOnly=yes",
                "-oStrictHostKeyChecking=no",
                "-oUserKnownHostsFile=/dev/null",
                "-oLogLevel=ERROR",
                "-oBatchMode=yes",
                "ann@127.0.0.1",
                line);
    }
}
