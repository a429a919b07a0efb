package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.testing.FreePort;
import org.skep.itests.ProcessRunner.Result;

/** Sends concurrent requests to a full leader and a full follower. A daemon exits if its heap is exhausted. */
@Timeout(600)
@LongTest
class FullManagerIT {

    /** The smallest heap that the launcher chooses. */
    private static final int HEAP_MIB = Integer.getInteger("skep.heap", 64);

    private static final int CLIENTS_PER_MANAGER = 3;
    private static final String REFUSAL = "that the heap of";
    private static final String PENDING =
            "deploy: {replicas: %d, placement: {constraints: [node.labels.absent==true]}}";

    /** These commands run until they are interrupted, or wait for a task. */
    private static final Set<String> ENDLESS = Set.of("watch", "service wait", "service top", "task stats", "exit");

    @TempDir
    private static Path directory;

    private static final List<SkepNode> managers = new ArrayList<>();
    private static Map<String, String> namesByType;

    @BeforeAll
    static void fillManagers() {
        SkepNode leader = start("leader");
        leader.init();
        String token =
                leader.skep("swarm join-token -q manager").expectSuccess().strip();
        String leaderAddress = leader.skep("node inspect self --format {{.ManagerStatus.Addr}}")
                .expectSuccess()
                .strip();
        String address = "127.0.0.1:" + FreePort.next();
        start("follower")
                .skep("swarm join --token %s --listen-addr %s --advertise-addr %2$s %s"
                        .formatted(token, address, leaderAddress))
                .expectSuccess();
        leader.skep("user add viewer --role viewer --key " + key() + ".pub").expectSuccess();

        // Tasks take a quarter of the capacity, and configs take the rest.
        String variables = IntStream.range(0, 200)
                .mapToObj(i -> "V" + i + ": " + "x".repeat(100))
                .collect(Collectors.joining(", "));
        String stack = """
                services:
                  many: {image: busybox, volumes: ['data:/data'], %s}
                  large: {image: busybox, environment: {%s}, %s}
                volumes: {data: {}}
                """.formatted(PENDING.formatted((HEAP_MIB - 48) * 60), variables, PENDING.formatted(1));
        leader.skep("swarm update --task-history-limit 0; echo text | secret create small -")
                .expectSuccess();
        leader.skepWithInput(stack, "stack deploy -d --resolve-image never -c - app")
                .expectSuccess();
        int configs = 0;
        for (int size : new int[] {1_000_000, 50_000}) {
            Result result;
            do {
                result = leader.skepWithInput(random(size), "config create c" + configs++ + " -");
            } while (result.status() == 0);
            assertThat(result.err()).contains("does not fit in the managers' memory");
        }
        await().atMost(Duration.ofMinutes(2))
                .untilAsserted(() ->
                        assertThat(leader.skep("info").expectSuccess()).containsPattern("Used: .* \\((9\\d|100)%\\)"));
        namesByType = Map.of(
                "config",
                names("config ls -q"),
                "secret",
                "small",
                "service",
                "app_many app_large",
                "task",
                names("service ps -q app_large app_many | head -n 300"),
                "node",
                names("node ls -q"),
                "network",
                names("network ls -q"),
                "volume",
                "app_data",
                "stack",
                "app");
    }

    private static SkepNode start(String name) {
        SkepNode node = new SkepNode(
                Distribution.workDirectory("full-" + name).resolve("state"),
                "--runtime",
                "process",
                "--hostname",
                name);
        managers.add(node);
        node.setHeap(HEAP_MIB);
        node.start();
        return node;
    }

    private static Path key() {
        return managers.get(0).stateDir().resolve("ssh/client_key");
    }

    private static String names(String command) {
        return managers.get(0).skep(command).expectSuccess().strip().replace('\n', ' ');
    }

    private static byte[] random(int size) {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        return bytes;
    }

    @AfterEach
    void managersHaveReleasedTheMemory() {
        for (SkepNode manager : managers) {
            assertThat(manager.skep("config inspect c0").expectSuccess()).hasSizeGreaterThan(1_000_000);
        }
    }

    @AfterAll
    static void stop() {
        managers.forEach(SkepNode::close);
    }

    /** Runs the request several times at once on each manager. */
    private static List<Result> concurrently(Function<SkepNode, Result> request) {
        List<Result> results = managers.stream()
                .flatMap(manager -> IntStream.range(0, CLIENTS_PER_MANAGER)
                        .mapToObj(i -> CompletableFuture.supplyAsync(
                                () -> request.apply(manager), work -> new Thread(work).start())))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .toList();
        for (SkepNode manager : managers) {
            assertThat(manager.consoleOutput())
                    .as("after %s", results.get(0).command())
                    .doesNotContain("OutOfMemoryError");
        }
        assertThat(results).allSatisfy(result -> assertThat(result.err()).doesNotContain("internal error"));
        return results;
    }

    @Test
    void everyReadCommand() {
        List<String> commands = managers.get(0)
                .sshAs("viewer", key(), "", "help")
                .expectSuccess()
                .lines()
                .filter(line -> line.matches(" {2}\\S.*"))
                .map(line -> line.strip().split(" {2}")[0])
                .filter(command -> !ENDLESS.contains(command))
                .toList();
        assertThat(commands).hasSizeGreaterThan(60).contains("config inspect", "service ps");

        for (String command : commands) {
            String names = namesByType.getOrDefault(command.split(" ")[0], "");
            // A form that a command does not accept is a usage error, after which the line continues.
            String line = Stream.of("", names.split(" ")[0], names)
                    .distinct()
                    .flatMap(arguments -> Stream.of(
                                    "", "| sort", "--pretty", "--format yaml", "--format 'table {{json .}}'")
                            .map(flags -> String.join(
                                    " ", command.replace("events", "events --since 1h --until 0s"), arguments, flags)))
                    .collect(Collectors.joining("; "));
            concurrently(manager -> manager.skep(line));
        }
    }

