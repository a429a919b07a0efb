package org.skep.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Eventually.eventually;

import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.skep.agent.support.DriverRegistry;
import org.skep.api.runtime.LogFollower;
import org.skep.api.runtime.LogSink;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.runtime.RuntimeInfo;
import org.skep.api.runtime.TaskController;
import org.skep.api.runtime.TaskDescription;
import org.skep.api.testing.FakeHost;
import org.skep.api.testing.FakeRuntimeDriver;
import org.skep.api.testing.Workload;
import org.skep.protocol.LogMessage;
import org.skep.protocol.LogNotes;
import org.skep.protocol.LogSelector;
import org.skep.protocol.LogStream;
import org.skep.protocol.LogSubscriptionOptions;
import org.skep.protocol.PublishLogsMessage;
import org.skep.protocol.RemovedLogs;
import org.skep.protocol.SubscriptionMessage;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.LogDeletion;
import org.skep.protocol.reach.LogDeletionResult;
import org.skep.protocol.reach.ReachRequest;

/** Tests log subscriptions on a worker. */
class WorkerLogsTest extends WorkerTestBase {

    @Test
    void publishesLogs() {
        host.image("chatty", Workload.running().printing("one", "two"));
        manager.assign(task("t1", container -> container.setImage("chatty")));
        await("t1", TaskState.RUNNING);
        manager.subscribe(subscription("all", LogSubscriptionOptions.getDefaultInstance()));
        eventually("the subscription ends", () -> manager.logs.stream().anyMatch(PublishLogsMessage::getClose));
        assertThat(manager.lines()).containsExactly("one", "two");
        assertThat(manager.logs.get(0).getMessages(0).getContext().getTaskId()).isEqualTo("t1");
        manager.logs.clear();
        manager.subscribe(subscription(
                "last", LogSubscriptionOptions.newBuilder().setTail(-2).build()));
        eventually("the subscription ends", () -> manager.logs.stream().anyMatch(PublishLogsMessage::getClose));
        assertThat(manager.lines()).containsExactly("two");
    }

    @Test
    void followsLogsOfNewTasks() {
        eventually("connected", manager::connected);
        manager.subscribe(subscription(
                "follow", LogSubscriptionOptions.newBuilder().setFollow(true).build()));
        manager.assign(task("t1"));
        await("t1", TaskState.RUNNING);
        host.print("t1", LogSink.Stream.STDERR, "late");
        eventually("the line arrives", () -> manager.lines().contains("late"));
        manager.subscribe(
                SubscriptionMessage.newBuilder().setId("follow").setClose(true).build());
        manager.assign(task("t2"));
        await("t2", TaskState.RUNNING);
        assertThat(manager.logs).noneMatch(PublishLogsMessage::getClose);
    }

    @Test
    void followsATaskThatIsNotHealthyYet() {
        CountDownLatch healthy = new CountDownLatch(1);
        host.image("slow", FakeHost.Behaviour.of(Workload.running()).onStart(task -> {
            host.print("t1", LogSink.Stream.STDOUT, "warming up");
            healthy.await();
        }));
        eventually("connected", manager::connected);
        manager.subscribe(subscription(
                "follow", LogSubscriptionOptions.newBuilder().setFollow(true).build()));
        manager.assign(task("t1", container -> container.setImage("slow")));
        eventually("the line arrives", () -> manager.lines().contains("warming up"));
        healthy.countDown();
        await("t1", TaskState.RUNNING);
        host.print("t1", LogSink.Stream.STDOUT, "ready");
        eventually("the line arrives", () -> manager.lines().contains("ready"));
        assertThat(manager.lines()).containsExactly("warming up", "ready");
    }

    /** A container that never ran is recreated. */
    @Test
    void followsATaskThatWasPreparedBeforeARestart() throws Exception {
        Task task = task("t1", container -> container.setImage("slow"));
        manager.assign(task.toBuilder().setDesiredState(TaskState.READY).build());
        await("t1", TaskState.READY);
        close();
        host.lose("t1");
        CountDownLatch prepared = new CountDownLatch(1);
        host.image("slow", FakeHost.Behaviour.of(Workload.running()).onPrepare(again -> prepared.await()));
        manager.breakSession();
        drivers = new DriverRegistry(config());
        drivers.setRuntime(new FakeNodeRuntime(new FakeRuntimeDriver(host)));
        launch();
        eventually("connected", manager::connected);
        manager.subscribe(subscription(
                "follow", LogSubscriptionOptions.newBuilder().setFollow(true).build()));
        manager.assign(task);
        await("t1", TaskState.STARTING);
        prepared.countDown();
        await("t1", TaskState.RUNNING);
        host.print("t1", LogSink.Stream.STDOUT, "here");
        eventually("the line arrives", () -> manager.lines().contains("here"));
    }

