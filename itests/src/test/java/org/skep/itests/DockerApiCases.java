package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.skep.api.testing.Requirement.DOCKER_CLIENT;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.testing.Requires;
import org.skep.itests.ProcessRunner.Result;

/** Uses the Docker CLI against a swarm with the process runtime, so no Docker Engine is involved. */
@Requires(DOCKER_CLIENT)
abstract class DockerApiCases extends SharedNodeCases {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final String STACK = """
            version: "3.8"
            services:
              web:
                image: any
                command: sleep 1000
                networks: [outside]
                secrets: [key]
                configs: [{source: site, target: site.conf}]
                environment: {TIER: blue}
                healthcheck: {test: ["CMD", "true"], interval: 1s}
                deploy:
                  replicas: 2
                  update_config: {parallelism: 2, order: start-first}
                  restart_policy: {condition: on-failure, delay: 1s}
                  resources: {reservations: {memory: 8M}}
            networks: {outside: {external: true, name: host}}
            secrets: {key: {file: ./key}}
            configs: {site: {file: ./site.conf}}
            """;

    @TempDir
    private static Path directory;

    DockerApiCases(SkepNode node) {
        super(node);
    }

    @BeforeAll
    void start() {
        node.init();
    }

    private Result docker(String... arguments) {
        List<String> command = new ArrayList<>(List.of("docker"));
        command.addAll(Arrays.asList(arguments));
        Map<String, String> environment = Map.of(
                "DOCKER_HOST",
                "unix://" + node.stateDir().resolve("docker.sock"),
                "DOCKER_CONFIG",
                directory.resolve("client").toString());
        return ProcessRunner.run(command, new byte[0], environment);
    }

    private String dockerOutput(String... arguments) {
        return docker(arguments).expectSuccess();
    }

    private String get(String path) throws IOException {
        try (SocketChannel api =
                SocketChannel.open(UnixDomainSocketAddress.of(node.stateDir().resolve("docker.sock")))) {
            api.write(StandardCharsets.UTF_8.encode(
                    "GET " + path + " HTTP/1.1\r\nHost: skep\r\nConnection: close\r\n\r\n"));
            return new String(Channels.newInputStream(api).readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private String runningTasks(String service) {
        return dockerOutput("service", "ps", "-q", "--no-trunc", "--filter", "desired-state=running", service);
    }

    @Test
    void serviceLifecycleMatchesSwarmMode() {
        assertThat(dockerOutput("info", "--format", "{{.Swarm.LocalNodeState}} {{.Swarm.ControlAvailable}}"))
                .isEqualTo("active true\n");

        String progress = dockerOutput(
                "service",
                "create",
                "--no-resolve-image",
                "--name",
                "web",
                "--replicas",
                "2",
                "--network",
                "host",
                "--update-monitor",
                "100ms",
                "--rollback-monitor",
                "100ms",
                "--env",
                "A=1",
                "any",
                "sh",
                "-c",
                "echo hello; exec sleep 1000");
        assertThat(progress).contains("2 out of 2 tasks", "converged");
        assertThat(dockerOutput("service", "ls", "--format", "{{.Name}} {{.Replicas}}"))
                .isEqualTo("web 2/2\n");
        await("log lines")
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(dockerOutput("service", "logs", "web"))
                        .containsPattern("web\\.1\\..*\\| hello")
                        .containsPattern("web\\.2\\..*\\| hello"));

        String first = runningTasks("web");
        dockerOutput("service", "scale", "--detach", "web=3");
        await("a third task")
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(runningTasks("web").lines())
                        .hasSize(3)
                        .containsAll(first.lines().toList()));

        dockerOutput("service", "update", "--no-resolve-image", "--update-parallelism", "0", "--env-add", "A=2", "web");
        assertThat(runningTasks("web").lines())
                .doesNotContainAnyElementsOf(first.lines().toList());
        dockerOutput("service", "rollback", "web");
        assertThat(dockerOutput("service", "inspect", "--format", "{{.Spec.TaskTemplate.ContainerSpec.Env}}", "web"))
                .isEqualTo("[A=1]\n");

        dockerOutput("service", "rm", "web");
        assertThat(docker("service", "inspect", "web").expect(1).err()).contains("no such service: web");
    }

    @Test
    void serviceLogsIncludeRemovedTasks() {
        String script = "echo hello; exec sleep 1000";
        node.skep("service", "create", "--detach", "--name", "talk", "any", "sh", "-c", script)
                .expectSuccess();
        await("the log line")
                .atMost(TIMEOUT)
                .until(() -> dockerOutput("service", "logs", "talk").contains("hello"));
        String task = runningTasks("talk").strip();

        dockerOutput("service", "scale", "--detach", "talk=0");

        // The managers delete the task before the node archives the log. Until then, the Docker CLI fails.
        await("the task is deleted")
                .atMost(TIMEOUT)
                .until(() -> dockerOutput("service", "ps", "-q", "talk").isEmpty());
        await("the archived line")
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(
                                docker("service", "logs", "--no-trunc", "talk").out())
                        .containsPattern("talk\\.1\\." + task + "@.*\\| hello"));
        dockerOutput("service", "rm", "talk");
    }

    @Test
    void redeployingUnchangedStackChangesNothing() throws IOException {
        Files.writeString(directory.resolve("stack.yaml"), STACK);
        Files.writeString(directory.resolve("key"), "secret");
        Files.writeString(directory.resolve("site.conf"), "one");
        String file = directory.resolve("stack.yaml").toString();
        String[] deploy = {"stack", "deploy", "--resolve-image", "never", "-c", file, "shop"};

        assertThat(dockerOutput(deploy)).contains("Creating secret shop_key", "Creating service shop_web");
        await("tasks")
                .atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(dockerOutput("stack", "services", "shop")).contains("2/2"));
        String before = runningTasks("shop_web");
        dockerOutput(deploy);
        dockerOutput("service", "update", "--detach", "--label-add", "seen=yes", "shop_web");

        assertThat(runningTasks("shop_web")).isEqualTo(before);
        assertThat(node.skep("service", "history", "shop_web").expectSuccess()).contains("label-add");
        dockerOutput("stack", "rm", "shop");
        assertThat(dockerOutput("stack", "ls", "--format", "{{.Name}}")).isEmpty();
        assertThat(dockerOutput("secret", "ls", "-q") + dockerOutput("config", "ls", "-q"))
                .isEmpty();
    }

    @Test
    void errorsMatchDockerWording() throws IOException {
        String self = dockerOutput("info", "--format", "{{.Swarm.NodeID}}").strip();
        assertThat(docker("node", "demote", self).expect(1).err()).contains("the last manager of the swarm");
        // Older clients replace the message of the API with their own.
        assertThat(docker("node", "inspect", "nobody").expect(1).err())
                .containsPattern("node nobody not found|[Nn]o such node: nobody");
        assertThat(get("/nodes/nobody")).contains("node nobody not found");
        assertThat(docker("ps", "--quiet").expectSuccess()).isEmpty();
        assertThat(docker("pull", "any").expect(1).err()).contains("it has no Docker Engine");
    }
}