    @Test
    void everyReadRoute() throws IOException {
        List<String> paths = ApiRoutes.patterns().stream()
                .filter(route -> route.startsWith("GET "))
                .map(route -> route.substring("GET ".length()))
                .toList();
        assertThat(paths).contains("/configs", "/tasks");

        for (String path : Stream.concat(paths.stream(), Stream.of("/metrics")).toList()) {
            String name = namesByType.getOrDefault(path.split("/")[1].replaceFirst("s$", ""), "none")
                    .split(" ")[0];
            String url = "http://skep" + path.replace("[^/ ]+", name) + "?status=true&stdout=1&since=1&until=2";
            List<Result> results = concurrently(manager -> curl(manager, url));
            assertThat(results)
                    .as(url)
                    .allSatisfy(result -> assertThat(result.out()).isNotIn("000", "500"));
        }
    }

    private static Result curl(SkepNode manager, String... arguments) {
        List<String> command = new ArrayList<>(List.of("curl", "-s", "-o", "/dev/null", "-w", "%{http_code}"));
        command.addAll(List.of(
                "--unix-socket", manager.stateDir().resolve("docker.sock").toString()));
        command.addAll(List.of(arguments));
        return ProcessRunner.run(command);
    }

    @Test
    void backupIsStreamed() {
        String passphrase = write("passphrase", "correct horse battery staple");

        assertThat(concurrently(manager -> manager.skep("swarm backup --passphrase-file " + passphrase + " - | wc -l")))
                .allSatisfy(Result::expectSuccess);
    }

    @Test
    void inputsBelowTheirLimitsAreRefusedWithTheHeap() throws IOException {
        String large = Files.write(directory.resolve("large"), random(60 << 20)).toString();
        String values = write("values.yml", "services: {web: {image: busybox}}\nx-a:\n" + "- a\n".repeat(450_000));
        String longLine = write("line.yml", "services: {web: {image: busybox}}\nx-a: " + "a".repeat(8_000_000));
        write(
                "large.env",
                IntStream.range(0, 2_000)
                        .mapToObj(i -> "V" + i + "=" + "x".repeat(90) + "\n")
                        .collect(Collectors.joining()));
        write(
                "base.yml",
                IntStream.range(0, 2_000)
                        .mapToObj(i -> "      V" + i + ": x\n")
                        .collect(Collectors.joining("", "services:\n  base:\n    image: a\n    environment:\n", "")));
        write("config", "a".repeat(1_000_000));
        String archive = directory.resolve("project.tar").toString();
        ProcessRunner.run(List.of(
                        "sh", "-c", "cd \"$0\" && split -b 7M large && tar cf project.tar xa?", directory.toString()))
                .expectSuccess();
        String passphrase = write("passphrase", "correct horse battery staple");
        String batch = write("batch", "grep x <<EOF\n" + ("a".repeat(999) + "\n").repeat(4000) + "EOF\n");

        for (String command : List.of(
                "plugin install --name large " + large,
                "bundle install " + large,
                "swarm restore --passphrase-file " + passphrase + " " + large,
                "stack config -c " + values,
                "stack config -c " + longLine,
                "stack diff other -c " + repeat("services", 3_000, "{image: a}"),
                "stack config -c " + repeat("services", 400, "{image: a, env_file: large.env}"),
                "stack config -c " + repeat("services", 300, "{extends: {file: base.yml, service: base}}"),
                "stack config --env-file " + write("variable.env", "X=" + "x".repeat(100_000)) + " -c "
                        + repeat("services", 500, "{image: a, command: ['a${X}', 'b${X}']}"),
                "stack config -c " + repeat("configs", 100, "{file: config}"),
                "source " + batch)) {
            assertRefused(concurrently(manager -> manager.skep(command)));
        }
        byte[] project = Files.readAllBytes(Path.of(archive));
        assertRefused(concurrently(manager -> manager.skepWithInput(project, "stack config -")));
        assertRefused(concurrently(manager -> manager.skepWithInput("a\n".repeat(1_000_000), "sort")));

        String json = write("service.json", "{\"Labels\": [" + "{},".repeat(240_000) + "{}]}");
        assertThat(concurrently(manager -> curl(
                        manager,
                        "-H",
                        "Content-Type: application/json",
                        "-d",
                        "@" + json,
                        "http://skep/services/create")))
                .allSatisfy(result -> assertThat(result.out()).isEqualTo("503"));
    }

    /** Writes a Compose file with equal entries in one section. */
    private static String repeat(String section, int count, String entry) {
        return write(
                section + count + ".yml",
                IntStream.range(0, count)
                        .mapToObj(i -> "  e" + i + ": " + entry + "\n")
                        .collect(Collectors.joining("", section + ":\n", "")));
    }

    private static void assertRefused(List<Result> results) {
        assertThat(results)
                .allSatisfy(result -> assertThat(result.expect(1).err()).contains(REFUSAL));
    }

    private static String write(String name, String text) {
        try {
            return Files.writeString(directory.resolve(name), text).toString();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }
}
