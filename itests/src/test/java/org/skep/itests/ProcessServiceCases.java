package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.skep.api.testing.Requirement.DOCKER_CLIENT;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.testing.FreePort;
import org.skep.api.testing.Requires;
import org.skep.itests.ProcessRunner.Result;

/** Tests services with the process runtime, which needs neither a Docker Engine nor root. */
abstract class ProcessServiceCases extends SharedNodeCases {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    ProcessServiceCases(SkepNode node) {
        super(node);
    }

    @BeforeEach
    void createSwarm() {
        node.init();
    }

    @AfterEach
    void leaveSwarm() {
        node.leave();
    }

    @Test
    void runsFullServiceLifecycle() {
        node.createService("web", "--replicas", "3", "any", "sleep", "1000");
        assertThat(replicas("web")).isEqualTo("3/3");

        node.skep("service", "scale", "web=5").expectSuccess();
        assertThat(replicas("web")).isEqualTo("5/5");

        node.skep("service", "update", "--env-add", "COLOUR=blue", "--replicas", "2", "web")
                .expectSuccess();
        assertThat(replicas("web")).isEqualTo("2/2");
        assertThat(node.skep("service", "inspect", "--format", "{{json .Spec.TaskTemplate.ContainerSpec.Env}}", "web")
                        .expectSuccess())
                .contains("COLOUR=blue");

        node.skep("service", "rollback", "web").expectSuccess();
        assertThat(node.skep("service", "inspect", "web").expectSuccess()).contains("\"Replicas\": 5");

        node.skep("service", "rm", "web").expectSuccess();
        await("processes of web are gone")
                .atMost(TIMEOUT)
                .until(() -> node.tasksOnDisk().isEmpty());
    }

    @Test
    void tasksSurviveDaemonStopAndKill() {
        // This service has the default monitoring period.
        node.skep("service create --name web --replicas 2 any sleep 1000").expectSuccess();
        List<String> before = runningTasks("web");

        node.stop();
        node.start();
        assertThat(runningTasks("web")).as("after SIGTERM").isEqualTo(before);
        assertOneServiceCreateEvent();

        node.kill();
        node.start();
        assertThat(runningTasks("web")).as("after kill -9").isEqualTo(before);
        assertOneServiceCreateEvent();
    }

