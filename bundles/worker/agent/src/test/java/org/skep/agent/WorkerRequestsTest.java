package org.skep.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Eventually.eventually;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.skep.api.runtime.LogSink;
import org.skep.api.runtime.TaskExit;
import org.skep.api.runtime.TaskUsage;
import org.skep.api.testing.FakeExec;
import org.skep.api.testing.Workload;
import org.skep.protocol.TaskState;
import org.skep.protocol.reach.ExecInput;
import org.skep.protocol.reach.ExecStart;
import org.skep.protocol.reach.ProcessList;
import org.skep.protocol.reach.ProcessQuestion;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.reach.UsageQuestion;
import org.skep.protocol.reach.VolumeAnswer;
import org.skep.protocol.reach.VolumeDeletion;
import org.skep.protocol.reach.WindowSize;

/** Tests a worker's responses to node requests. */
class WorkerRequestsTest extends WorkerTestBase {

    @Test
    void runsCommandWithInputAndReportsExitCode() throws Exception {
        run("t1");
        host.command("cat", Workload.exiting(3).echoingInput());
        FakeManager.Responses responses = exec("t1", "cat");
        responses.sendInput(ExecInput.newBuilder().setData(ByteString.copyFromUtf8("hello")));
        eventually("the output arrives", () -> responses.output().equals("hello"));
        responses.sendInput(ExecInput.newBuilder().setEnd(true));

        responses.end.get(60, TimeUnit.SECONDS);
        assertThat(responses.last().getExitCode()).isEqualTo(3);
    }

    @Test
    void passesExecOptionsToRuntime() {
        run("t1");
        host.command("sh", Workload.running());
        FakeManager.Responses responses = manager.request(ReachRequest.newBuilder()
                .setExec(ExecStart.newBuilder()
                        .setTaskId("t1")
                        .addCommand("sh")
                        .addEnv("A=b")
                        .setUser("nobody")
                        .setWorkdir("/tmp")
                        .setInput(true)
                        .setTerminal(true)
                        .setSize(WindowSize.newBuilder().setWidth(100).setHeight(30))));
        eventually("the command runs", () -> host.execs("t1").size() == 1);
        FakeExec exec = host.execs("t1").get(0);
        assertThat(exec.options().env()).containsExactly("A=b");
        assertThat(exec.options().user()).isEqualTo("nobody");
        assertThat(exec.options().workdir()).isEqualTo("/tmp");
        assertThat(exec.options().terminal()).isTrue();
        eventually("the initial terminal size is set", () -> exec.size().equals("100x30"));
        responses.sendInput(ExecInput.newBuilder()
                .setSize(WindowSize.newBuilder().setWidth(50).setHeight(20)));
        eventually("the terminal is resized", () -> exec.size().equals("50x20"));
    }

    @Test
    void slowReaderBlocksCommand() throws Exception {
        run("t1");
        host.command("yes", Workload.running());
        FakeManager.Responses responses = exec("t1", "yes");
        eventually("the command runs", () -> host.execs("t1").size() == 1);
        CompletableFuture<Void> slow = new CompletableFuture<>();
        responses.taking = slow;
        CompletableFuture<Void> prints = CompletableFuture.runAsync(() -> {
            FakeExec exec = host.execs("t1").get(0);
            exec.print(LogSink.Stream.STDOUT, "one");
            exec.print(LogSink.Stream.STDOUT, "two");
        });
        eventually("the first line arrives", () -> responses.output().equals("one\n"));
        assertThat(prints).isNotDone();
        responses.taking = CompletableFuture.completedFuture(null);
        slow.complete(null);
        prints.get(60, TimeUnit.SECONDS);
        assertThat(responses.output()).isEqualTo("one\ntwo\n");
    }

    @Test
    void killsCommandWhenClientDisconnects() {
        run("t1");
        host.command("sleep", Workload.running());
        FakeManager.Responses responses = exec("t1", "sleep");
        eventually("the command runs", () -> host.execs("t1").size() == 1);
        responses.toNode.join().end();
        eventually("the command is killed", () -> host.execs("t1").isEmpty());
        assertThat(responses.heard).isEmpty();
    }

    @Test
    void killsCommandsOnceTheSessionIsLost() {
        run("t1");
        host.command("sleep", Workload.running());
        FakeManager.Responses responses = exec("t1", "sleep");
        eventually("the command runs", () -> host.execs("t1").size() == 1);
        manager.breakSession();
        eventually("the command is killed", () -> host.execs("t1").isEmpty());
        eventually("the requester is notified", () -> responses.end.isCompletedExceptionally());
    }

    @Test
    void cancelledRequestLeavesNothingRunning() throws Exception {
        run("t1");
        host.command("sh", Workload.exiting(0));
        manager.rejectResponses(true);
        manager.request(ReachRequest.newBuilder()
                .setExec(ExecStart.newBuilder().setTaskId("t1").addCommand("sh")));
        manager.rejectResponses(false);
        FakeManager.Responses responses = exec("t1", "sh");
        responses.end.get(60, TimeUnit.SECONDS);
        assertThat(responses.last().getExitCode()).isZero();
        manager.breakSession();
    }

    @Test
    void splitsLargeOutput() throws Exception {
        run("t1");
        host.command("yes", Workload.running());
        FakeManager.Responses responses = exec("t1", "yes");
        eventually("the command runs", () -> host.execs("t1").size() == 1);
        String much = "x".repeat(1_000_000);
        host.execs("t1").get(0).print(LogSink.Stream.STDERR, much);
        assertThat(responses.heard)
                .hasSize(4)
                .allSatisfy(
                        message -> assertThat(message.getExec().getErr().size()).isLessThanOrEqualTo(256 << 10));
        host.execs("t1").get(0).end(0);
        responses.end.get(60, TimeUnit.SECONDS);
    }

