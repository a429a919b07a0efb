package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.skep.api.testing.Requirement.REGISTRY;
import static org.skep.api.testing.Requirement.ROOT;
import static org.skep.api.testing.Requirement.RUNNING_ENGINE;
import static org.skep.api.testing.Requirement.SSH;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.testing.FreePort;
import org.skep.api.testing.Requires;
import org.skep.itests.LocalRegistry.Password;
import org.skep.itests.ProcessRunner.Result;

/** Tests services whose tasks are containers of the local Docker Engine. */
@Requires(RUNNING_ENGINE)
class DockerServicesIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static SkepNode node;

    @BeforeAll
    static void start() {
        node = new SkepNode(Distribution.workDirectory("docker").resolve("state"), "--runtime", "docker");
        node.start();
    }

    @BeforeEach
    void createSwarm() {
        node.init();
    }

    @AfterEach
    void leaveSwarm() {
        node.leave();
    }

    @AfterAll
    static void stop() {
        if (node != null) {
            node.close();
        }
    }

    @Test
    void runsServiceInContainers() throws Exception {
        assertThat(node.skep("info").expectSuccess()).containsIgnoringCase("docker");
        assertThat(node.skep("node", "inspect", "self").expectSuccess()).contains("\"docker\"");

        int port = FreePort.next();
        node.createService("web", "--publish", "mode=host,target=80,published=" + port, "web:v1");
        await("an HTTP response")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> httpGet(port), body -> body.startsWith("web v1"));

        node.skep("service", "update", "--no-resolve-image", "--image", "web:v2", "web")
                .expectSuccess();
        await("the new version")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> httpGet(port), body -> body.startsWith("web v2"));

        node.skep("service", "rm", "web").expectSuccess();
        await("no container is left")
                .atMost(TIMEOUT)
                .until(() -> containers("web").isEmpty());
    }

    @Test
    @Requires(ROOT)
    void mountsSecretsReadOnly() {
        node.skepWithInput("hunter2", "secret", "create", "db", "-").expectSuccess();
        node.createService(
                "web",
                "--secret",
                "source=db,uid=7,gid=8,mode=0440",
                "--stop-signal",
                "KILL",
                "busybox",
                "sleep",
                "1000");
        String file = "/run/secrets/db";
        assertThat(node.skep("task", "exec", "web.1", "stat", "-c", "%u %g %a", file)
                        .expectSuccess())
                .isEqualTo("7 8 440\n");
        assertThat(node.skep("task", "exec", "web.1", "cat", file).expectSuccess())
                .isEqualTo("hunter2");
        assertThat(node.skep("task", "exec", "web.1", "sh", "-c", "echo x >" + file)
                        .err())
                .contains("Read-only file system");
    }

    @Test
    void setsAndRotatesSecretVariable() {
        node.skepWithInput("hunter2\n", "secret", "create", "token", "-").expectSuccess();
        node.createService(
                "web", "--secret", "source=token,env=TOKEN", "--stop-signal", "KILL", "busybox", "sleep", "1000");
        assertThat(node.skep("task", "exec", "web.1", "sh", "-c", "echo $TOKEN").expectSuccess())
                .isEqualTo("hunter2\n");

        assertThat(node.docker(
                                "inspect",
                                node.docker("ps", "-q", "--filter", "label=org.skep.secret-variable.TOKEN")
                                        .expectSuccess()
                                        .strip())
                        .expectSuccess())
                .contains("\"Env\"")
                .doesNotContain("hunter");
        // The Docker client sends the service back without the field Env of the secret.
        node.docker("service", "update", "--detach", "--label-add", "a=b", "web")
                .expectSuccess();

        node.skepWithInput("hunter3", "secret", "update", "token", "-").expectSuccess();
        assertThat(node.skep("task", "exec", "web.1", "sh", "-c", "echo $TOKEN").expectSuccess())
                .isEqualTo("hunter3\n");
        assertThat(node.skep("service", "inspect", "web").expectSuccess())
                .contains("\"Env\": \"TOKEN\"")
                .doesNotContain("hunter");
        assertThat(node.skep("service", "history", "--no-trunc", "web").expectSuccess())
                .contains("source=token,env=TOKEN (version 2)");
    }

    @Test
    void containersSurviveDaemonStopAndKill() {
        node.createService("stay", "--replicas", "3", "--stop-signal", "KILL", "busybox", "sleep", "1000");
        List<String> before = containers("stay");
        assertThat(before).hasSize(3);

        node.stop();
        node.start();
        node.kill();
        node.start();
        node.skep("service", "update", "-d", "--label-add", "seen=yes", "stay").expectSuccess();

        await("all replicas are running")
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(node.skep("service", "ls", "--format", "{{.Replicas}}")
                                .out()
                                .strip())
                        .isEqualTo("3/3"));
        assertThat(containers("stay")).isEqualTo(before);
    }

    @Test
    void replacesKilledContainer() {
        node.createService("phoenix", "--restart-delay", "0s", "--stop-signal", "KILL", "busybox", "sleep", "1000");
        List<String> before = containers("phoenix");

        ProcessRunner.run(List.of("docker", "kill", before.get(0))).expectSuccess();

        await("a new container")
                .atMost(TIMEOUT)
                .until(() -> containers("phoenix"), now -> now.size() == 1 && !now.equals(before));
        assertThat(node.skep("service", "ps", "--no-trunc", "phoenix").expectSuccess())
                .contains("non-zero exit (137)");
    }

    @Test
    @Requires(SSH)
    void networksIsolateServices() {
        node.skep("network", "create", "-d", "bridge", "b1").expectSuccess();
        node.skep("network", "create", "-d", "bridge", "b2").expectSuccess();
        for (String pair : List.of("c1 b1", "c2 b1", "c3 b2")) {
            String name = pair.split(" ")[0];
            String network = pair.split(" ")[1];
            node.ssh("service create -d --no-resolve-image --name %s --network %s --stop-signal KILL alpine sleep 1000"
                            .formatted(name, network))
                    .expectSuccess();
            await(name + " runs").atMost(TIMEOUT).until(() -> containers(name).size() == 1);
        }
        String c1 = containers("c1").get(0);

        ProcessRunner.run(List.of("docker", "exec", c1, "ping", "-c", "1", "-W", "5", "c2"))
                .expectSuccess();
        assertThat(ProcessRunner.run(List.of("docker", "exec", c1, "ping", "-c", "1", "-W", "2", "c3"))
                        .status())
                .isNotZero();
        Result inUse = node.skep("network", "rm", "b1");
        assertThat(inUse.status()).isEqualTo(1);
        assertThat(inUse.err()).contains("c1");
    }

    @Test
    @Requires(REGISTRY)
    void pullsFromRegistryWithAuthentication() throws IOException {
        try (LocalRegistry registry = LocalRegistry.start(node.stateDir().resolveSibling("registry"), Password.FIRST)) {
            String first = registry.push("web:v1", Password.FIRST);
            String second = registry.push("web:v2", Password.FIRST);
            Result stranger =
                    node.skep("service", "create", "--name", "stranger", "--restart-condition", "none", first);
            assertThat(stranger.status()).isEqualTo(1);
            assertThat(stranger.err()).contains("no basic auth credentials");

            login(registry, Password.FIRST);
            node.skep("service", "create", "--name", "web", "--update-monitor", "1s", "--with-registry-auth", first)
                    .expectSuccess();
            assertThat(node.skep("service", "inspect", "web").expectSuccess())
                    .contains("\"" + first + "@sha256:")
                    .doesNotContain(Password.FIRST.text);
            List<String> before = containers("web");

            registry.changePassword(Password.SECOND);
            login(registry, Password.SECOND);
            assertThat(containers("web")).hasSize(1).isEqualTo(before);
            node.skep("service", "update", "--image", second, "web").expectSuccess();
            assertThat(containers("web")).hasSize(1).isNotEqualTo(before);

            node.skep("service", "rm", "web", "stranger").expectSuccess();
            await("no container is left")
                    .atMost(TIMEOUT)
                    .until(() -> containers("web").isEmpty());
        }
    }

    private void login(LocalRegistry registry, Password password) {
        node.skepWithInput(password.text, "login", "--username", "alice", "--password-stdin", registry.address())
                .expectSuccess();
    }

    private static List<String> containers(String service) {
        return ProcessRunner.run(List.of(
                        "docker",
                        "ps",
                        "-q",
                        "--no-trunc",
                        "--filter",
                        "label=com.docker.swarm.service.name=" + service))
                .expectSuccess()
                .lines()
                .sorted()
                .toList();
    }

    private static String httpGet(int port) throws IOException, InterruptedException {
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/"))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