    private void assertOneServiceCreateEvent() {
        String[] command = "events --since 10m --until 0s --filter type=service --filter event=create".split(" ");
        await("the event from before the restart")
                .atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(node.skep(command).expectSuccess().lines()).hasSize(1));
    }

    @Test
    void execRunsInsideTask() throws IOException {
        node.createService("web", "--env", "COLOUR=blue", "any", "sleep", "1000");

        Result said =
                node.skep("task", "exec", "-e", "A=b", "web.1", "sh", "-c", "echo $COLOUR $A; echo oh >&2; exit 7");
        assertThat(said.expect(7).out()).isEqualTo("blue b\n");
        assertThat(said.err()).isEqualTo("oh\n");
        byte[] largeInput = "x".repeat(5_000_000).getBytes(StandardCharsets.UTF_8);
        assertThat(node.skepWithInput(largeInput, "task", "exec", "-i", "web.1", "cat")
                        .expectSuccess())
                .hasSize(largeInput.length);
        node.skep("task", "exec", "web.1", "no-such-program").expect(127);
        assertThat(node.skep("task", "exec", "-it", "web.1", "sh").expect(1).err())
                .contains("the input device is not a TTY");

        assertThat(node.skep("service", "top", "--no-stream", "--format", "{{.Name}} {{.PIDs}}", "web")
                        .expectSuccess())
                .isEqualTo("web.1 1\n");
        assertThat(node.skep("events", "--since", "10m", "--until", "0s", "--filter", "event=exec_end")
                        .expectSuccess())
                .contains("exitCode=7", "user=local");
        assertThat(Files.readString(node.stateDir().resolve("log/audit.log")))
                .contains("\"event\":\"exec-start\"", "\"result\":7");
    }

    @Test
    @Requires(DOCKER_CLIENT)
    void dockerCliAccessesProcessTasks() {
        node.createService("web", "--env", "COLOUR=blue", "any", "sleep", "1000");

        Result said = node.docker("exec", "web.1", "sh", "-c", "echo $COLOUR; echo oh >&2; exit 7");
        assertThat(said.expect(7).out()).isEqualTo("blue\n");
        assertThat(said.err()).isEqualTo("oh\n");
        assertThat(node.docker("ps", "--quiet").expectSuccess()).isEmpty();
        assertThat(node.docker("run", "busybox").expect(125).err()).contains("it has no Docker Engine");
    }

    @Test
    void providesSecretsAndConfigsInMemoryOnly() throws IOException {
        node.skepWithInput("hunter2", "secret", "create", "db", "-").expectSuccess();
        node.skepWithInput(
                        "{{.Service.Name}}:{{secret \"db\"}}",
                        "config",
                        "create",
                        "--template-driver",
                        "golang",
                        "app.conf",
                        "-")
                .expectSuccess();
        node.createService("web", "--secret", "db", "--config", "app.conf", "any", "sleep", "1000");
        assertThat(readTaskFiles()).isEqualTo("hunter2web:hunter2");

        node.kill();
        node.start();
        runningTasks("web");
        assertThat(readTaskFiles()).as("after kill -9").isEqualTo("hunter2web:hunter2");
        // Stop the daemon, because it creates and renames temporary files.
        node.stop();
        try (Stream<Path> files = Files.walk(node.stateDir())) {
            for (Path file : files.filter(path -> Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS))
                    .toList()) {
                assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
                        .as(file.toString())
                        .doesNotContain("hunter2");
            }
        }
        node.start();
    }

    private String readTaskFiles() {
        return node.skep("task", "exec", "web.1", "cat", "run/secrets/db", "app.conf")
                .expectSuccess();
    }

    @Test
    void newConfigVersionUpdatesServices() {
        node.skepWithInput("one", "config", "create", "app.conf", "-").expectSuccess();
        node.createService("web", "--config", "app.conf", "any", "sleep", "1000");

        assertThat(node.skepWithInput("two", "config", "update", "app.conf", "-")
                        .expectSuccess())
                .contains("app.conf updated to version 2", "updating service web");
        assertThat(readTaskConfig()).isEqualTo("two");
        node.skep("config", "rollback", "app.conf").expectSuccess();
        assertThat(readTaskConfig()).isEqualTo("one");
        assertThat(node.skep("service", "history", "--format", "{{.Change}}", "web")
                        .expectSuccess())
                .startsWith("config-add app.conf (version 3)\nconfig-add app.conf (version 2)\n");
        assertThat(node.skep("config", "rm", "app.conf").expect(1).err()).contains("in use by service web");
    }

    private String readTaskConfig() {
        return node.skep("task", "exec", "web.1", "cat", "app.conf").expectSuccess();
    }

    @Test
    void collectsLogsFromEveryTask() {
        node.skep(
                        "service",
                        "create",
                        "-d",
                        "--name",
                        "talk",
                        "--replicas",
                        "2",
                        "any",
                        "sh",
                        "-c",
                        "echo hello; sleep 1000")
                .expectSuccess();

        await("log lines from both tasks")
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(node.skep("service", "logs", "talk")
                                .expectSuccess()
                                .lines())
                        .filteredOn(line -> line.endsWith("hello"))
                        .hasSize(2));

        List<String> tasks = runningTasks("talk");
        node.skep("service", "rm", "talk").expectSuccess();
        Path directory = node.stateDir().resolve("log-archive").resolve(nodeId());
        for (String task : tasks) {
            await("the archived log of " + task)
                    .atMost(TIMEOUT)
                    .until(() -> Files.exists(directory.resolve(task.split(" ")[0])));
        }
        await("log lines of the removed service")
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(node.skep("service", "logs", "talk")
                                .expectSuccess()
                                .lines())
                        .filteredOn(line -> line.startsWith("talk.") && line.endsWith("| hello"))
                        .hasSize(2));

        assertThat(node.skep("service", "prune-logs", "talk").expectSuccess()).contains("deleted: 2");
        assertThat(node.skep("service", "logs", "talk").expect(1).err()).contains("no such service");
    }

    private String nodeId() {
        return node.skep("node", "inspect", "--format", "{{.ID}}", "self")
                .expectSuccess()
                .strip();
    }

    @Test
    void publishedPortsReachTheTask() throws Exception {
        int port = FreePort.next();
        node.skep(
                        "service",
                        "create",
                        "-d",
                        "--name",
                        "hello",
                        "--publish",
                        "mode=host,target=8080,published=" + port,
                        "any",
                        "perl",
                        "-MIO::Socket::INET",
                        "-e",
                        """
                        $server = IO::Socket::INET->new(LocalPort => $ENV{PORT}, Listen => 5, ReuseAddr => 1);
                        while ($client = $server->accept) {
                            while (<$client>) { last if /^\\r$/ }
                            print $client "HTTP/1.0 200 OK\\r\\nContent-Length: 0\\r\\n\\r\\n";
                            close $client;
                        }
                        """)
                .expectSuccess();

        await("a response on port " + port)
                .atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> httpGet(port), status -> status == 200);
    }

    @Test
    void rejectsOptionsThatProcessRuntimeDoesNotSupport() {
        Result noCommand = node.skep("service", "create", "--name", "bare", "nginx");
        assertThat(noCommand.status()).isEqualTo(1);
        assertThat(noCommand.err()).contains("nginx");

        Result capability = node.skep("service", "create", "--name", "caps", "--cap-add", "NET_ADMIN", "any", "true");
        assertThat(capability.status()).isEqualTo(1);
        assertThat(capability.err()).contains("cap-add");
    }

    private static int httpGet(int port) throws IOException, InterruptedException {
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/"))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .statusCode();
    }

    private String replicas(String service) {
        return node.skep("service", "ls", "--filter", "name=" + service, "--format", "{{.Replicas}}")
                .expectSuccess()
                .strip();
    }

    private List<String> runningTasks(String service) {
        return await("all tasks of " + service + " run")
                .atMost(TIMEOUT)
                .until(
                        () -> node.skep(
                                        "service",
                                        "ps",
                                        "--no-trunc",
                                        "--filter",
                                        "desired-state=running",
                                        "--format",
                                        "{{.ID}} {{.CurrentState}}",
                                        service)
                                .expectSuccess()
                                .lines()
                                .map(line -> line.split(" ")[0] + " " + line.split(" ")[1])
                                .sorted()
                                .toList(),
                        tasks -> tasks.stream().allMatch(task -> task.endsWith("Running")));
    }
}
