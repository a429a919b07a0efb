package org.skep.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Eventually.eventually;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.agent.state.TaskStateStore;
import org.skep.agent.support.BootId;
import org.skep.agent.support.DriverRegistry;
import org.skep.api.SkepException;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.runtime.TaskExit;
import org.skep.api.runtime.TaskMount;
import org.skep.api.testing.FakeHost;
import org.skep.api.testing.FakeRuntimeDriver;
import org.skep.api.testing.Workload;
import org.skep.protocol.Endpoint;
import org.skep.protocol.PortConfig;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.Version;
import org.skep.protocol.worker.WorkerTask;

/** Tests the task lifecycle on a worker. */
class WorkerTest extends WorkerTestBase {

    @Test
    void runsATask() {
        manager.assign(task("t1"));
        await("t1", TaskState.RUNNING);
        assertThat(host.running("t1")).isTrue();
        assertThat(manager.states("t1")).isSorted().doesNotContain(TaskState.FAILED);
        TaskStatus status = manager.status("t1").orElseThrow();
        assertThat(status.getContainer().getContainerId()).isEqualTo("fake-t1");
        assertThat(status.getContainer().getPid()).isPositive();
        assertThat(status.hasTimestamp()).isTrue();
    }

    @Test
    void describesTheTaskToTheRuntime() {
        drivers.addVolumeDriver(nfs, Map.of("skep.driver", "nfs"));
        drivers.addNetworkDriver(bridge, Map.of("skep.driver", "bridge"));
        manager.assign(task("t1", container -> container.addEnv("A=b").addMounts(volume("data", "/data"))).toBuilder()
                .addNetworks(network("n1"))
                .build());
        await("t1", TaskState.RUNNING);
        var description = host.description("t1");
        assertThat(description.name()).isEqualTo("web.1.t1");
        assertThat(description.container().env()).containsExactly("A=b");
        assertThat(description.container().mounts()).singleElement().satisfies(mount -> {
            assertThat(mount.type()).isEqualTo(TaskMount.Type.BIND);
            assertThat(mount.source()).isEqualTo("/volumes/data");
            assertThat(mount.target()).isEqualTo("/data");
        });
        assertThat(description.networks()).singleElement().satisfies(network -> {
            assertThat(network.runtimeName()).isEqualTo("net-n1");
            assertThat(network.aliases()).containsExactly("web", "web.1.t1");
        });
        assertThat(description.labels())
                .containsEntry("com.docker.swarm.task.id", "t1")
                .containsEntry("com.docker.swarm.task.name", "web.1.t1")
                .containsEntry("com.docker.swarm.service.name", "web")
                .containsEntry("com.docker.swarm.service.id", "s1")
                .containsEntry("com.docker.swarm.node.id", "node1");
    }

    @Test
    void holdsTaskInReadyState() {
        manager.assign(task("t1").toBuilder().setDesiredState(TaskState.READY).build());
        await("t1", TaskState.READY);
        assertThat(host.starts("t1")).isZero();
        manager.assign(task("t1"));
        await("t1", TaskState.RUNNING);
    }

    @Test
    void stopsATask() {
        manager.assign(task("t1"));
        await("t1", TaskState.RUNNING);
        manager.assign(
                task("t1").toBuilder().setDesiredState(TaskState.SHUTDOWN).build());
        await("t1", TaskState.SHUTDOWN);
        assertThat(host.running("t1")).isFalse();
        assertThat(host.tasks()).contains("t1");
        manager.remove("t1");
        eventually("the task is removed", () -> host.tasks().isEmpty());
    }

    @Test
    void neverGoesBackToALowerDesiredState() {
        manager.assign(
                task("t1").toBuilder().setDesiredState(TaskState.SHUTDOWN).build());
        await("t1", TaskState.SHUTDOWN);
        manager.assign(task("t1"));
        manager.assign(task("t2"));
        await("t2", TaskState.RUNNING);
        assertThat(manager.state("t1")).isEqualTo(TaskState.SHUTDOWN);
    }