    @Test
    void endsALogWhoseTaskIsRemovedMeanwhile() {
        AtomicBoolean reading = new AtomicBoolean();
        drivers.unsetRuntime(drivers.runtime().orElseThrow());
        drivers.setRuntime(new FakeNodeRuntime(withEndlessLogs(new FakeRuntimeDriver(host), reading)));
        // Without the label, the removal would wait for the endless log until the archiver's timeout.
        manager.assign(task("t1", container -> container.putLabels("org.skep.log-archive", "false")));
        await("t1", TaskState.RUNNING);
        manager.subscribe(subscription("all", LogSubscriptionOptions.getDefaultInstance()));
        eventually("the log is read", reading::get);
        manager.remove("t1");
        eventually("the subscription ends", () -> manager.logs.stream().anyMatch(PublishLogsMessage::getClose));
        assertThat(manager.logs.get(0).getMessages(0).getData().toStringUtf8()).endsWith("the task was removed\n");
    }

    /** Wraps a driver so that its logs never end, even when they are closed. */
    private static RuntimeDriver withEndlessLogs(RuntimeDriver driver, AtomicBoolean reading) {
        return new RuntimeDriver() {
            @Override
            public RuntimeInfo info() {
                return driver.info();
            }

            @Override
            public TaskController controller(TaskDescription task) {
                TaskController made = driver.controller(task);
                Class<?>[] type = {TaskController.class};
                return (TaskController)
                        Proxy.newProxyInstance(type[0].getClassLoader(), type, (self, method, arguments) -> {
                            if (method.getName().equals("logs")) {
                                reading.set(true);
                                return (LogFollower) () -> {};
                            }
                            return method.invoke(made, arguments);
                        });
            }

            @Override
            public void retain(Set<String> taskIds) {
                driver.retain(taskIds);
            }
        };
    }

    @Test
    void resumesAfterLastLineWithReplacementDriver() {
        host.image("chatty", Workload.running().printing("one", "two"));
        manager.assign(task("t1", container -> container.setImage("chatty")));
        await("t1", TaskState.RUNNING);
        manager.subscribe(subscription(
                "follow",
                LogSubscriptionOptions.newBuilder().setFollow(true).setTail(-2).build()));
        eventually("the line arrives", () -> manager.lines().contains("two"));
        drivers.unsetRuntime(drivers.runtime().orElseThrow());
        manager.assign(task("t2"));
        eventually(
                "the missing driver is reported",
                () -> manager.status("t2")
                        .filter(status -> status.getMessage().equals("runtime driver fake is not available"))
                        .isPresent());
        host.print("t1", LogSink.Stream.STDOUT, "three");
        host.print("t1", LogSink.Stream.STDOUT, "four");
        drivers.setRuntime(new FakeNodeRuntime(new FakeRuntimeDriver(host)));
        eventually("the line arrives", () -> manager.lines().contains("four"));
        assertThat(manager.lines()).containsExactly("two", "three", "four");
    }

    @Test
    void reportsWhyLogCannotBeRead() {
        manager.assign(task("t1"));
        await("t1", TaskState.RUNNING);
        drivers.unsetRuntime(drivers.runtime().orElseThrow());
        manager.subscribe(subscription("all", LogSubscriptionOptions.getDefaultInstance()));
        eventually("the subscription ends", () -> manager.logs.stream().anyMatch(PublishLogsMessage::getClose));
        LogMessage note = manager.logs.get(0).getMessages(0);
        assertThat(note.getData().toStringUtf8())
                .isEqualTo("this log cannot be read: runtime driver fake is not available\n");
        assertThat(note.getStream()).isEqualTo(LogStream.LOG_STREAM_STDERR);
        assertThat(note.getContext().getTaskId()).isEqualTo("t1");
        assertThat(LogNotes.isNote(note)).isTrue();
    }

    @Test
    void endsASubscriptionWithoutTasks() {
        eventually("connected", manager::connected);
        manager.subscribe(subscription("none", LogSubscriptionOptions.getDefaultInstance()));
        eventually("the subscription ends", () -> manager.logs.stream().anyMatch(PublishLogsMessage::getClose));
    }

    @Test
    void sendsArchivedLogsOnRequestAfterRestart() throws Exception {
        runAndRemove("t1");
        restart();
        manager.assign(task("t2", container -> container.setImage("chatty")));
        await("t2", TaskState.RUNNING);
        LogSelector service = LogSelector.newBuilder().addServiceIds("s1").build();

        assertThat(read(service, true))
                .extracting(line -> line.getContext().getTaskId())
                .containsExactlyInAnyOrder("t1", "t1", "t2", "t2");
        assertThat(read(service, false))
                .extracting(line -> line.getContext().getTaskId())
                .containsExactly("t2", "t2");
    }

