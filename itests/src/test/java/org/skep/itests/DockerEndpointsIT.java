package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.DOCKER_CLIENT;
import static org.skep.api.testing.Requirement.SSH;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.skep.api.testing.FreePort;
import org.skep.api.testing.Program;
import org.skep.api.testing.Requires;
import org.skep.itests.ProcessRunner.Result;

/** Uses the Docker CLI with each API endpoint of a node: the Unix socket, SSH and TLS. */
@Requires({DOCKER_CLIENT, SSH})
class DockerEndpointsIT {

    private static final String[] VERSION_COMMAND = {"version", "--format", "{{.Server.Platform.Name}}"};
    private static final String[] ADMIN_COMMAND = {"swarm", "leave", "--force"};

    private static SkepNode node;
    private static Path home;
    private static int port;

    @BeforeAll
    static void start() throws IOException {
        home = Distribution.workDirectory("endpoints");
        port = FreePort.next();
        node = new SkepNode(home.resolve("state"), "--runtime", "process", "--api-addr", "tcp://127.0.0.1:" + port);
        node.start();
        for (String user : List.of("alice", "bob")) {
            Path key = home.resolve(user);
            ProcessRunner.run(List.of("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key.toString()))
                    .expectSuccess();
            String role = user.equals("alice") ? "admin" : "viewer";
            node.skep("user", "add", user, "--role", role, "--key", key + ".pub")
                    .expectSuccess();
        }
    }

    @AfterAll
    static void stop() {
        if (node != null) {
            node.close();
        }
    }

    private static Result docker(Map<String, String> environment, String... arguments) {
        Map<String, String> all = new HashMap<>(environment);
        all.put("DOCKER_CONFIG", home.resolve("docker").toString());
        List<String> command = new ArrayList<>(List.of("docker"));
        command.addAll(List.of(arguments));
        return ProcessRunner.run(command, new byte[0], all);
    }

    @Test
    void dockerContextConnectsToUnixSocket() {
        String line = node.skep("context").expectSuccess().strip();
        assertThat(line).startsWith("docker context create skep ");

        docker(Map.of(), line.substring("docker ".length()).split(" ")).expectSuccess();

        assertThat(docker(Map.of("DOCKER_CONTEXT", "skep"), VERSION_COMMAND).expectSuccess())
                .contains("Skep");
        Result refused = docker(Map.of("DOCKER_CONTEXT", "skep"), ADMIN_COMMAND);
        assertThat(refused.status()).isEqualTo(1);
        assertThat(readAuditLog()).contains("\"user\":\"local\",\"origin\":\"unix:");
    }

    /**
     * The Docker CLI runs {@code ssh}. A wrapper makes it use the test's key and ignore this host's SSH configuration.
     */
    @Test
    void sshConnectionAuthenticatesUser() throws IOException {
        Path bin = Files.createDirectory(home.resolve("bin"));
        Path ssh = Files.writeString(bin.resolve("ssh"), """
                #!/bin/sh
                exec %s -F none -i %s/$SKEP_TEST_KEY -o IdentitiesOnly=yes -o BatchMode=yes \
                -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -o LogLevel=ERROR "$@"
                """.formatted(Program.pathOf("ssh"), home));
        assertThat(ssh.toFile().setExecutable(true)).isTrue();

        assertThat(docker(sshEnvironment("bob", bin), VERSION_COMMAND).expectSuccess())
                .contains("Skep");
        assertThat(docker(sshEnvironment("bob", bin), ADMIN_COMMAND).err()).contains("role");
        assertThat(readAuditLog())
                .containsPattern(
                        "\"event\":\"request\",\"user\":\"bob\",.*\"path\":\"/v[0-9.]+/swarm/leave\",\"status\":403");
    }

    private static Map<String, String> sshEnvironment(String user, Path bin) {
        return Map.of(
                "DOCKER_HOST",
                "ssh://" + user + "@127.0.0.1:" + node.sshPort(),
                "SKEP_TEST_KEY",
                user,
                "PATH",
                bin + ":" + System.getenv("PATH"));
    }

    @Test
    void certificateIsValidUntilUserIsRemoved() throws IOException {
        Path files = Files.createDirectory(home.resolve("certificate"));
        String unpack = String.join(" ", node.skepCommand("user", "cert", "alice")) + " | tar xC " + files;
        ProcessRunner.run(List.of("sh", "-c", unpack)).expectSuccess();
        Map<String, String> tls = Map.of(
                "DOCKER_HOST",
                "tcp://127.0.0.1:" + port,
                "DOCKER_TLS_VERIFY",
                "1",
                "DOCKER_CERT_PATH",
                files.toString());
        assertThat(docker(tls, VERSION_COMMAND).expectSuccess()).contains("Skep");

        node.skep("user", "rm", "alice").expectSuccess();

        assertThat(docker(tls, VERSION_COMMAND).err()).contains("'alice' may not use this node");
    }

    private static String readAuditLog() {
        try {
            return Files.readString(node.stateDir().resolve("log/audit.log"));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