    @Test
    void reportsCommandThatCannotRun() throws Exception {
        run("t1");
        assertThat(problemOf(exec("t1", "nonsense"))).isEqualTo("COMMAND_NOT_FOUND");
        assertThat(problemOf(exec("t2", "sh"))).isEqualTo("TASK_NOT_RUNNING");
        host.exit("t1", new TaskExit(0, ""));
        await("t1", TaskState.COMPLETE);
        assertThat(problemOf(exec("t1", "sh"))).isEqualTo("TASK_NOT_RUNNING");
    }

    @Test
    void reportsResourceUsage() throws Exception {
        run("t1");
        host.setUsage("t1", new TaskUsage(Instant.ofEpochSecond(7), 1, 2, 3, 4, 5, 6, 7, 8));
        FakeManager.Responses responses = manager.request(ReachRequest.newBuilder()
                .setUsage(UsageQuestion.newBuilder().addTaskIds("t1").addTaskIds("elsewhere")));
        responses.end.get(60, TimeUnit.SECONDS);
        assertThat(responses.heard).hasSize(1);
        assertThat(responses.heard.get(0).getUsage().getTasksList())
                .singleElement()
                .satisfies(usage -> {
                    assertThat(usage.getTaskId()).isEqualTo("t1");
                    assertThat(usage.getTime().getSeconds()).isEqualTo(7);
                    assertThat(List.of(
                                    usage.getCpuNanos(),
                                    usage.getMemoryBytes(),
                                    usage.getMemoryLimitBytes(),
                                    usage.getReceivedBytes(),
                                    usage.getSentBytes(),
                                    usage.getReadBytes(),
                                    usage.getWrittenBytes(),
                                    usage.getProcesses()))
                            .containsExactly(1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L);
                });
    }

    @Test
    void listsProcesses() throws Exception {
        run("t1");
        assertThat(processes("t1").getTitlesList()).containsExactly("PID", "CMD");
        assertThat(processes("t1").getProcesses(0).getValuesList()).containsExactly("1", "t1 -ef");
        assertThat(processes("t2").getProblem().getCode()).isEqualTo("TASK_NOT_RUNNING");
    }

    private ProcessList processes(String task) throws Exception {
        FakeManager.Responses responses = manager.request(ReachRequest.newBuilder()
                .setProcesses(ProcessQuestion.newBuilder().setTaskId(task).setOptions("-ef")));
        responses.end.get(60, TimeUnit.SECONDS);
        return responses.heard.get(0).getProcesses();
    }

    @Test
    void interruptsStatsQueriesOfCancelledRequest() throws Exception {
        run("t1");
        CountDownLatch looking = new CountDownLatch(1);
        CountDownLatch brokenOff = new CountDownLatch(1);
        host.setUsage("t1", () -> {
            looking.countDown();
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                brokenOff.countDown();
            }
            throw new IllegalStateException("the engine hangs");
        });
        FakeManager.Responses responses = manager.request(
                ReachRequest.newBuilder().setUsage(UsageQuestion.newBuilder().addTaskIds("t1")));
        assertThat(looking.await(60, TimeUnit.SECONDS)).isTrue();
        responses.toNode.join().end();
        assertThat(brokenOff.await(60, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void failsCommandWhenRuntimeIsRemoved() throws Exception {
        run("t1");
        host.command("sleep", Workload.running());
        FakeManager.Responses responses = exec("t1", "sleep");
        eventually("the command runs", () -> host.execs("t1").size() == 1);
        drivers.unsetRuntime(drivers.runtime().orElseThrow());
        responses.end.get(60, TimeUnit.SECONDS);
        assertThat(responses.last().getProblem().getMessage())
                .isEqualTo("the runtime driver of the task's node was stopped or replaced");
    }

    @Test
    void deletesVolumesThatNoTaskUses() throws Exception {
        drivers.addVolumeDriver(nfs, Map.of("skep.driver", "nfs"));
        manager.assign(task("t1", container -> container.addMounts(volume("data", "/data"))));
        await("t1", TaskState.RUNNING);
        assertThat(delete("data", "nfs").getTaskIdsList()).containsExactly("t1");
        assertThat(nfs.removed).isEmpty();

        manager.remove("t1");
        eventually("the volume is unmounted", () -> nfs.mounted.isEmpty());
        eventually("the volume is deleted", () -> delete("data", "nfs").getTaskIdsCount() == 0);
        assertThat(nfs.removed).containsExactly("data");
        assertThat(delete("data", "elsewhere")).isEqualTo(VolumeAnswer.getDefaultInstance());
    }

    private VolumeAnswer delete(String volume, String driver) {
        FakeManager.Responses responses = manager.request(ReachRequest.newBuilder()
                .setVolume(VolumeDeletion.newBuilder().setName(volume).setDriver(driver)));
        responses.end.orTimeout(60, TimeUnit.SECONDS).join();
        return responses.heard.get(0).getVolume();
    }

    private void run(String id) {
        manager.assign(task(id));
        await(id, TaskState.RUNNING);
    }

    private FakeManager.Responses exec(String task, String command) {
        return manager.request(ReachRequest.newBuilder()
                .setExec(ExecStart.newBuilder()
                        .setTaskId(task)
                        .addCommand(command)
                        .setInput(true)));
    }

    private static String problemOf(FakeManager.Responses responses) throws Exception {
        responses.end.get(60, TimeUnit.SECONDS);
        return responses.last().getProblem().getCode();
    }
}
