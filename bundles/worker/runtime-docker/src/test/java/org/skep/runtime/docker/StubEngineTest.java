package org.skep.runtime.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.type;
import static org.skep.api.testing.Eventually.eventually;
import static org.skep.api.testing.Requirement.MOUNTS;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.SkepException;
import org.skep.api.node.EngineAddress;
import org.skep.api.runtime.ContainerConfig;
import org.skep.api.runtime.ExecOptions;
import org.skep.api.runtime.LogDriver;
import org.skep.api.runtime.LogOptions;
import org.skep.api.runtime.NameResolution;
import org.skep.api.runtime.NetworkConnection;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.runtime.TaskController;
import org.skep.api.runtime.TaskDescription;
import org.skep.api.runtime.TaskExit;
import org.skep.api.runtime.TaskFile;
import org.skep.api.testing.RecordingExec;
import org.skep.api.testing.RecordingSink;
import org.skep.api.testing.Requires;
import org.skep.api.util.ChildProcess;
import org.skep.runtime.docker.client.EngineClient;
import org.skep.runtime.docker.client.EngineGateway;
import org.skep.runtime.docker.client.EngineSettingsReader;
import org.skep.runtime.docker.container.ApiSocket;
import org.skep.runtime.docker.container.ContainerEventMonitor;
import org.skep.runtime.docker.container.ContainerLifecycle;
import org.skep.runtime.docker.container.ContainerLogReader;
import org.skep.runtime.docker.container.DockerTaskController;
import org.skep.runtime.docker.container.ImageProbe;
import org.skep.runtime.docker.container.LogSizeLimiter;
import org.skep.runtime.docker.container.OwnerLabels;
import org.skep.runtime.docker.container.ResolverFiles;
import org.skep.runtime.docker.container.SelinuxLabeler;
import org.skep.runtime.docker.exec.DockerExecSession;
import org.skep.runtime.docker.image.ImagePuller;

/** Tests against a stub engine, whose responses and their timing each test controls. */
class StubEngineTest {

    /** Sends no requests to the engine. */
    private static final LogSizeLimiter LOG_LIMITER = new LogSizeLimiter(task -> new LogDriver("local", Map.of()));

    private static final String PROCESS_LABEL = "system_u:system_r:container_t:s0:c1,c2";
    private static final String MOUNT_LABEL = "system_u:object_r:container_file_t:s0:c1,c2";

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final CountDownLatch first = new CountDownLatch(1);
    private final CountDownLatch answers = new CountDownLatch(1);
    private final ExecutorService threads = Executors.newCachedThreadPool();

    @TempDir
    private Path root;

    private HttpServer server;
    private EngineAddress address;
    private EngineClient client;
    private EngineGateway engine;

    @BeforeEach
    void listen() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
        server.createContext("/_ping", exchange -> {
            exchange.getResponseHeaders().add("Api-Version", "1.45");
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        server.start();
        address = EngineAddress.of("tcp://127.0.0.1:" + server.getAddress().getPort());
        client = new EngineClient(address);
        engine = new EngineGateway(client, address);
    }

    @AfterEach
    void close() {
        answers.countDown();
        client.deactivate();
        server.stop(0);
        threads.shutdownNow();
    }

    private void answer(int status, String body) {
        server.createContext("/", exchange -> {
            requests.add(exchange.getRequestURI().getPath());
            first.countDown();
            try {
                answers.await();
            } catch (InterruptedException e) {
                throw new IOException(e);
            }
            byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, bytes.length);
            exchange.getResponseBody().write(bytes);
            exchange.close();
        });
    }

    @Test
    void doesNotStartExecAfterClientDisconnects() throws Exception {
        answer(200, "{\"Id\":\"e1\",\"Running\":false}");
        CountDownLatch over = new CountDownLatch(1);
        ExecOptions options = new ExecOptions(List.of("rm", "data"), List.of(), "", "", false, false);
        DockerExecSession exec =
                new DockerExecSession(engine, "c1", options, new RecordingExec(), ended -> over.countDown());
        exec.start();
        assertThat(first.await(60, TimeUnit.SECONDS)).isTrue();
        exec.close();
        answers.countDown();
        assertThat(over.await(60, TimeUnit.SECONDS)).isTrue();
        assertThat(requests).startsWith("/v1.45/containers/c1/exec").noneMatch(path -> path.endsWith("/start"));
    }

