package org.skep.control.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.SkepException;
import org.skep.api.command.Role;
import org.skep.control.Events.Event;
import org.skep.control.TaskAccess;
import org.skep.control.access.Principal;
import org.skep.control.server.LocalEvents;
import org.skep.control.server.exec.ExecEvents;
import org.skep.protocol.Annotations;
import org.skep.protocol.Meta;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.Times;
import org.skep.protocol.reach.ExecInput;
import org.skep.protocol.reach.ExecOutput;
import org.skep.protocol.reach.ExecPlace;
import org.skep.protocol.reach.ExecStart;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.Problem;
import org.skep.protocol.reach.ProcessList;
import org.skep.protocol.reach.ProcessQuestion;
import org.skep.protocol.reach.Usage;
import org.skep.protocol.reach.UsageList;
import org.skep.protocol.revision.Requester;

/** Tests exec, stats and top, from the user's manager to the task's node. */
class TaskAccessClientTest {

    private static final Requester ANNA =
            Requester.newBuilder().setUser("anna").setOrigin("10.0.0.7:1").build();

    private final InMemoryManagers managers = new InMemoryManagers("a", "b", "c");
    private final FakeNodes nodes = new FakeNodes();
    private final User user = new User();
    private final List<Event> events = new CopyOnWriteArrayList<>();

    /** The console of a user who runs a command. */
    private static final class User implements TaskAccess.Console {
        final CompletableFuture<ExecPlace> place = new CompletableFuture<>();
        final CompletableFuture<TaskAccess.Input> input = new CompletableFuture<>();
        final BlockingQueue<String> read = new LinkedBlockingQueue<>();
        final CompletableFuture<Void> reading = new CompletableFuture<>();
        volatile Thread thread;

        @Override
        public void begin(ExecPlace where, TaskAccess.Input command) {
            place.complete(where);
            input.complete(command);
        }

        @Override
        public void output(ExecOutput output) {
            read.add(output.getOut().toStringUtf8() + output.getErr().toStringUtf8());
            reading.join();
        }

        CompletableFuture<Integer> run(InMemoryManagers.ManagerNode manager, String task) {
            CompletableFuture<Integer> status = new CompletableFuture<>();
            thread = new Thread(() -> {
                try {
                    ExecStart start = ExecStart.newBuilder()
                            .setTaskId(task)
                            .addCommand("ls")
                            .addCommand("-l")
                            .addCommand("API_KEY=hunter2")
                            .build();
                    status.complete(manager.control.taskAccess().exec(start, ANNA, this));
                } catch (Exception e) {
                    status.completeExceptionally(e);
                }
            });
            thread.start();
            return status;
        }
    }

    @BeforeEach
    void start() {
        managers.electLeader("a");
        managers.get("a").local.broker(nodes);
        managers.get("a").local.taskAccess().bindEvents(new LocalEvents() {
            @Override
            public void publish(Function<Instant, Event> event) {
                events.add(event.apply(Instant.EPOCH));
            }

            @Override
            public void follow(
                    Optional<Instant> since, Optional<Instant> until, boolean includeTasks, Consumer<Event> sink) {
                throw new UnsupportedOperationException();
            }
        });
        managers.store()
                .write(tx -> tx.create(Service.newBuilder()
                        .setId("s")
                        .setSpec(ServiceSpec.newBuilder()
                                .setAnnotations(Annotations.newBuilder().setName("web")))
                        .build()));
        task("t1", 1, "c", TaskState.RUNNING, 1);
        task("t2", 1, "b", TaskState.PREPARING, 2);
        task("t3", 2, "b", TaskState.FAILED, 2);
        task("t4", 3, "b", TaskState.RUNNING, 2);
        task("t5", 4, "c", TaskState.RUNNING, 2);
    }

    @AfterEach
    void stop() {
        user.reading.complete(null);
        managers.close();
    }