    @Test
    void reportsHowATaskEnded() {
        host.image("job", Workload.exiting(0)).image("crash", Workload.exiting(3));
        manager.assign(task("t1", container -> container.setImage("job")));
        manager.assign(task("t2", container -> container.setImage("crash")));
        await("t1", TaskState.COMPLETE);
        await("t2", TaskState.FAILED);
        assertThat(manager.status("t1").orElseThrow().getMessage()).isEqualTo("finished");
        assertThat(manager.status("t2").orElseThrow().getErr()).isEqualTo("task: non-zero exit (3)");
        assertThat(manager.status("t2").orElseThrow().getContainer().getExitCode())
                .isEqualTo(3);
    }

    @Test
    void aTaskThatEndsWhileItStartsIsNeverReportedAsRunning() {
        host.image("job", Workload.exiting(0)).image("crash", Workload.exiting(3));
        manager.assign(task("t1", container -> container.setImage("job")));
        manager.assign(task("t2", container -> container.setImage("crash")));
        await("t1", TaskState.COMPLETE);
        await("t2", TaskState.FAILED);
        assertThat(manager.states("t1")).doesNotContain(TaskState.RUNNING);
        assertThat(manager.states("t2")).doesNotContain(TaskState.RUNNING);
        assertThat(manager.status("t2").orElseThrow().getContainer().getContainerId())
                .isNotEmpty();
    }

    /** The replacement task waits for this report. */
    @Test
    void reportsTaskThatTerminatedBeforeAssignment() {
        eventually("connected", manager::connected);
        manager.assign(task("t1").toBuilder()
                .setStatus(TaskStatus.newBuilder().setState(TaskState.REJECTED))
                .build());
        await("t1", TaskState.REJECTED);
        assertThat(host.tasks()).isEmpty();
    }

    @Test
    void cancelsActionOnShutdown() throws Exception {
        CountDownLatch pulling = new CountDownLatch(1);
        CountDownLatch never = new CountDownLatch(1);
        host.image("slow", FakeHost.Behaviour.of(Workload.running()).onPrepare(task -> {
            pulling.countDown();
            never.await();
        }));
        Task task = task("t1", container -> container.setImage("slow"));
        manager.assign(task);
        assertThat(pulling.await(60, TimeUnit.SECONDS)).isTrue();
        manager.assign(task.toBuilder().setDesiredState(TaskState.SHUTDOWN).build());
        await("t1", TaskState.SHUTDOWN);
        manager.assign(task("t2", container -> container.setImage("slow")));
        eventually("t2 prepares", () -> {
            loop.advance(Duration.ofSeconds(1));
            return manager.state("t2") == TaskState.PREPARING;
        });
        manager.remove("t2");
        manager.assign(task("t3"));
        await("t3", TaskState.RUNNING);
    }

    @Test
    void doesNotRestartStopInProgress() throws Exception {
        AtomicInteger signals = new AtomicInteger();
        CountDownLatch ends = new CountDownLatch(1);
        host.image("slow", FakeHost.Behaviour.of(Workload.running()).onStop(task -> {
            signals.incrementAndGet();
            ends.await();
        }));
        Task task = task("t1", container -> container.setImage("slow"));
        manager.assign(task);
        await("t1", TaskState.RUNNING);
        manager.assign(task.toBuilder().setDesiredState(TaskState.SHUTDOWN).build());
        eventually("the task has received the stop signal", () -> signals.get() == 1);
        manager.assign(task.toBuilder().setDesiredState(TaskState.REMOVE).build());
        manager.remove("t1");
        // Once the loop has handled this later assignment, it has also handled the earlier one.
        manager.assign(task("t2"));
        await("t2", TaskState.RUNNING);
        ends.countDown();
        eventually("the task is removed", () -> !host.tasks().contains("t1"));
        assertThat(signals).hasValue(1);
    }

    @Test
    void stopsContainerRestartedWhileDaemonWasDown() throws Exception {
        manager.assign(task("t1"));
        await("t1", TaskState.RUNNING);
        close();
        saveAsFailed();
        launch();
        eventually("the container is stopped", () -> !host.running("t1"));
        assertThat(host.tasks()).as("the task's log is kept").containsExactly("t1");
    }