    @Test
    void closesExecWithDriver() throws Exception {
        answer(200, "{\"Id\":\"e1\",\"Running\":false}");
        CountDownLatch looked = new CountDownLatch(1);
        server.createContext("/v1.45/exec/", exchange -> looked.countDown());
        CountDownLatch over = new CountDownLatch(1);
        ExecOptions options = new ExecOptions(List.of("rm", "data"), List.of(), "", "", false, false);
        DockerExecSession exec =
                new DockerExecSession(engine, "c1", options, new RecordingExec(), ended -> over.countDown());
        exec.start();
        assertThat(first.await(60, TimeUnit.SECONDS)).isTrue();
        exec.close();
        answers.countDown();
        assertThat(looked.await(60, TimeUnit.SECONDS)).isTrue();
        client.deactivate();
        assertThat(over.await(60, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void endsTheLogOfAContainerThatIsBeingRemoved() {
        answers.countDown();
        answer(409, "{\"message\":\"can not get logs from container which is dead or marked for removal\"}");
        RecordingSink sink = new RecordingSink();
        LogOptions all = new LogOptions(true, -1, Instant.MIN, true, true);
        new ContainerLogReader(engine, "c1", all, sink, () -> false, log -> {}).open();
        assertThat(sink.awaitEnd(Duration.ofSeconds(60))).isEmpty();
    }

    @Test
    void backsOffLogPollingUntilContainerStarts() throws Exception {
        BlockingQueue<Long> requests = new LinkedBlockingQueue<>();
        server.createContext("/v1.45/containers/c1/logs", exchange -> {
            requests.add(System.nanoTime());
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        LogOptions all = new LogOptions(true, -1, Instant.MIN, true, true);
        ContainerLogReader log =
                new ContainerLogReader(engine, "c1", all, new RecordingSink(), () -> false, ended -> {});
        log.open();
        List<Long> times = new ArrayList<>();
        while (times.size() < 4) {
            times.add(requests.take());
        }
        log.close();
        assertThat(times.get(3) - times.get(2))
                .isGreaterThan(Duration.ofMillis(900).toNanos());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void losesNoLinesWhenContainerStarts(int tail) throws Exception {
        BlockingQueue<String> requests = new LinkedBlockingQueue<>();
        server.createContext("/v1.45/containers/c1/logs", exchange -> {
            requests.add(exchange.getRequestURI().getQuery());
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        LogOptions newest = new LogOptions(true, tail, Instant.MIN, true, true);
        ContainerLogReader log =
                new ContainerLogReader(engine, "c1", newest, new RecordingSink(), () -> false, ended -> {});
        log.open();
        assertThat(requests.take()).contains("tail=" + Math.max(1, tail));
        String next = requests.take();
        log.close();
        assertThat(next).contains("follow=true", "tail=-1").doesNotContainPattern("since=[1-9]");
    }

    @Test
    void usesEngineClockForNewLines() throws Exception {
        BlockingQueue<String> requests = new LinkedBlockingQueue<>();
        server.createContext("/v1.45/containers/c1/logs", exchange -> {
            requests.add(exchange.getRequestURI().getQuery());
            byte[] old = "2001-09-09T01:46:40Z old\n".getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(new byte[] {1, 0, 0, 0, 0, 0, 0, (byte) old.length});
            exchange.getResponseBody().write(old);
            exchange.close();
        });
        RecordingSink sink = new RecordingSink();
        LogOptions fresh = new LogOptions(true, 0, Instant.MIN, true, true);
        ContainerLogReader log = new ContainerLogReader(engine, "c1", fresh, sink, () -> false, ended -> {});
        log.open();
        assertThat(requests.take()).contains("tail=1");
        assertThat(requests.take()).contains("follow=true", "tail=-1", "since=1000000000");
        assertThat(requests.take()).contains("since=1000000000");
        log.close();
        assertThat(sink.texts()).isEmpty();
    }

    @Test
    void rejectsTaskWhoseLimitEngineDropped() throws Exception {
        String warning = "Your kernel does not support memory limit capabilities or the cgroup is not mounted."
                + " Limitation discarded.";
        TaskController task = createController(warning);
        assertThatThrownBy(task::prepare)
                .isInstanceOf(SkepException.class)
                .hasMessage("the Docker Engine cannot enforce the limits of this task: " + warning);
        assertThat(requests).as("the container is removed").contains("/v1.45/containers/c1");
        task.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Published ports are discarded when using host network mode",
                "Your kernel does not support swap limit capabilities or the cgroup is not mounted. Memory limited without"
                        + " swap.",
            })
    void acceptsTaskDespiteOtherWarnings(String warning) throws Exception {
        TaskController task = createController(warning);
        task.prepare();
        assertThat(task.status().runtimeId()).isEqualTo("c1");
        task.close();
    }

    @ParameterizedTest
    @CsvSource({
        "app:1, app@sha256:0, '', true",
        "docker.io/library/app, app@sha256:0, '', true",
        "localhost:5000/app, localhost:5000/app@sha256:0, '', true",
        "app:1, '', '', false",
        "mine/app:1, app@sha256:0, '', false",
        // Of containerd's image store
        "app:1, app@c1, '', false",
        "app:1@sha256:0, app@sha256:0, '', false",
        "app:1, app@sha256:0, com.docker.compose.image, false",
    })
    void refreshesMutableTag(String image, String digest, String label, boolean pulled) throws Exception {
        List<String> pulls = pulling(digest, "{\"status\":\"Image is up to date\"}");
        TaskController task = withoutEvents(
                TaskBuilder.of(ContainerConfig.of(image).labels(label.isEmpty() ? Map.of() : Map.of(label, "sha256:0")))
                        .on("n1"));
        task.prepare();
        eventually("the pull is requested", () -> pulls.size() == (pulled ? 1 : 0));
        assertThat(task.status().runtimeId()).isEqualTo("c1");
        task.close();
    }

    @ParameterizedTest
    @CsvSource({"docker.io/library/app, 1", "docker.io/library/other, 0"})
    void pullsATagAgainIfTheContainerdStoreHasItFromThatRepository(String source, int expected) throws Exception {
        List<String> pulls = pulling("app@c1", "{\"status\":\"Image is up to date\"}");
        answer("/v1.53/images/c1/json", () -> "{\"Identity\":{\"Pull\":[{\"Repository\":\"" + source + "\"}]}}");
        new ImagePuller(engine, Duration.ofSeconds(10)).refresh("app:1", "");
        assertThat(pulls).hasSize(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"errorDetail\":{\"message\":\"connection refused\"}}", ""})
    void usesLocalImageWhenRefreshFails(String answer) throws Exception {
        List<String> pulls = pulling("app@sha256:0", answer);
        TaskController task =
                withoutEvents(TaskBuilder.of(ContainerConfig.of("app:1")).on("n1"));
        task.prepare();
        eventually("the pull is requested", () -> pulls.size() == 1);
        assertThat(task.status().runtimeId()).isEqualTo("c1");
        task.close();
    }

    @Test
    void skipsRefreshAfterRegistryTimeout() throws Exception {
        List<String> pulls = pulling("app@sha256:0", "");
        ImagePuller images = new ImagePuller(engine, Duration.ofSeconds(1));
        images.refresh("app:1", "");
        eventually("the pull is requested", () -> pulls.size() == 1);
        images.refresh("app:1", "");
        assertThat(pulls).hasSize(1);
    }

    @Test
    void retriesRegistryAfterRejection() throws Exception {
        List<String> pulls = pulling("app@sha256:0", "{\"errorDetail\":{\"message\":\"unauthorized\"}}");
        ImagePuller images = new ImagePuller(engine, Duration.ofSeconds(10));
        images.refresh("app:1", "");
        images.refresh("app:1", "");
        assertThat(pulls).hasSize(2);
    }

    /**
     * Simulates an engine that has the image.
     *
     * @param answer the response to a pull; empty for none
     * @return the requests to pull
     */
    private List<String> pulling(String digest, String answer) {
        List<String> pulls = new CopyOnWriteArrayList<>();
        answers.countDown();
        answer(201, "{\"Id\":\"c1\",\"RepoDigests\":[" + (digest.isEmpty() ? "" : "\"" + digest + "\"") + "]}");
        server.createContext("/v1.45/images/create", exchange -> {
            pulls.add(exchange.getRequestURI().getQuery());
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(answer.getBytes(StandardCharsets.UTF_8));
            exchange.getResponseBody().flush();
            if (!answer.isEmpty()) {
                exchange.close();
            }
        });
        return pulls;
    }

    /** A restart of the engine breaks a pull in this way. */
    @Test
    void treatsBrokenPullAsUnavailableEngine() {
        server.createContext("/v1.45/images/create", exchange -> {
            exchange.sendResponseHeaders(200, 1000);
            exchange.getResponseBody().write("{\"status\":\"Downloading\"}\n".getBytes(StandardCharsets.UTF_8));
            exchange.getResponseBody().flush();
            exchange.close();
        });
        assertPullFindsEngineUnavailable();
    }

    @Test
    void treatsPullWithoutResponseAsUnavailableEngine() {
        server.createContext("/v1.45/images/create", HttpExchange::close);
        assertPullFindsEngineUnavailable();
    }

    private void assertPullFindsEngineUnavailable() {
        assertThatThrownBy(() -> new ImagePuller(engine, Duration.ofSeconds(10)).pull("one:1", ""))
                .asInstanceOf(type(SkepException.class))
                .extracting(SkepException::code)
                .isEqualTo(RuntimeDriver.UNAVAILABLE);
    }

    @Test
    void doesNotTreatInspectErrorAsMissingTask() {
        answers.countDown();
        answer(500, "{\"message\":\"the store is busy\"}");
        TaskController task = withoutEvents(TaskBuilder.shell("exit 3").on("n1"));
        assertThatThrownBy(task::adopt)
                .hasMessage("the store is busy")
                .asInstanceOf(type(SkepException.class))
                .extracting(SkepException::code)
                .isEqualTo(RuntimeDriver.UNAVAILABLE);
        task.close();
    }

    @ParameterizedTest
    @CsvSource({"2999-01-01T00:00:00+02:00, true", "no bridge, true", "2001-01-01T00:00:00Z, false"})
    void detectsEngineRestartAlthoughNewerEventsFillTheHistory(String bridgeCreated, boolean disrupted)
            throws Exception {
        TaskDescription description = TaskBuilder.shell("exit 0").on("n1");
        answers.countDown();
        answer(200, container("exited", description).replace("\"ExitCode\": 3", "\"ExitCode\": 0"));
        answer("/v1.45/events", () -> "{\"Action\": \"pull\"}\n".repeat(256));
        answer("/v1.45/networks/bridge", () -> "{\"Created\": \"" + bridgeCreated + "\"}");
        TaskController task = withoutEvents(description);
        assertThat(task.adopt()).isTrue();
        assertThat(task.exited().toCompletableFuture().get(60, TimeUnit.SECONDS))
                .isEqualTo(new TaskExit(0, "", disrupted));
        task.close();
    }

    @Test
    void retriesAdoptionIfEngineFailsToListItsEvents() {
        TaskDescription description = TaskBuilder.shell("exit 0").on("n1");
        answers.countDown();
        answer(200, container("exited", description).replace("\"ExitCode\": 3", "\"ExitCode\": 0"));
        server.createContext("/v1.45/events", exchange -> {
            exchange.sendResponseHeaders(500, -1);
            exchange.close();
        });
        TaskController task = withoutEvents(description);
        assertThatThrownBy(task::adopt)
                .asInstanceOf(type(SkepException.class))
                .extracting(SkepException::code)
                .isEqualTo(RuntimeDriver.UNAVAILABLE);
        assertThat(task.exited()).isNotDone();
        task.close();
    }

    @Test
    void reportsOutOfMemoryOnlyOnFailure() throws Exception {
        TaskDescription description = TaskBuilder.shell("exit 0").on("n1");
        answers.countDown();
        answer(
                200,
                container("exited", description).replace("\"ExitCode\": 3", "\"ExitCode\": 0, \"OOMKilled\": true"));
        answer("/v1.45/events", () -> died(description, 0, "2026-01-01T00:01:00Z"));
        TaskController task = withoutEvents(description);
        assertThat(task.adopt()).isTrue();
        assertThat(task.exited().toCompletableFuture().get(60, TimeUnit.SECONDS))
                .isEqualTo(new TaskExit(0, ""));
        task.close();
    }

    @Test
    void detectsExitDuringAdoption() throws Exception {
        TaskDescription description = TaskBuilder.shell("exit 3").on("n1");
        answers.countDown();
        answer(200, container("exited", description));
        server.createContext("/v1.45/containers/" + description.name(), exchange -> {
            byte[] running = container("running", description).getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, running.length);
            exchange.getResponseBody().write(running);
            exchange.close();
        });
        TaskController task = withoutEvents(description);
        assertThat(task.adopt()).isTrue();
        assertThat(task.exited().toCompletableFuture().get(60, TimeUnit.SECONDS))
                .isEqualTo(new TaskExit(3, ""));
        task.close();
    }

    /** After a daemon restart, the API socket is a new file. */
    @Test
    void replacesTaskWithDeadApiSocket() throws Exception {
        TaskDescription description = TaskBuilder.shell("exit 3").on("n1");
        answers.countDown();
        answer(200, container("running", description));
        server.createContext("/v1.45/containers/c1/json", exchange -> {
            byte[] ended = container("exited", description).getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, ended.length);
            exchange.getResponseBody().write(ended);
            exchange.close();
        });
        TaskController task = withoutEvents(
                description, new ApiSocket(Optional.of(Path.of("/engine.sock")), Path.of("/state/docker.sock")));
        assertThat(task.adopt()).isTrue();
        assertThat(task.exited().toCompletableFuture().get(60, TimeUnit.SECONDS))
                .isEqualTo(new TaskExit(
                        3,
                        "it was replaced, because the API socket that it mounted was closed when skepd restarted",
                        true));
        assertThat(requests).contains("/v1.45/containers/c1/stop");
        task.close();
    }

    /** The relay is not running at first, as after a reboot. */
    @Test
    void startsTheRelayForAReusedContainerThatMountsIt(@TempDir Path state) throws Exception {
        ApiSocket api =
                new ApiSocket(Optional.of(Path.of("/engine.sock")), Files.createFile(state.resolve("docker.sock")));
        String stopped = container("exited", TaskBuilder.shell("exit 3").on("n1"))
                .replace("/state/docker.sock", api.relay().socket().toString());
        answers.countDown();
        answer(200, stopped);
        TaskDescription description =
                TaskBuilder.of(ContainerConfig.of("app:1").resumes("c1")).on("n1");
        TaskController task = withoutEvents(description, api);
        try {
            task.prepare();
            assertThat(api.relay().hasRunSince(Instant.MAX)).isTrue();
            assertThat(requests).doesNotContain("/v1.45/containers/create");
        } finally {
            api.relay().stop();
            task.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"5, true", "3600, false"})
    void attributesExitOnlyToRecentSignal(int seconds, boolean disrupted) throws Exception {
        TaskDescription description = TaskBuilder.shell("exit 3").on("n1");
        Instant end = Instant.now().plusSeconds(seconds);
        answers.countDown();
        answer(200, container("exited", description).replace("\"Pid\"", "\"FinishedAt\": \"" + end + "\", \"Pid\""));
        ContainerLifecycle life = new ContainerLifecycle(description, engine, threads, threads, () -> {});
        life.onCreated("c1");
        life.signalled("15");
        life.resync(false);
        assertThat(life.exited().toCompletableFuture().get(60, TimeUnit.SECONDS))
                .isEqualTo(new TaskExit(3, "", disrupted));
    }

    /** The engine receives the exit and the OOM kill separately, in any order. */
    @Test
    void reportsOutOfMemoryRecordedAfterExit() throws Exception {
        TaskDescription description = TaskBuilder.shell("exit 3").on("n1");
        // The exit must count as recent, however long the first request takes.
        Instant finishedAt = Instant.now().plusSeconds(60);
        String killed = container("exited", description)
                .replace("\"ExitCode\": 3", "\"ExitCode\": 137, \"FinishedAt\": \"" + finishedAt + "\"");
        Iterator<String> records = List.of(killed, killed.replace("\"ExitCode\"", "\"OOMKilled\": true, \"ExitCode\""))
                .iterator();
        answer("/v1.45/containers/c1/json", records::next);
        ContainerLifecycle life = new ContainerLifecycle(description, engine, threads, threads, () -> {});
        life.onCreated("c1");
        life.resync(false);
        assertThat(life.exited().toCompletableFuture().get(60, TimeUnit.SECONDS))
                .isEqualTo(new TaskExit(137, "out of memory"));
    }

    /** The engine reports events late, and a new subscription replays the last seconds. */
    @Test
    void ignoresEarlierExitOfReusedContainer() throws Exception {
        TaskDescription former = TaskBuilder.shell("exit 3").on("n1");
        TaskDescription description =
                TaskBuilder.of(ContainerConfig.of("app:1").resumes("c1")).on("n1");
        AtomicReference<String> state = new AtomicReference<>("exited\", \"StartedAt\": \"2026-01-01T00:00:00Z");
        BlockingQueue<String> events = new LinkedBlockingQueue<>();
        answers.countDown();
        answer(200, "{}");
        answer("/v1.45/containers/json", () -> "[]");
        answer("/v1.45/containers/c1/json", () -> container(state.get(), former));
        streamEvents(events);
        answer("/v1.45/containers/c1/start", () -> {
            events.add(died(former, 0, "2026-01-01T00:01:00Z"));
            state.set("running\", \"StartedAt\": \"2026-01-01T00:02:00Z");
            return "";
        });
        try (ContainerEventMonitor heard = new ContainerEventMonitor(engine)) {
            TaskController task = withEvents(description, heard);
            task.prepare();
            task.start();
            events.add(died(former, 0, "2026-01-01T00:01:00Z"));
            state.set("exited\", \"StartedAt\": \"2026-01-01T00:02:00Z");
            events.add(died(former, 3, "2026-01-01T00:03:00Z"));
            assertThat(task.exited().toCompletableFuture().get(60, TimeUnit.SECONDS))
                    .isEqualTo(new TaskExit(3, ""));
            task.close();
        }
    }

    @Test
    void ignoresTheRemovalOfTheTasksEarlierContainer() throws Exception {
        TaskDescription description =
                TaskBuilder.of(ContainerConfig.of("app:1")).on("n1");
        BlockingQueue<String> events = new LinkedBlockingQueue<>();
        answers.countDown();
        answer(200, container("running", description));
        answer("/v1.45/containers/json", () -> "[]");
        streamEvents(events);
        try (ContainerEventMonitor monitor = new ContainerEventMonitor(engine)) {
            TaskController task = withEvents(description, monitor);
            task.prepare();
            task.start();

            String exit = died(description, 0, "2026-01-01T00:01:00Z");
            events.add(exit.replace("\"die\"", "\"destroy\"").replace("\"c1\"", "\"c0\""));
            events.add(exit);

            assertThat(task.exited().toCompletableFuture().get(60, TimeUnit.SECONDS))
                    .isEqualTo(new TaskExit(0, ""));
            task.close();
        }
    }

    private void streamEvents(BlockingQueue<String> events) {
        server.createContext("/v1.45/events", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            try {
                while (true) {
                    exchange.getResponseBody().write(events.take().getBytes(StandardCharsets.UTF_8));
                    exchange.getResponseBody().flush();
                }
            } catch (InterruptedException over) {
                exchange.close();
            }
        });
    }

    private TaskController withEvents(TaskDescription description, ContainerEventMonitor monitor) {
        return new DockerTaskController(
                description,
                ApiSocket.NONE,
                engine,
                new ImagePuller(engine, Duration.ofSeconds(1)),
                monitor,
                LOG_LIMITER,
                ResolverFiles.UNCHANGED,
                new SelinuxLabeler(engine, root),
                new ImageProbe(engine),
                threads,
                threads);
    }

    private static String died(TaskDescription task, int code, String time) {
        return """
                {"Type": "container", "Action": "die", "timeNano": %d, "Actor": {"ID": "c1", "Attributes":
                 {"exitCode": "%d", "%s": "%s", "%s": "%s"}}}
                """.formatted(
                        Instant.parse(time).getEpochSecond() * 1_000_000_000L,
                        code,
                        OwnerLabels.TASK,
                        task.id(),
                        OwnerLabels.NODE,
                        task.nodeId());
    }

    private void answer(String path, Supplier<String> body) {
        server.createContext(path, exchange -> {
            byte[] bytes = body.get().getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, bytes.length == 0 ? -1 : bytes.length);
            exchange.getResponseBody().write(bytes);
            exchange.close();
        });
    }

    private static String container(String status, TaskDescription task) {
        return """
                {"Id": "c1", "Name": "/%s", "State": {"Status": "%s", "Pid": 7, "ExitCode": 3},
                 "Mounts": [{"Source": "/state/docker.sock"}], "NetworkSettings": {"Networks": {}},
                 "Config": {"Labels": {"%s": "%s", "%s": "%s"}}}""".formatted(task.name(), status, OwnerLabels.TASK, task.id(), OwnerLabels.NODE, task.nodeId());
    }

    private TaskController createController(String warning) {
        answers.countDown();
        answer(201, "{\"Id\":\"c1\",\"Warnings\":[\"" + warning + "\"]}");
        return withoutEvents(TaskBuilder.shell("exit 0").on("n1"));
    }

    /** Creates a controller that receives no events. */
    private TaskController withoutEvents(TaskDescription task) {
        return withoutEvents(task, ApiSocket.NONE);
    }

    private TaskController withoutEvents(TaskDescription task, ApiSocket api) {
        return withoutEvents(task, api, ResolverFiles.UNCHANGED);
    }

    private TaskController withoutEvents(TaskDescription task, ApiSocket api, ResolverFiles resolverFiles) {
        ContainerEventMonitor withoutEvents = new ContainerEventMonitor(engine);
        withoutEvents.close();
        return new DockerTaskController(
                task,
                api,
                engine,
                new ImagePuller(engine, Duration.ofSeconds(1)),
                withoutEvents,
                LOG_LIMITER,
                resolverFiles,
                new SelinuxLabeler(engine, root),
                new ImageProbe(engine),
                threads,
                threads);
    }

    @Test
    @Requires(MOUNTS) // to write a label on a kernel without SELinux
    void givesItsOwnFilesTheSelinuxLabelOfTheContainer() throws Exception {
        Path secret = Files.createFile(root.resolve("secret"));
        Path usersFile = Files.createFile(root.resolve("site.conf"));
        Files.createDirectories(root.resolve("etc/docker"));
        Files.writeString(root.resolve("etc/docker/daemon.json"), "{\"selinux-enabled\": true}");
        TaskDescription task = TaskBuilder.of(ContainerConfig.of("app:1")
                        .files(List.of(new TaskFile(secret, "/run/secrets/key")))
                        .mounts(List.of(new TaskFile(usersFile, "/etc/site.conf").mount()))
                        .names(new NameResolution(List.of(), List.of("10.0.1.1"), List.of(), List.of("ndots:2"))))
                .networks(
                        new NetworkConnection("0-ingress", List.of(), List.of("10.60.0.5/16"), true),
                        new NetworkConnection("front", List.of(), List.of("10.0.1.7/24")))
                .on("n1");
        answerWithLabels(PROCESS_LABEL);
        ResolverFiles resolverFiles =
                new ResolverFiles(Optional.of(root), new EngineSettingsReader(root), root, owner -> owner);

        withoutEvents(task, ApiSocket.NONE, resolverFiles).prepare();

        assertThat(labelOf(secret)).isEqualTo(MOUNT_LABEL);
        assertThat(labelOf(root.resolve(task.id() + ".hosts"))).isEqualTo(MOUNT_LABEL);
        assertThat(labelOf(root.resolve(task.id() + ".resolv.conf"))).isEqualTo(MOUNT_LABEL);
        assertThat(labelOf(usersFile)).isNotEqualTo(MOUNT_LABEL);
    }

    @Test
    @Requires(MOUNTS) // to write a label on a kernel without SELinux
    void labelsFilesBeforeTheEngineChecksThem() throws Exception {
        enableSelinux();
        Path secret = Files.createFile(root.resolve("secret"));
        answers.countDown();
        answer(400, "{\"message\": \"the test refuses the container\"}");
        answer("/v1.45/images/", () -> "{}");

        assertThatThrownBy(withSecret(secret)::prepare).hasMessageContaining("the test refuses the container");

        assertThat(labelOf(secret)).isEqualTo("system_u:object_r:container_file_t:s0");
    }

    @Test
    void rejectsATaskWhoseFilesCannotBeLabelled() {
        answerWithLabels(PROCESS_LABEL);

        assertThatThrownBy(withSecret(root.resolve("missing"))::prepare)
                .isInstanceOf(SkepException.class)
                .hasMessageContainingAll("cannot set the SELinux label " + MOUNT_LABEL, "missing");
    }

    @Test
    @Requires(MOUNTS) // because the kernel checks the privilege before the file system
    void acceptsAFileSystemWithoutLabels() {
        answerWithLabels(PROCESS_LABEL);

        assertThatCode(withSecret(Path.of("/proc/version"))::prepare).doesNotThrowAnyException();
    }

    @Test
    void anUnconfinedContainerNeedsNoLabels() throws IOException {
        enableSelinux();
        answerWithLabels("");

        assertThatCode(withSecret(root.resolve("missing"))::prepare).doesNotThrowAnyException();
    }

    private void enableSelinux() throws IOException {
        Files.createFile(Files.createDirectories(root.resolve("sys/fs/selinux")).resolve("enforce"));
    }

    private TaskController withSecret(Path file) {
        return withoutEvents(
                TaskBuilder.of(ContainerConfig.of("app:1").files(List.of(new TaskFile(file, "/run/secrets/key"))))
                        .on("n1"));
    }

    private void answerWithLabels(String processLabel) {
        answers.countDown();
        answer(200, """
                {"Id": "c1", "ProcessLabel": "%s", "MountLabel": "%s"}""".formatted(processLabel, MOUNT_LABEL));
    }

    private static String labelOf(Path file) throws Exception {
        ProcessBuilder stat = new ProcessBuilder("stat", "--format=%C", file.toString());
        return ChildProcess.run(stat, new byte[0], Duration.ofSeconds(60))
                .output()
                .strip();
    }

    @Test
    void startOfATaskTakesFourRequests() throws Exception {
        TaskDescription description =
                TaskBuilder.of(ContainerConfig.of("app:1")).on("n1");
        answers.countDown();
        answer(200, container("running", description));
        TaskController task = withoutEvents(description);

        task.prepare();
        task.start();

        assertThat(requests)
                .containsExactly(
                        "/v1.45/images/app:1/json",
                        "/v1.45/containers/create",
                        "/v1.45/containers/c1/start",
                        "/v1.45/containers/c1/json");
    }
}
