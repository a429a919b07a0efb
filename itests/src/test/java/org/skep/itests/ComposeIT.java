package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.skep.api.testing.Requirement.RUNNING_ENGINE;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.testing.FreePort;
import org.skep.api.testing.Requires;
import org.skep.itests.ProcessRunner.Result;

/** Tests the {@code compose} commands on one node with a Docker Engine. */
@Requires(RUNNING_ENGINE)
class ComposeIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    Path parent;

    private final int port = FreePort.next();
    private Path project;

    private static SkepNode node;

    @BeforeAll
    static void start() {
        node = new SkepNode(Distribution.workDirectory("compose").resolve("state"), "--runtime", "docker");
        node.start();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @BeforeEach
    void createSwarm() throws IOException {
        project = Files.createDirectory(parent.resolve("skeptest"));
        node.init();
    }

    @AfterEach
    void leaveSwarm() {
        compose("down", "-v");
        node.leave();
        ProcessRunner.run(List.of("docker", "rmi", "-f", "skeptest-web"));
    }

    private List<String> composeCommand(String... arguments) {
        List<String> line = new ArrayList<>(
                List.of("docker-compose", "-f", project.resolve("compose.yaml").toString()));
        line.addAll(List.of(arguments));
        return line;
    }

    private Result compose(String... arguments) {
        return node.skep(composeCommand(arguments).toArray(String[]::new));
    }

    private void writeFile(String file, String text) throws IOException {
        Files.writeString(project.resolve(file), text);
    }

    private String container(String service) {
        return compose("ps", "-q", service).expectSuccess().strip();
    }

    private void awaitResponse(String text) {
        await(text).atMost(TIMEOUT).ignoreExceptions().until(this::fetchPage, fetchPage -> fetchPage.startsWith(text));
    }

    private String fetchPage() throws IOException, InterruptedException {
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/"))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
    }

    @Test
    void runsTheJobsAndStepsOfCurrentComposeFiles() throws IOException {
        writeFile("step.env", "WORD=step\n");
        String file = """
                services:
                  box:
                    image: busybox
                    command: sleep %d
                    stop_signal: KILL
                    volumes: ["data:/data:ro"]
                    pre_start:
                      - entrypoint: [sh, -c]
                        command: ["echo $$WORD >/data/word"]
                        env_file: step.env
                        volumes: ["data:/data"]
                jobs:
                  show:
                    image: busybox
                    command: cat /data/word
                    volumes: ["data:/data:ro"]
                    depends_on: [box]
                    triggers: {manual: true}
                volumes: {data: }
                """;
        writeFile("compose.yaml", file.formatted(1000));
        compose("up", "-d").expectSuccess();
        assertThat(node.skep("service", "ls", "--format", "{{.Name}}").expectSuccess())
                .isEqualTo("skeptest_box\n");
        String box = container("box");

        writeFile("compose.yaml", file.formatted(2000));

        assertThat(compose("run", "--no-recreate", "show").expectSuccess()).isEqualTo("step\n");
        assertThat(container("box")).isEqualTo(box);
    }

    @Test
    void replacesOnlyChangedServices() throws IOException {
        writeFile("Dockerfile", "FROM web:v1\n");
        writeFile("compose.yaml", """
                services:
                  web:
                    build: .
                    ports: ["%d:80"]
                  box:
                    image: busybox
                    command: sleep 1000
                    stop_signal: KILL
                    volumes: ["data:/data"]
                  once:
                    image: busybox
                    command: echo done
                volumes: {data: }
                """.formatted(port));

        compose("up", "-d").expectSuccess();
        awaitResponse("web v1");
        String box = container("box");
        String web = container("web");
        assertThat(compose("logs", "once").expectSuccess()).isEqualTo("once-1  | done\n");
        assertThat(compose("exec", "box", "wget", "-qO-", "http://web/").expectSuccess())
                .startsWith("web v1");
        compose("exec", "box", "touch", "/data/kept").expectSuccess();

        compose("up", "-d").expectSuccess();
        assertThat(container("web")).isEqualTo(web);

        writeFile("Dockerfile", "FROM web:v2\n");
        compose("up", "-d", "--build").expectSuccess();
        awaitResponse("web v2");
        assertThat(container("box")).isEqualTo(box);

        List<String> run = composeCommand("run", "--rm", "box", "sh", "-c", "ls /data; cat; exit 3");
        assertThat(node.skepWithInput("typed", run.toArray(String[]::new))
                        .expect(3)
                        .out())
                .isEqualTo("kept\ntyped");

        assertThat(compose("run", "--rm", "-T", "box", "nosuchcmd").expect(127).err())
                .contains("nosuchcmd");

        compose("run", "-d", "--rm", "--name", "skeptest-brief", "box", "true").expectSuccess();
        await().atMost(TIMEOUT)
                .until(() -> node.skep("service", "ls").expectSuccess(), list -> !list.contains("skeptest-brief"));

        compose("exec", "box", "touch", "/written").expectSuccess();
        compose("stop", "box").expectSuccess();
        assertThat(container("box")).isEmpty();
        compose("start").expectSuccess();
        assertThat(container("box")).isEqualTo(box);
        assertThat(compose("exec", "box", "ls", "/data", "/written").expectSuccess())
                .contains("kept", "/written");
        accessesProjectContainers();

        compose("down", "-v").expectSuccess();
        assertThat(node.skep("service", "ls", "-q").expectSuccess()).isEmpty();
        assertThat(node.skep("volume", "ls", "-q").expectSuccess()).isEmpty();
        compose("up", "-d", "web").expectSuccess();
        awaitResponse("web v2");
    }

    /** The expected results are those of Docker Compose. */
    @Test
    void anonymousVolumesBelongToAContainer() throws IOException {
        writeFile("Dockerfile", "FROM web:v1\nVOLUME /data /etc\n");
        String file = "services: {web: {build: ., volumes: [/cache], environment: {A: %s}}}";
        writeFile("compose.yaml", file.formatted("one"));
        compose("up", "-d").expectSuccess();
        mark("1", "a");

        compose("run", "--rm", "-T", "web", "sh", "-c", "rm -f /data/* /etc/*.mark /cache/*")
                .expectSuccess();
        compose("up", "-d", "--scale", "web=2").expectSuccess();
        mark("2", "b");
        writeFile("compose.yaml", file.formatted("two"));
        compose("up", "-d", "--scale", "web=2").expectSuccess();
        assertThat(marks("2")).containsExactly("/cache/b.mark", "/data/b.mark", "/etc/b.mark");
        compose("up", "-d").expectSuccess();
        String container = await().atMost(TIMEOUT)
                .until(() -> container("web"), ids -> ids.lines().count() == 1);
        compose("restart").expectSuccess();
        assertThat(container("web")).isEqualTo(container);
        assertThat(marks("1")).containsExactly("/cache/a.mark", "/data/a.mark", "/etc/a.mark");

        List<String> volumes = volumesOf(container);
        compose("up", "-d", "-V").expectSuccess();
        assertThat(marks("1")).isEmpty();
        mark("1", "c");
        compose("down", "-v").expectSuccess();
        awaitDeleted(volumes);
        compose("up", "-d").expectSuccess();
        assertThat(marks("1")).isEmpty();
    }

    @Test
    void aServiceKeepsItsVolumesButNotTheFilesOfItsImage() throws IOException {
        writeFile("Dockerfile", "FROM web:v1\nVOLUME /data /etc /cache/nested\n");
        writeFile(
                "compose.yaml",
                "services: {web: {build: ., image: skeptest-web, volumes: [\"cache:/cache\"]}}\nvolumes: {cache: }");
        compose("build").expectSuccess();
        node.skep("swarm", "update", "--task-history-limit", "0").expectSuccess();
        node.skep(
                        "stack",
                        "deploy",
                        "--resolve-image",
                        "never",
                        "-c",
                        project.resolve("compose.yaml").toString(),
                        "skeptest")
                .expectSuccess();
        node.skep("task", "exec", "skeptest_web.1", "touch", "/data/a.mark", "/etc/a.mark", "/cache/nested/a.mark")
                .expectSuccess();

        node.skep("service", "update", "--force", "--update-monitor", "1ms", "skeptest_web")
                .expectSuccess();

        await().atMost(TIMEOUT)
                .until(() -> node.skep("service", "ps", "-q", "skeptest_web")
                                .expectSuccess()
                                .lines()
                                .count()
                        == 1);
        String task = "skeptest_web.1";
        assertThat(node.skep("task", "exec", task, "find", "/cache", "/data", "/etc", "-name", "*.mark")
                        .expectSuccess()
                        .lines())
                .containsExactly("/cache/nested/a.mark", "/data/a.mark");
        List<String> volumes = volumesOf(node.skep("service", "ps", "-q", "--no-trunc", "skeptest_web")
                .expectSuccess()
                .lines()
                .map(id -> ProcessRunner.run(List.of("docker", "ps", "-q", "--filter", "label=org.skep.task=" + id))
                        .expectSuccess()
                        .strip())
                .findFirst()
                .orElseThrow());
        assertThat(volumes).filteredOn("skeptest_cache"::equals).hasSize(2);

        // The file's directory has the name of the stack.
        assertThat(compose("down", "-v").expect(1).err()).contains("stack rm skeptest");
        node.skep("stack", "rm", "skeptest").expectSuccess();
        assertThat(compose("down", "-v").expect(1).err()).contains("volume rm skeptest_cache");
        node.skep("volume", "rm", "-f", "skeptest_cache").expectSuccess();
        node.skep("old-copy", "ls", "-q")
                .expectSuccess()
                .lines()
                .forEach(id -> node.skep("old-copy", "rm", "-f", id).expectSuccess());
        awaitDeleted(volumes);
    }

    /** The expected results are those of Docker Compose. */
    @Test
    void downRemovesOnlyWhatTheFileNames() throws IOException {
        String file =
                "services: {%1$s: {image: busybox, command: sleep 1000, stop_signal: KILL, networks: [default, %1$s],"
                        + " volumes: ['%1$s:/data']}}\nvolumes: {%1$s: }\nnetworks: {%1$s: }";
        writeFile("compose.yaml", file.formatted("one"));
        compose("up", "-d").expectSuccess();
        compose("exec", "one", "touch", "/data/kept").expectSuccess();
        writeFile("compose.yaml", file.formatted("two"));
        assertThat(compose("up", "-d").expect(0).err()).contains("skeptest_one", "--remove-orphans");

        assertThat(compose("down", "-v").expectSuccess().lines())
                .containsExactly(
                        "Removing service skeptest_two",
                        "Removing network skeptest_two",
                        "Removing volume skeptest_two");

        assertThat(compose("exec", "one", "ls", "/data").expectSuccess()).isEqualTo("kept\n");
        compose("down", "--remove-orphans").expectSuccess();
        assertThat(node.skep("service", "ls", "-q").expectSuccess()).isEmpty();
        writeFile("compose.yaml", file.formatted("one"));
        assertThat(compose("down", "-v").expectSuccess()).contains("Removing volume skeptest_one");
    }

    private void mark(String index, String name) {
        compose(
                        "exec",
                        "--index",
                        index,
                        "web",
                        "sh",
                        "-c",
                        "for d in data etc cache; do touch /$d/" + name + ".mark; done")
                .expectSuccess();
    }

    private List<String> marks(String index) {
        return compose("exec", "--index", index, "web", "find", "/cache", "/data", "/etc", "-name", "*.mark")
                .expectSuccess()
                .lines()
                .toList();
    }

    private static List<String> volumesOf(String container) {
        String format = "{{range .Mounts}}{{.Name}} {{end}}";
        return List.of(ProcessRunner.run(List.of("docker", "inspect", "-f", format, container))
                .expectSuccess()
                .strip()
                .split(" +"));
    }

    private static void awaitDeleted(List<String> volumes) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(ProcessRunner.run(List.of("docker", "volume", "ls", "-q"))
                                .expectSuccess())
                        .doesNotContain(volumes));
    }

    private void accessesProjectContainers() throws IOException {
        compose("cp", project.resolve("Dockerfile").toString(), "box:/etc/copied")
                .expectSuccess();
        compose("cp", "box:/etc/copied", project.resolve("back").toString()).expectSuccess();
        assertThat(project.resolve("back")).hasContent("FROM web:v2");
        assertThat(compose("top", "box").expectSuccess()).contains("sleep 1000");
        assertThat(compose("port", "web", "80").expectSuccess()).isEqualTo("0.0.0.0:" + port + "\n");
        compose("pause", "box").expectSuccess();
        assertThat(compose("ps", "box").expectSuccess()).contains("(Paused)");
        compose("unpause").expectSuccess();
        compose("kill", "box").expectSuccess();
        assertThat(container("box")).isEmpty();
    }
}
