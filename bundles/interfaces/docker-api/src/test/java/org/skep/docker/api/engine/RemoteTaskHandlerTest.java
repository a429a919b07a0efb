package org.skep.docker.api.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.SkepException;
import org.skep.api.command.Role;
import org.skep.control.Control;
import org.skep.control.HostAccessGuard;
import org.skep.control.Logs;
import org.skep.control.TaskAccess;
import org.skep.control.testing.FakeLeader;
import org.skep.control.testing.StubControl;
import org.skep.docker.api.testing.PartialStub;
import org.skep.protocol.Annotations;
import org.skep.protocol.LogMessage;
import org.skep.protocol.LogStream;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.reach.ExecInput;
import org.skep.protocol.reach.ExecOutput;
import org.skep.protocol.reach.ExecPlace;
import org.skep.protocol.reach.ExecStart;
import org.skep.protocol.reach.ProcessList;
import org.skep.protocol.reach.ProcessRow;
import org.skep.protocol.reach.Usage;
import org.skep.protocol.revision.Requester;

/** Tests requests for the containers of tasks on other nodes, which this node's engine does not have. */
@Timeout(value = 60, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RemoteTaskHandlerTest {

    private static final String CONTAINER = "c0ffee".repeat(10) + "abcd";

    private static final Task TASK = Task.newBuilder()
            .setId("task1")
            .setSlot(1)
            .setServiceAnnotations(Annotations.newBuilder().setName("web"))
            .setStatus(TaskStatus.newBuilder().setState(TaskState.RUNNING))
            .build();

    @TempDir
    Path directory;

    private final FakeTaskAccess command = new FakeTaskAccess();
    private String container = CONTAINER;
    private FakeEngine engine;
    private ProxySocket proxySocket;

    @BeforeEach
    void open() throws IOException {
        engine = new FakeEngine(directory.resolve("engine"));
        proxySocket = new ProxySocket(directory, swarm());
    }

    @AfterEach
    void close() throws IOException {
        proxySocket.close();
        engine.close();
    }

    private Task task() {
        Task.Builder task = TASK.toBuilder();
        task.getStatusBuilder().setState(command.state).getContainerBuilder().setContainerId(container);
        return task.build();
    }

    private Control swarm() {
        FakeLeader leader = new FakeLeader().tasks(() -> List.of(task()));
        leader.on(ControlGrpc.getGetTaskMethod(), request -> {
            if (Set.of("web.1.task1", "task1").contains(request.getReference())) {
                return task();
            }
            throw SkepException.user("NOT_FOUND", "no task " + request.getReference(), "");
        });
        Logs logs = (reference, query, lines, warnings) -> lines.accept(List.of(LogMessage.newBuilder()
                .setStream(LogStream.LOG_STREAM_STDERR)
                .setData(ByteString.copyFromUtf8(
                        "the last " + query.tail() + " of " + reference + " to " + query.until() + "\n"))
                .build()));
        Map<String, Object> parts = Map.of(
                "tasks",
                new StubControl(leader).tasks(),
                "logs",
                logs,
                "taskAccess",
                command,
                "hostAccess",
                PartialStub.of(HostAccessGuard.class, Map.of("modifyTask", args -> null)));
        return (Control) Proxy.newProxyInstance(
                Control.class.getClassLoader(),
                new Class<?>[] {Control.class},
                (proxy, method, arguments) -> parts.get(method.getName()));
    }

    /** Echoes its input and exits with status 3. The command {@code nosuch} does not exist. */
    private static final class FakeTaskAccess implements TaskAccess {
        private final BlockingQueue<ExecInput> received = new LinkedBlockingQueue<>();
        private volatile ExecStart start;
        private volatile Requester requester;
        private volatile TaskState state = TaskState.RUNNING;
        private int samples;
        private int busyUntil;

        @Override
        public int exec(ExecStart request, Requester caller, Console console) throws InterruptedException {
            start = request;
            requester = caller;
            if (request.getCommand(0).equals("late")) {
                throw SkepException.state("TASK_NOT_RUNNING", "task web.1 does not run", "");
            }
            console.begin(ExecPlace.getDefaultInstance(), input -> {
                received.add(input);
                return CompletableFuture.completedStage(null);
            });
            if (request.getCommand(0).equals("nosuch")) {
                throw SkepException.state(COMMAND_NOT_FOUND, "there is no nosuch in the task", "");
            }
            for (ExecInput next = received.take(); !next.getEnd(); next = received.take()) {
                console.output(ExecOutput.newBuilder()
                        .setOut(ByteString.copyFromUtf8(next.hasSize() ? "size" : "heard "))
                        .build());
                console.output(ExecOutput.newBuilder().setErr(next.getData()).build());
            }
            return 3;
        }

        @Override
        public List<Usage> usage(List<String> taskIds) {
            samples++;
            if (samples == busyUntil) {
                throw SkepException.state("NO_LEADER", "the swarm has no leader to reach its nodes", "try again");
            }
            if (samples > 1 && samples < busyUntil) {
                return List.of();
            }
            Usage.Builder usage = Usage.newBuilder()
                    .setTaskId(taskIds.get(0))
                    .setCpuNanos(samples * 500_000_000L)
                    .setMemoryBytes(4096)
                    .setMemoryLimitBytes(8192)
                    .setProcesses(2);
            usage.getTimeBuilder().setSeconds(samples);
            if (samples > Math.max(2, busyUntil + 1)) {
                state = TaskState.COMPLETE;
                return List.of();
            }
            return List.of(usage.build());
        }

        @Override
        public ProcessList processes(String task, String options) {
            return ProcessList.newBuilder()
                    .addAllTitles(List.of("PID", "CMD"))
                    .addProcesses(ProcessRow.newBuilder().addValues("7").addValues(task + " " + options))
                    .build();
        }
    }

    private String createExec(String container, String words) throws IOException {
        String answer = proxySocket.post(
                "/containers/" + container + "/exec",
                "{\"AttachStdin\":true,\"AttachStdout\":true,\"AttachStderr\":true,\"Cmd\":[" + words
                        + "],\"Env\":[\"A=b\"]}");
        assertThat(answer).startsWith("HTTP/1.1 201");
        return answer.replaceFirst("(?s).*\"Id\":\"(\\w+)\".*", "$1");
    }

    private RawConnection started(String exec) throws IOException {
        RawConnection client = proxySocket.client();
        client.send("POST /exec/" + exec + "/start HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n"
                + "Content-Type: application/json\r\nContent-Length: 29\r\n\r\n{\"Detach\":false,\"Tty\":false }");
        return client;
    }

    @Test
    void inspectMatchesEngineFormat() throws IOException {
        assertThat(proxySocket.send("GET /containers/c0ffee/json HTTP/1.1\r\n\r\n"))
                .startsWith("HTTP/1.1 200")
                .contains(
                        "\"Id\":\"" + CONTAINER + "\"",
                        "\"Name\":\"/web.1.task1\"",
                        "\"Running\":true",
                        "\"Tty\":false");
        assertThat(proxySocket.send("GET /containers/abc123/json HTTP/1.1\r\n\r\n"))
                .startsWith("HTTP/1.1 404");
    }

    @Test
    void leavesProcessTaskIdToTaskInspect() throws IOException {
        container = TASK.getId();
        assertThat(proxySocket.send("GET /containers/task1/json HTTP/1.1\r\n\r\n"))
                .startsWith("HTTP/1.1 404");
        assertThat(proxySocket.send("GET /containers/web.1.task1/json HTTP/1.1\r\n\r\n"))
                .startsWith("HTTP/1.1 200");
        assertThat(proxySocket.send("GET /containers/task1/logs?stderr=1 HTTP/1.1\r\n\r\n"))
                .startsWith("HTTP/1.1 200");
    }

    @Test
    void servesLogs() throws IOException {
        assertThat(proxySocket.send("GET /containers/c0ffee/logs?stderr=1&tail=5&until=60 HTTP/1.1\r\n\r\n"))
                .startsWith("HTTP/1.1 200")
                .contains("\2\0\0\0\0\0\0\54the last 5 of task1 to 1970-01-01T00:01:00Z\n");
    }

    @Test
    void servesStats() throws IOException {
        String look = proxySocket.send("GET /containers/c0ffee/stats?stream=false HTTP/1.1\r\n\r\n");
        assertThat(look)
                .startsWith("HTTP/1.1 200")
                .contains("\"name\":\"/web.1.task1\"", "\"id\":\"" + CONTAINER + "\"", "{\"current\":2}")
                .contains("\"memory_stats\":{\"usage\":4096,\"limit\":8192,");
        assertThat(look)
                .as("half a CPU")
                .contains(
                        "\"cpu_stats\":{\"cpu_usage\":{\"total_usage\":1000000000},\"system_cpu_usage\":2000000000,",
                        "\"precpu_stats\":{\"cpu_usage\":{\"total_usage\":500000000},\"system_cpu_usage\":1000000000,");
        assertThat(proxySocket.send("GET /containers/c0ffee/stats?stream=false HTTP/1.1\r\n\r\n"))
                .as("stats of a task that has ended")
                .contains("\"total_usage\":0}", "\"usage\":0,");
    }

    @Test
    void streamsStatsUntilTaskEnds() throws IOException {
        String samples = proxySocket.send("GET /containers/c0ffee/stats HTTP/1.1\r\n\r\n");
        assertThat(samples.split("\"precpu_stats\"")).hasSize(3);
        assertThat(proxySocket.send("GET /containers/c0ffee/stats?one-shot=1 HTTP/1.1\r\n\r\n"))
                .startsWith("HTTP/1.1 400")
                .contains("cannot have stream=true and one-shot=true");
    }

    @Test
    @Tag("slow")
    void resumesStatsAfterTransientErrors() throws IOException {
        command.busyUntil = 3;
        String samples = proxySocket.send("GET /containers/c0ffee/stats HTTP/1.1\r\n\r\n");
        assertThat(samples.split("\"precpu_stats\"")).hasSize(3);
        assertThat(samples).contains("\"total_usage\":500000000}", "\"total_usage\":2000000000}");
    }

    @Test
    void servesTop() throws IOException {
        assertThat(proxySocket.send("GET /containers/web.1.task1/top?ps_args=-o%20pid,cmd HTTP/1.1\r\n\r\n"))
                .startsWith("HTTP/1.1 200")
                .contains("{\"Titles\":[\"PID\",\"CMD\"],\"Processes\":[[\"7\",\"task1 -o pid,cmd\"]]}");
    }

    @Test
    void hidesProcessEnvironmentFromViewers() throws IOException {
        proxySocket.role = Role.VIEWER;
        assertThat(proxySocket.send("GET /containers/web.1.task1/top?ps_args=e HTTP/1.1\r\n\r\n"))
                .startsWith("HTTP/1.1 403")
                .contains("with options for ps needs the role operator (anna is viewer)");
        assertThat(engine.heads()).as("requests to the local engine").isEmpty();
        assertThat(proxySocket.send("GET /containers/web.1.task1/top HTTP/1.1\r\n\r\n"))
                .startsWith("HTTP/1.1 200");

        proxySocket.role = Role.OPERATOR;
        assertThat(proxySocket.send("GET /containers/web.1.task1/top?ps_args=e HTTP/1.1\r\n\r\n"))
                .startsWith("HTTP/1.1 200");
    }

    @Test
    void runsExecAndReportsExitCode() throws IOException {
        String exec = createExec("web.1.task1", "\"cat\",\"-\"");
        try (RawConnection client = started(exec)) {
            assertThat(client.readHead())
                    .startsWith("HTTP/1.1 101")
                    .contains("application/vnd.docker.multiplexed-stream");
            client.send("hello");
            client.endOutput();
            assertThat(client.readAll()).isEqualTo("\1\0\0\0\0\0\0\6heard \2\0\0\0\0\0\0\5hello");
        }

        assertThat(command.start.getCommandList()).containsExactly("cat", "-");
        assertThat(command.start.getEnvList()).containsExactly("A=b");
        assertThat(command.requester.getUser()).isEqualTo("anna");
        assertThat(proxySocket.send("GET /exec/" + exec + "/json HTTP/1.1\r\n\r\n"))
                .contains("\"Running\":false", "\"ExitCode\":3", "\"ContainerID\":\"" + CONTAINER + "\"");
        assertThat(proxySocket.post("/exec/" + exec + "/start", "{}")).startsWith("HTTP/1.1 409");
    }

    @Test
    void forwardsTerminalSize() throws IOException {
        String exec = createExec(CONTAINER, "\"sh\"");
        proxySocket.send("POST /exec/" + exec + "/resize?h=24&w=80 HTTP/1.1\r\n\r\n");
        try (RawConnection client = started(exec)) {
            client.readHead();
            assertThat(client.readString(12)).endsWith("size");
            client.endOutput();
            client.readAll();
        }
        assertThat(command.start.getSize().getWidth()).isEqualTo(80);
    }

    @Test
    void reportsWhyExecCannotStart() throws IOException {
        String missing = createExec(CONTAINER, "\"nosuch\"");
        try (RawConnection client = started(missing)) {
            assertThat(client.readAll()).startsWith("HTTP/1.1 101").contains("there is no nosuch in the task");
        }
        assertThat(proxySocket.send("GET /exec/" + missing + "/json HTTP/1.1\r\n\r\n"))
                .contains("\"ExitCode\":127");

        assertThat(proxySocket.post("/exec/" + createExec(CONTAINER, "\"late\"") + "/start", "{}"))
                .startsWith("HTTP/1.1 409")
                .contains("task web.1 does not run");
    }

    /** A socket that is closed with unread input resets the connection, which Docker's client reports as a failure. */
    @Test
    void readsInputThatArrivesAfterTheCommandHasEnded() throws IOException {
        try (RawConnection client = started(createExec(CONTAINER, "\"nosuch\""))) {
            assertThat(client.readAll()).contains("there is no nosuch in the task");

            client.send(new byte[1 << 20]);
            client.endOutput();

            assertThat(client.readAll()).isEmpty();
        }
    }

    @Test
    void rejectsAttach() throws IOException {
        assertThat(proxySocket.send("POST /containers/web.1.task1/attach?stream=1&stdout=1 HTTP/1.1\r\n\r\n"))
                .startsWith("HTTP/1.1 404")
                .contains("cannot attach to task web.1.task1: it runs on another node"
                        + " (use \\\"docker exec\\\" or \\\"docker logs\\\")");
        assertThat(proxySocket.send("POST /containers/abc123/attach?stream=1 HTTP/1.1\r\n\r\n"))
                .startsWith("HTTP/1.1 404")
                .doesNotContain("another node");
    }

    @Test
    void operatorsAccessOnlyTheirOwnExecs() throws IOException {
        proxySocket.role = Role.OPERATOR;
        String exec = createExec(CONTAINER, "\"nosuch\"");
        assertThat(engine.heads()).isEmpty();
        assertThat(proxySocket.post("/containers/abc123/exec", "{\"Cmd\":[\"sh\"]}"))
                .startsWith("HTTP/1.1 403");

        proxySocket.user = "bert";
        assertThat(proxySocket.post("/exec/" + exec + "/start", "{}")).startsWith("HTTP/1.1 403");

        proxySocket.role = Role.VIEWER;
        assertThat(proxySocket.post("/containers/" + CONTAINER + "/exec", "{\"Cmd\":[\"sh\"]}"))
                .startsWith("HTTP/1.1 403");
    }
}