    private void task(String id, int slot, String node, TaskState state, long created) {
        managers.store()
                .write(tx -> tx.create(Task.newBuilder()
                        .setId(id)
                        .setMeta(Meta.newBuilder().setCreatedAt(Times.timestamp(Instant.ofEpochSecond(created))))
                        .setServiceId("s")
                        .setServiceAnnotations(Annotations.newBuilder().setName("web"))
                        .setSlot(slot)
                        .setNodeId(node)
                        .setStatus(TaskStatus.newBuilder().setState(state))
                        .build()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void runsACommandWithInputAndOutput(String manager) throws Exception {
        user.reading.complete(null);
        CompletableFuture<Integer> status = user.run(managers.get(manager), "t1");
        FakeNodes.ReceivedRequest asked = nodes.next();
        assertThat(asked.nodeId()).isEqualTo("c");
        assertThat(asked.request().getExec().getCommandList()).containsExactly("ls", "-l", "API_KEY=hunter2");
        assertThat(user.place.get(60, TimeUnit.SECONDS))
                .isEqualTo(ExecPlace.newBuilder()
                        .setTaskId("t1")
                        .setTaskName("web.1")
                        .setNodeId("c")
                        .setHostname("host-c")
                        .build());

        user.input
                .get(60, TimeUnit.SECONDS)
                .send(input("in"))
                .toCompletableFuture()
                .get(60, TimeUnit.SECONDS);
        assertThat(asked.received().poll(60, TimeUnit.SECONDS).getExec()).isEqualTo(input("in"));
        sendOutput(asked, ExecOutput.newBuilder().setOut(ByteString.copyFromUtf8("out")));
        sendOutput(asked, ExecOutput.newBuilder().setErr(ByteString.copyFromUtf8("err")));
        sendOutput(asked, ExecOutput.newBuilder().setExitCode(42));

        assertThat(status.get(60, TimeUnit.SECONDS)).isEqualTo(42);
        assertThat(user.read).containsExactly("out", "err");
        asked.over().get(60, TimeUnit.SECONDS);
        assertThat(events).extracting(Event::action).containsSequence("exec_start", "exec_end");
        assertThat(events.getLast().attributes())
                .containsEntry("name", "web.1.t1")
                .containsEntry("node", "c")
                .containsEntry("command", "ls -l API_KEY=***")
                .containsEntry("user", "anna")
                .containsEntry("origin", "10.0.0.7:1")
                .containsEntry("exitCode", "42");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void slowClientAppliesBackpressure(String manager) throws Exception {
        CompletableFuture<Integer> status = user.run(managers.get(manager), "t1");
        FakeNodes.ReceivedRequest asked = nodes.next();
        CompletableFuture<Void> all = CompletableFuture.runAsync(() -> {
            ByteString piece = ByteString.copyFrom(new byte[32 << 10]);
            for (int i = 0; i < 1000; i++) {
                sendOutput(asked, ExecOutput.newBuilder().setOut(piece));
            }
        });
        assertThat(user.read.poll(60, TimeUnit.SECONDS)).hasSize(32 << 10);
        assertThat(all).isNotDone();
        assertThat(user.read).isEmpty();
        user.reading.complete(null);
        all.get(60, TimeUnit.SECONDS);
        sendOutput(asked, ExecOutput.newBuilder().setExitCode(0));
        assertThat(status.get(60, TimeUnit.SECONDS)).isZero();
        assertThat(user.read).hasSize(999);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void clientDisconnectCancelsRequest(String manager) throws Exception {
        CompletableFuture<Integer> status = user.run(managers.get(manager), "t1");
        FakeNodes.ReceivedRequest asked = nodes.next();
        user.place.get(60, TimeUnit.SECONDS);
        user.thread.interrupt();
        assertThatThrownBy(() -> status.get(60, TimeUnit.SECONDS)).hasCauseInstanceOf(InterruptedException.class);
        asked.over().get(60, TimeUnit.SECONDS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void reportsNodeError(String manager) throws Exception {
        CompletableFuture<Integer> status = user.run(managers.get(manager), "t1");
        FakeNodes.ReceivedRequest asked = nodes.next();
        sendOutput(
                asked,
                ExecOutput.newBuilder()
                        .setProblem(Problem.newBuilder()
                                .setCode("COMMAND_NOT_FOUND")
                                .setMessage("ls: not found")));
        assertRefused("COMMAND_NOT_FOUND", "ls: not found", status);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void reportsLostNode(String manager) throws Exception {
        CompletableFuture<Integer> status = user.run(managers.get(manager), "t1");
        nodes.next().answers().fail(SkepException.state("NODE_UNREACHABLE", "the connection to node c is lost", ""));
        assertRefused("NODE_UNREACHABLE", "the connection to node c is lost", status);
    }

    @Test
    void commandEndsWhenLeaderIsLost() throws Exception {
        CompletableFuture<Integer> status = user.run(managers.get("b"), "t1");
        nodes.next();
        user.place.get(60, TimeUnit.SECONDS);
        managers.get("a").die();
        managers.electLeader("c");
        assertRefused("LEADER_LOST", "the swarm leader changed or failed (run the command again)", status);
        assertThat(nodes.asked).isEmpty();
    }

    @Test
    void slotNameSelectsRunningTask() throws Exception {
        user.run(managers.get("b"), "web.1");
        assertThat(nodes.next().request().getExec().getTaskId()).isEqualTo("t1");
    }

    @Test
    void rejectsExecInTaskThatIsNotRunning() {
        assertRefused(
                "TASK_NOT_RUNNING",
                "task web.2 is not running: its state is failed",
                user.run(managers.get("b"), "web.2"));
        assertRefused("NOT_FOUND", "web.9", user.run(managers.get("b"), "web.9"));
        assertThat(nodes.asked).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void sendsOneUsageRequestPerNode(String manager) throws Exception {
        CompletableFuture<List<Usage>> usage = new CompletableFuture<>();
        new Thread(() -> {
                    try {
                        usage.complete(
                                managers.get(manager).control.taskAccess().usage(List.of("t1", "t3", "t4", "t5")));
                    } catch (Exception e) {
                        usage.completeExceptionally(e);
                    }
                })
                .start();
        FakeNodes.ReceivedRequest first = nodes.next();
        FakeNodes.ReceivedRequest second = nodes.next();
        assertThat(first.request().getUsage().getTaskIdsList()).containsExactly("t1", "t5");
        assertThat(second.request().getUsage().getTaskIdsList()).containsExactly("t4");
        Usage used = Usage.newBuilder().setTaskId("t1").setCpuNanos(7).build();
        first.answers()
                .take(FromNode.newBuilder()
                        .setUsage(UsageList.newBuilder().addTasks(used))
                        .build());
        second.answers().fail(SkepException.state("NODE_UNREACHABLE", "node b is not connected", ""));
        assertThat(usage.get(60, TimeUnit.SECONDS)).containsExactly(used);
        first.over().get(60, TimeUnit.SECONDS);
    }

    @Test
    void listsProcessesOfTask() throws Exception {
        ProcessList top = ProcessList.newBuilder().addTitles("PID").build();
        CompletableFuture<ProcessList> answer = processes("web.1");
        FakeNodes.ReceivedRequest asked = nodes.next();
        assertThat(asked.request().getProcesses())
                .isEqualTo(ProcessQuestion.newBuilder()
                        .setTaskId("t1")
                        .setOptions("-ef")
                        .build());
        asked.answers().take(FromNode.newBuilder().setProcesses(top).build());
        assertThat(answer.get(60, TimeUnit.SECONDS)).isEqualTo(top);

        CompletableFuture<ProcessList> unreachable = processes("t4");
        nodes.next().answers().fail(SkepException.state("NODE_UNREACHABLE", "node b is not connected", ""));
        assertRefused("NODE_UNREACHABLE", "node b is not connected", unreachable);
        assertRefused("TASK_NOT_RUNNING", "task web.2 is not running", processes("web.2"));
    }

    private CompletableFuture<ProcessList> processes(String task) {
        return CompletableFuture.supplyAsync(() -> {
            try {
                return managers.get("b").control.taskAccess().processes(task, "-ef");
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
    }

    private static ExecInput input(String text) {
        return ExecInput.newBuilder().setData(ByteString.copyFromUtf8(text)).build();
    }

    private static void sendOutput(FakeNodes.ReceivedRequest asked, ExecOutput.Builder output) {
        CompletionStage<Void> taken =
                asked.answers().take(FromNode.newBuilder().setExec(output).build());
        taken.exceptionally(gone -> null).toCompletableFuture().join();
    }

    private static void assertRefused(String code, String fragment, CompletableFuture<?> result) {
        assertThatThrownBy(() -> result.get(60, TimeUnit.SECONDS))
                .cause()
                .isInstanceOfSatisfying(SkepException.class, e -> {
                    assertThat(e.code()).isEqualTo(code);
                    assertThat(e.line()).contains(fragment).doesNotContain("\n");
                });
    }

    @Test
    void onlyItsUserSeesTheArgumentsOfACommand() {
        Event event = new Event(
                Instant.EPOCH, "task", "exec_start", "t1", Map.of("command", "mysql -phunter2", "user", "anna"));

        assertThat(ExecEvents.visibleTo(new Principal("anna", () -> Role.OPERATOR), event))
                .isEqualTo(event);
        assertThat(ExecEvents.visibleTo(new Principal("ben", () -> Role.ADMIN), event)
                        .toString())
                .contains("mysql")
                .doesNotContain("hunter2");
    }
}