    @Test
    void findsLogsOfRemovedServiceByName() {
        runAndRemove("t1");

        List<LogMessage> lines = read(removed("web"), true);

        assertThat(RemovedLogs.isMatchMarker(lines.get(0))).isTrue();
        assertThat(manager.lines()).containsExactly("", "one", "two");
        assertThat(lines.get(1).getContext().getTaskName()).isEqualTo("web.1");
        assertThat(read(removed("db"), true)).isEmpty();
    }

    @Test
    void findsLogsOfRemovedServiceWhoseTaskStillRuns() {
        host.image("chatty", Workload.running().printing("one", "two"));
        manager.assign(task("t1", container -> container.setImage("chatty")));
        await("t1", TaskState.RUNNING);

        assertThat(read(removed("web"), true)).anyMatch(RemovedLogs::isMatchMarker);
        assertThat(manager.lines()).containsExactlyInAnyOrder("", "one", "two");
    }

    @Test
    void deletesTheArchivedLogsOfOneServiceWithinTheUsersStacks() throws Exception {
        runAndRemove("t1");
        restart();
        manager.assign(task("t2", container -> container.setImage("chatty")));
        await("t2", TaskState.RUNNING);
        Path file = stateDir.resolve("log-archive/node1/t1");

        for (LogDeletion.Builder other :
                List.of(deletion("db"), deletion("s"), deletion("web").addStackPatterns("*"))) {
            assertThat(delete(other).getLogDeletion()).isEqualTo(LogDeletionResult.getDefaultInstance());
        }
        assertThat(file).exists();

        assertThat(delete(deletion("web")).getLogDeletion())
                .isEqualTo(LogDeletionResult.newBuilder()
                        .setDeleted(1)
                        .addTaskIds("t2")
                        .build());
        assertThat(file).doesNotExist();
        assertThat(delete(deletion("s1")).getLogDeletion().getDeleted()).isZero();
    }

    @Test
    void reportsAnArchivedLogThatCannotBeDeleted() throws Exception {
        runAndRemove("t1");
        Path file = stateDir.resolve("log-archive/node1/t1");
        Files.delete(file);
        Files.createDirectories(file.resolve("obstacle"));

        assertThat(delete(deletion("web")).getProblem().getMessage()).startsWith("cannot delete an archived log");
    }

    private static LogDeletion.Builder deletion(String service) {
        return LogDeletion.newBuilder().setService(service);
    }

    private FromNode delete(LogDeletion.Builder deletion) throws Exception {
        FakeManager.Responses responses =
                manager.request(ReachRequest.newBuilder().setLogDeletion(deletion));
        responses.end.get(60, TimeUnit.SECONDS);
        return responses.heard.get(0);
    }

    @Test
    void removesTaskIfArchiveCannotBeWritten() throws Exception {
        Files.writeString(stateDir.resolve("log-archive"), "not a directory");

        runAndRemove("t1");

        assertThat(host.tasks()).isEmpty();
        assertThat(stateDir.resolve("log-archive")).isRegularFile();
    }

    private void runAndRemove(String taskId) {
        host.image("chatty", Workload.running().printing("one", "two"));
        manager.assign(task(taskId, container -> container.setImage("chatty")));
        await(taskId, TaskState.RUNNING);
        manager.remove(taskId);
        eventually("the task is removed", () -> !Files.exists(stateDir.resolve("worker/node1/" + taskId)));
    }

    private static LogSelector removed(String reference) {
        return LogSelector.newBuilder().setRemovedReference(reference).build();
    }

    private List<LogMessage> read(LogSelector selector, boolean includeArchive) {
        manager.logs.clear();
        manager.subscribe(SubscriptionMessage.newBuilder()
                .setId("read")
                .setSelector(selector)
                .setOptions(LogSubscriptionOptions.newBuilder().setIncludeArchive(includeArchive))
                .build());
        eventually("the subscription ends", () -> manager.logs.stream().anyMatch(PublishLogsMessage::getClose));
        return manager.logs.stream()
                .flatMap(batch -> batch.getMessagesList().stream())
                .toList();
    }

    private static SubscriptionMessage subscription(String id, LogSubscriptionOptions options) {
        return SubscriptionMessage.newBuilder()
                .setId(id)
                .setSelector(LogSelector.newBuilder().addServiceIds("s1"))
                .setOptions(options)
                .build();
    }
}