    @Test
    void stopsRestartedContainerWhenEngineStartsLate() throws Exception {
        manager.assign(task("t1"));
        await("t1", TaskState.RUNNING);
        close();
        saveAsFailed();
        host.down(SkepException.external(RuntimeDriver.UNAVAILABLE, "the engine does not answer", "", null));
        launch();
        eventually("connected", manager::connected);
        host.up();
        eventually("the container is stopped", () -> {
            loop.advance(Duration.ofSeconds(1));
            return !host.running("t1");
        });
    }

    private void saveAsFailed() {
        TaskStateStore state = new TaskStateStore(stateDir, MEMBERSHIP);
        WorkerTask.Builder ended = state.load().get(0).toBuilder();
        ended.getTaskBuilder().getStatusBuilder().setState(TaskState.FAILED);
        state.save(ended.build());
    }

    @Test
    void adoptsTasksAfterARestart() throws Exception {
        drivers.addVolumeDriver(nfs, Map.of("skep.driver", "nfs"));
        Task task = task("t1", container -> container.addMounts(volume("data", "/data")));
        manager.assign(task);
        manager.assign(task("t2"));
        await("t1", TaskState.RUNNING);
        await("t2", TaskState.RUNNING);
        restart();
        eventually("connected", manager::connected);
        assertThat(host.running("t1")).isTrue();
        host.exit("t1", new TaskExit(7, ""));
        await("t1", TaskState.FAILED);
        assertThat(manager.status("t1").orElseThrow().getErr()).contains("(7)");
        assertThat(host.starts("t1")).isOne();
        assertThat(host.starts("t2")).isOne();
        assertThat(manager.state("t2")).isEqualTo(TaskState.RUNNING);
    }

    @Test
    void reportsTaskThatExitedWhileDaemonWasDown() throws Exception {
        manager.assign(task("t1"));
        manager.assign(task("t2"));
        await("t1", TaskState.RUNNING);
        await("t2", TaskState.RUNNING);
        close();
        host.exit("t1", new TaskExit(4, ""));
        host.lose("t2");
        drivers = new DriverRegistry(config());
        drivers.setRuntime(new FakeNodeRuntime(new FakeRuntimeDriver(host)));
        launch();
        await("t1", TaskState.FAILED);
        await("t2", TaskState.FAILED);
        assertThat(manager.status("t1").orElseThrow().getErr()).contains("(4)");
        assertThat(manager.status("t2").orElseThrow().getErr()).contains("no longer exists");
    }

    private void simulateReboot() throws Exception {
        close();
        TaskStateStore before = new TaskStateStore(stateDir, MEMBERSHIP);
        before.load().forEach(task -> {
            var old = task.toBuilder().setBootId("before");
            old.getTaskBuilder().getStatusBuilder().setBootId("before");
            before.save(old.build());
        });
    }

    @Test
    void distinguishesRebootFromCrash() throws Exception {
        manager.assign(task("t1"));
        await("t1", TaskState.RUNNING);
        simulateReboot();
        host.exit("t1", new TaskExit(255, ""));
        drivers = new DriverRegistry(config());
        drivers.setRuntime(new FakeNodeRuntime(new FakeRuntimeDriver(host)));
        launch();
        await("t1", TaskState.FAILED);
        assertThat(manager.status("t1").orElseThrow().getDisrupted()).isTrue();
        assertThat(manager.states("t1")).as("RUNNING is not reported again").containsOnlyOnce(TaskState.RUNNING);

        manager.assign(task("t2"));
        await("t2", TaskState.RUNNING);
        host.exit("t2", new TaskExit(255, ""));
        await("t2", TaskState.FAILED);
        assertThat(manager.status("t2").orElseThrow().getDisrupted()).isFalse();
    }

    @Test
    void resultOfJobIsUnknownIfItMayHaveBeenStopped() {
        manager.assign(task("t1").toBuilder()
                .setJobIteration(Version.getDefaultInstance())
                .build());
        await("t1", TaskState.RUNNING);

        host.exit("t1", new TaskExit(0, "", true));

        await("t1", TaskState.FAILED);
        assertThat(manager.status("t1").orElseThrow().getReason()).isEqualTo(TaskStatus.Reason.RESULT_UNKNOWN);
    }

    @Test
    void failsTaskAfterRebootWhileEngineIsDown() throws Exception {
        manager.assign(task("t1"));
        await("t1", TaskState.RUNNING);
        simulateReboot();
        host.down(SkepException.external(RuntimeDriver.UNAVAILABLE, "the engine does not answer", "", null));
        drivers = new DriverRegistry(config());
        drivers.setRuntime(new FakeNodeRuntime(new FakeRuntimeDriver(host)));
        launch();
        eventually("the task waits for the engine", () -> loop.waits().contains(Duration.ofSeconds(1)));
        assertThat(manager.state("t1")).isEqualTo(TaskState.RUNNING);

        loop.advance(Duration.ofSeconds(5));
        await("t1", TaskState.FAILED);
        assertThat(manager.status("t1").orElseThrow().getDisrupted()).isTrue();

        host.up();
        eventually("the manually started container is stopped", () -> {
            loop.advance(Duration.ofSeconds(1));
            return !host.running("t1");
        });
    }

    @Test
    void keepsTaskOnRemoteEngineAfterReboot() throws Exception {
        manager.assign(task("t1"));
        await("t1", TaskState.RUNNING);
        simulateReboot();
        host.down(SkepException.external(RuntimeDriver.UNAVAILABLE, "the engine does not answer", "", null));
        drivers = new DriverRegistry(config(Optional.of("tcp://other:2376")));
        drivers.setRuntime(new FakeNodeRuntime(new FakeRuntimeDriver(host)));
        launch();
        eventually("the task waits for the engine", () -> loop.waits().contains(Duration.ofSeconds(1)));

        loop.advance(Duration.ofSeconds(5));
        eventually("the task keeps waiting", () -> loop.waits().contains(Duration.ofSeconds(1)));
        host.up();
        manager.assign(task("t2"));
        loop.advance(Duration.ofSeconds(1));
        await("t2", TaskState.RUNNING);
        assertThat(manager.states("t1")).doesNotContain(TaskState.FAILED);
        assertThat(host.running("t1")).isTrue();
        eventually("the status is confirmed for this boot", () -> {
            loop.advance(Duration.ofSeconds(1));
            return manager.status("t1").orElseThrow().getBootId().equals(BootId.read());
        });
    }

    @Test
    void startsTaskPreparedBeforeRestart() throws Exception {
        manager.assign(task("t1").toBuilder().setDesiredState(TaskState.READY).build());
        await("t1", TaskState.READY);
        close();
        host.lose("t1");
        drivers = new DriverRegistry(config());
        drivers.setRuntime(new FakeNodeRuntime(new FakeRuntimeDriver(host)));
        launch();
        manager.assign(task("t1"));
        await("t1", TaskState.RUNNING);
    }

    @Test
    void attachesUnhealthyTaskOnlyOnce() throws Exception {
        AtomicInteger attempts = new AtomicInteger();
        host.image("sick", FakeHost.Behaviour.of(Workload.running()).onStart(task -> {
            attempts.incrementAndGet();
            throw SkepException.external(RuntimeDriver.UNAVAILABLE, "unhealthy container", "", null);
        }));
        drivers.addVolumeDriver(nfs, Map.of("skep.driver", "nfs"));
        manager.assign(task("t1", container -> container.setImage("sick").addMounts(volume("data", "/data"))));
        eventually("the task starts", () -> attempts.get() == 1);
        close();
        nfs.mounted.clear();
        drivers = new DriverRegistry(config());
        drivers.setRuntime(new FakeNodeRuntime(new FakeRuntimeDriver(host)));
        drivers.addVolumeDriver(nfs, Map.of("skep.driver", "nfs"));
        launch();
        eventually("the start is retried", () -> {
            loop.advance(Duration.ofSeconds(1));
            return attempts.get() > 1;
        });
        assertThat(nfs.mounted).containsExactly("data@t1");

        nfs.mounted.clear();
        eventually("the start is retried again", () -> {
            loop.advance(Duration.ofSeconds(1));
            return attempts.get() > 4;
        });
        assertThat(nfs.mounted).isEmpty();
    }

    @Test
    void removesLeftoversOnlyAfterCompleteAssignments() throws Exception {
        manager.assign(task("t1"));
        await("t1", TaskState.RUNNING);
        host.image("x", Workload.running());
        close();
        manager.refuse(true);
        // A previous daemon run left a task that has no stored state.
        FakeRuntimeDriver other = new FakeRuntimeDriver(host);
        var stray = other.controller(new org.skep.api.runtime.TaskDescription(
                "stray",
                "stray",
                "",
                "",
                "node1",
                org.skep.api.runtime.ContainerConfig.of("x").build(),
                org.skep.api.runtime.ResourceLimits.NONE,
                List.of(),
                List.of(),
                Map.of()));
        stray.prepare();
        stray.start();
        int before = manager.attempts.get();
        launch();
        eventually("an attempt failed", () -> manager.attempts.get() > before);
        assertThat(host.tasks()).contains("t1", "stray");
        manager.refuse(false);
        eventually("a session opens", () -> {
            loop.advance(Duration.ofSeconds(8));
            return manager.connected();
        });
        eventually("the orphaned task is removed", () -> host.tasks().equals(java.util.Set.of("t1")));
        assertThat(host.running("t1")).isTrue();
    }

    @Test
    void removesUnassignedTasks() {
        manager.assign(task("t1"));
        await("t1", TaskState.RUNNING);
        eventually("connected", manager::connected);
        manager.breakSession();
        manager.remove("t1");
        eventually("a session opens", () -> {
            loop.advance(Duration.ofSeconds(8));
            return manager.connected();
        });
        eventually("t1 is removed", () -> host.tasks().isEmpty());
    }

    @Test
    void reportsThePortsARuntimeChose() {
        manager.assign(task("t1").toBuilder()
                .setEndpoint(Endpoint.newBuilder()
                        .addPorts(PortConfig.newBuilder().setTargetPort(80).setPublishMode(PortConfig.PublishMode.HOST))
                        .addPorts(PortConfig.newBuilder().setTargetPort(81)))
                .build());
        await("t1", TaskState.RUNNING);
        assertThat(manager.status("t1").orElseThrow().getPortStatus().getPortsList())
                .singleElement()
                .satisfies(port -> assertThat(port.getPublishedPort()).isPositive());
    }

    /** A manager that has lost the end of its log assigns a task for the second time. */
    @Test
    void startsATaskThatIsAssignedAgainDuringItsRemoval() {
        Semaphore stop = new Semaphore(0);
        host.image("slow", FakeHost.Behaviour.of(Workload.running()).onStop(task -> stop.acquire()));
        Task task = task("t1", container -> container.setImage("slow"));
        manager.assign(task);
        await("t1", TaskState.RUNNING);
        long firstPid = manager.status("t1").orElseThrow().getContainer().getPid();
        manager.remove("t1");
        eventually("the task stops", stop::hasQueuedThreads);

        manager.assign(task);
        manager.assign(task("t2"));
        await("t2", TaskState.RUNNING);
        stop.release();

        eventually(
                "the task runs again",
                () -> host.running("t1")
                        && manager.status("t1")
                                .filter(status -> status.getContainer().getPid() > firstPid)
                                .isPresent());
    }

    /** Each report is a Raft entry. The test's clock stands still, so the start cannot wait for a timer either. */
    @Test
    void startOfATaskTakesOneReportAndNoSyncedWrite(@TempDir Path directory) throws IOException {
        Path events = directory.resolve("events.jfr");
        Path synced = stateDir.resolve("synced");
        eventually("connected", manager::connected);
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            manager.assign(task("t1"));
            await("t1", TaskState.RUNNING);
            // Shows that the recording detects a synced write.
            try (FileChannel file = FileChannel.open(Files.createFile(synced))) {
                file.force(true);
            }
            recording.dump(events);
        }

        assertThat(manager.states("t1")).containsExactly(TaskState.RUNNING);
        assertThat(RecordingFile.readAllEvents(events))
                .map(event -> event.getString("path"))
                .filteredOn(path -> path.startsWith(stateDir.toString()))
                .containsExactly(synced.toString());
    }
}
