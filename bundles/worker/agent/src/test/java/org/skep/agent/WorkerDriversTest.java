package org.skep.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Eventually.eventually;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.skep.agent.state.TaskStateStore;
import org.skep.agent.volume.MarkerFile;
import org.skep.api.SkepException;
import org.skep.api.runtime.NodeRuntime;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.runtime.TaskExit;
import org.skep.api.testing.FakeHost;
import org.skep.api.testing.FakeRuntimeDriver;
import org.skep.api.testing.Workload;
import org.skep.daemon.SwarmBundles.Drivers;
import org.skep.protocol.Mount;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.Times;
import org.skep.protocol.volume.VolumeMarker;

/** Tests a worker whose drivers are added, removed or fail. */
class WorkerDriversTest extends WorkerTestBase {

    @Test
    void rejectsTaskThatDriverRejects() {
        host.image("missing", FakeHost.Behaviour.of(Workload.running()).onPrepare(task -> {
            throw SkepException.user("NO_IMAGE", "no such image: missing\nat all", "");
        }));
        manager.assign(task("t1", container -> container.setImage("missing")));
        manager.assign(task("t2", container -> container.addCapabilityAdd("NET_ADMIN")));
        await("t1", TaskState.REJECTED);
        await("t2", TaskState.REJECTED);
        assertThat(manager.status("t1").orElseThrow().getErr()).isEqualTo("no such image: missing; at all");
        assertThat(manager.status("t2").orElseThrow().getErr()).contains("--cap-add");

        manager.remove("t2");
        eventually(
                "the state of t2 is deleted",
                () -> new TaskStateStore(stateDir, MEMBERSHIP)
                        .load().stream()
                                .noneMatch(task -> task.getTask().getId().equals("t2")));
    }

    @Test
    void failsWhenTheStartFails() {
        host.image("bad", FakeHost.Behaviour.of(Workload.running()).onStart(task -> {
            throw SkepException.external("START_FAILED", "port 80 is already in use", "", null);
        }));
        manager.assign(task("t1", container -> container.setImage("bad")));
        await("t1", TaskState.FAILED);
        assertThat(manager.status("t1").orElseThrow().getErr()).isEqualTo("port 80 is already in use");
    }

    @Test
    void hidesDetailsOfUnexpectedDriverErrors() {
        host.image("defect", FakeHost.Behaviour.of(Workload.running()).onPrepare(task -> {
            throw new IllegalStateException("index 3 out of bounds");
        }));
        manager.assign(task("t1", container -> container.setImage("defect")));
        await("t1", TaskState.REJECTED);
        assertThat(manager.status("t1").orElseThrow().getErr())
                .contains("unexpectedly", "java.lang.IllegalStateException")
                .doesNotContain("index 3");
    }

    @Test
    void linkageErrorInDriverDoesNotBlockTasks() {
        host.image("unlinked", FakeHost.Behaviour.of(Workload.running()).onPrepare(task -> {
            throw new NoClassDefFoundError("org/example/Optional");
        }));
        manager.assign(task("t1", container -> container.setImage("unlinked")));
        await("t1", TaskState.REJECTED);
        manager.remove("t1");
        eventually(
                "the state of t1 is deleted",
                () -> new TaskStateStore(stateDir, MEMBERSHIP).load().isEmpty());
    }

    @Test
    void waitsWhileTheEngineIsDown() {
        eventually("connected", manager::connected);
        host.down(SkepException.external(RuntimeDriver.UNAVAILABLE, "the engine does not answer", "", null));
        manager.assign(task("t1"));
        eventually(
                "the reason is reported",
                () -> manager.status("t1")
                        .filter(status -> status.getMessage().equals("the engine does not answer"))
                        .isPresent());
        assertThat(manager.state("t1")).isEqualTo(TaskState.PREPARING);
        host.up();
        eventually("the action is retried", () -> {
            loop.advance(Duration.ofSeconds(1));
            return manager.state("t1") == TaskState.RUNNING;
        });
    }

    @Test
    void rejectsOnlyMovableTasksIfTheEngineStaysDown() throws Exception {
        manager.assign(task("running"));
        await("running", TaskState.RUNNING);
        host.down(SkepException.external(RuntimeDriver.UNAVAILABLE, "the engine does not answer", "", null));
        manager.assign(task("restored"));
        await("restored", TaskState.PREPARING);
        restart();
        drivers.addVolumeDriver(nfs, Map.of("skep.driver", "nfs"));
        manager.assign(task("data", container -> container.addMounts(volume("data", "/data"))));
        // The first task of a job has the slot 0.
        manager.assign(task("movable").toBuilder().clearSlot().build());
        await("movable", TaskState.PREPARING);

        eventually("the task is rejected", () -> {
            now.updateAndGet(time -> time.plusSeconds(20));
            loop.advance(Duration.ofSeconds(20));
            return manager.state("movable") == TaskState.REJECTED;
        });

        assertThat(manager.status("movable").orElseThrow())
                .returns("the node cannot start tasks: the fake runtime does not respond", TaskStatus::getErr)
                .returns(true, TaskStatus::getDisrupted);
        host.up();
        eventually("the other tasks run", () -> {
            loop.advance(Duration.ofSeconds(1));
            return Stream.of("running", "data", "restored").allMatch(id -> manager.state(id) == TaskState.RUNNING);
        });
        assertThat(manager.state("movable")).isEqualTo(TaskState.REJECTED);
    }

    @Test
    void rejectsOutdatedDataOnlyIfTheSwarmExpectsCurrentData() throws IOException {
        FakeVolumes local = new FakeVolumes();
        local.root = Files.createDirectories(stateDir.resolve("volumes/data")).getParent();
        drivers.addVolumeDriver(local, Map.of("skep.driver", "local"));
        MarkerFile marker = new MarkerFile(local.root.resolve("data"));
        marker.write(VolumeMarker.newBuilder()
                .setOutdatedAt(Times.timestamp(Instant.EPOCH))
                .build());
        Mount mount = volume("data", "/data").toBuilder().clearVolumeOptions().build();

        manager.assign(task("t1", container -> container.addMounts(mount)).toBuilder()
                .addRequiredVolumes("data")
                .build());
        await("t1", TaskState.REJECTED);
        assertThat(manager.status("t1").orElseThrow().getErr()).contains("outdated", "--use-node");

        manager.assign(task("t2", container -> container.addMounts(mount)));
        await("t2", TaskState.RUNNING);
        assertThat(marker.read().hasOutdatedAt()).isFalse();
    }

    @Test
    void rejectsTaskWhoseDataWasDeleted() throws IOException {
        FakeVolumes local = new FakeVolumes();
        local.root = Files.createDirectories(stateDir.resolve("volumes/kept")).getParent();
        drivers.addVolumeDriver(local, Map.of("skep.driver", "local"));

        for (String name : List.of("kept", "deleted")) {
            Mount mount = volume(name, "/data").toBuilder().clearVolumeOptions().build();
            manager.assign(task(name, container -> container.addMounts(mount)).toBuilder()
                    .addRequiredVolumes(name)
                    .build());
        }

        await("kept", TaskState.RUNNING);
        await("deleted", TaskState.REJECTED);
        assertThat(manager.status("deleted").orElseThrow().getErr()).contains("volume update deleted --start-empty");
        assertThat(local.mounted).containsExactly("kept@kept");
    }

    @Test
    void waitsForAMissingDriver() {
        manager.assign(task("t1", container -> container.addMounts(volume("data", "/data"))));
        eventually(
                "the reason is reported",
                () -> manager.status("t1")
                        .filter(status -> status.getMessage().equals("no volume driver nfs"))
                        .isPresent());
        assertThat(manager.state("t1")).isEqualTo(TaskState.PREPARING);
        drivers.addVolumeDriver(nfs, Map.of("skep.driver", "nfs"));
        await("t1", TaskState.RUNNING);
        assertThat(nfs.mounted).containsExactly("data@t1");
    }

    private static void blockUntilInterrupted() {
        try {
            new CountDownLatch(1).await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private void awaitMessage(String task, String message) {
        eventually(task + " reports: " + message, () -> {
            loop.advance(Duration.ofSeconds(5));
            return manager.status(task)
                    .filter(status -> status.getMessage().equals(message))
                    .isPresent();
        });
    }

    @Test
    void namesABlockedVolumeDriverAndContinuesWithItsReplacement() {
        FakeVolumes blocked = new FakeVolumes();
        blocked.onMount = WorkerDriversTest::blockUntilInterrupted;
        drivers.addVolumeDriver(blocked, Map.of("skep.driver", "nfs"));
        for (String id : List.of("t1", "t2")) {
            manager.assign(task(id, container -> container.addMounts(volume("data", "/data"))));
            awaitMessage(id, "waiting for volume driver nfs to mount volume data");
        }

        drivers.removeVolumeDriver(blocked, Map.of("skep.driver", "nfs"));
        drivers.addVolumeDriver(nfs, Map.of("skep.driver", "nfs"));

        await("t1", TaskState.RUNNING);
        await("t2", TaskState.RUNNING);
    }

    @Test
    void namesABlockedNetworkDriverAndContinuesWithItsReplacement() {
        FakeNetworks blocked = new FakeNetworks();
        blocked.onEnsure = WorkerDriversTest::blockUntilInterrupted;
        drivers.addNetworkDriver(blocked, Map.of("skep.driver", "bridge"));
        CompletableFuture<Void> pull = new CompletableFuture<>();
        host.image("slow", FakeHost.Behaviour.of(Workload.running()).onPrepare(task -> pull.join()));
        manager.assign(task("t1", container -> container.setImage("slow")).toBuilder()
                .addNetworks(network("n1"))
                .build());
        awaitMessage("t1", "waiting for network driver bridge to set up network n1");

        drivers.removeNetworkDriver(blocked, Map.of("skep.driver", "bridge"));
        drivers.addNetworkDriver(bridge, Map.of("skep.driver", "bridge"));

        awaitMessage("t1", "preparing");
        pull.complete(null);
        await("t1", TaskState.RUNNING);
    }

    @Test
    void keepsTasksRunningWhenDriverIsRemoved() {
        drivers.addVolumeDriver(nfs, Map.of("skep.driver", "nfs"));
        manager.assign(task("t1", container -> container.addMounts(volume("data", "/data"))));
        await("t1", TaskState.RUNNING);
        drivers.removeVolumeDriver(nfs, Map.of("skep.driver", "nfs"));
        NodeRuntime runtime = drivers.runtime().orElseThrow();
        drivers.unsetRuntime(runtime);
        manager.assign(task("t2"));
        eventually(
                "the reason is reported",
                () -> manager.status("t2")
                        .filter(status -> status.getMessage().equals("runtime driver fake is not available"))
                        .isPresent());
        assertThat(host.running("t1")).isTrue();
        assertThat(manager.state("t1")).isEqualTo(TaskState.RUNNING);

        drivers.setRuntime(new FakeNodeRuntime(new FakeRuntimeDriver(host)));
        await("t2", TaskState.RUNNING);
        host.exit("t1", new TaskExit(1, ""));
        await("t1", TaskState.FAILED);
        assertThat(nfs.mounted).containsExactly("data@t1");
        drivers.addVolumeDriver(nfs, Map.of("skep.driver", "nfs"));
        eventually("the volume is unmounted", nfs.mounted::isEmpty);
        assertThat(host.starts("t1")).isOne();
    }

    @Test
    void remountsVolumesAfterReboot() throws Exception {
        drivers.addVolumeDriver(nfs, Map.of("skep.driver", "nfs"));
        Task task = task("t1", container -> container.addMounts(volume("data", "/data")));
        manager.assign(task.toBuilder().setDesiredState(TaskState.READY).build());
        await("t1", TaskState.READY);
        restart();
        nfs.mounted.clear();
        drivers.addVolumeDriver(nfs, Map.of("skep.driver", "nfs"));
        manager.assign(task);
        await("t1", TaskState.RUNNING);
        assertThat(nfs.mounted).containsExactly("data@t1");
    }

    @Test
    void keepsTaskWhoseSubpathWasDeleted() throws Exception {
        nfs.root = stateDir.resolve("mounts");
        Path directory = Files.createDirectories(nfs.root.resolve("data/logs"));
        drivers.addVolumeDriver(nfs, Map.of("skep.driver", "nfs"));
        Mount.Builder mount = volume("data", "/data").toBuilder();
        mount.getVolumeOptionsBuilder().setSubpath("logs");
        manager.assign(task("t1", container -> container.addMounts(mount)));
        await("t1", TaskState.RUNNING);
        Files.delete(directory);
        restart();
        host.exit("t1", new TaskExit(7, ""));
        await("t1", TaskState.FAILED);
        assertThat(manager.status("t1").orElseThrow().getErr()).isEqualTo("task: non-zero exit (7)");
    }

    @Test
    void retriesStartWithReplacementDriver() throws Exception {
        CountDownLatch starting = new CountDownLatch(1);
        CountDownLatch news = new CountDownLatch(1);
        host.image("slow", FakeHost.Behaviour.of(Workload.running()).onStart(task -> {
            starting.countDown();
            news.await();
        }));
        manager.assign(task("t1", container -> container.setImage("slow")));
        assertThat(starting.await(60, TimeUnit.SECONDS)).isTrue();
        drivers.unsetRuntime(drivers.runtime().orElseThrow());
        eventually(
                "the reason is reported",
                () -> manager.status("t1")
                        .filter(status -> status.getMessage().equals("runtime driver fake is not available"))
                        .isPresent());
        host.image("slow", Workload.running());
        drivers.setRuntime(new FakeNodeRuntime(new FakeRuntimeDriver(host)));
        await("t1", TaskState.RUNNING);
        assertThat(host.starts("t1")).isOne();
    }

    private List<String> servicesUsing(List<String> volume, List<String> network) {
        return CompletableFuture.supplyAsync(() -> worker.servicesUsing(new Drivers(volume, network)), loop::execute)
                .join();
    }

    @Test
    void reportsTheDriversOfCurrentTasks() {
        drivers.addVolumeDriver(nfs, Map.of("skep.driver", "nfs"));
        drivers.addNetworkDriver(bridge, Map.of("skep.driver", "bridge"));
        manager.assign(task("t1", container -> container.addMounts(volume("data", "/data"))).toBuilder()
                .addNetworks(network("n1"))
                .build());
        await("t1", TaskState.RUNNING);
        assertThat(servicesUsing(List.of("nfs"), List.of())).hasSize(1);
        assertThat(servicesUsing(List.of(), List.of("bridge"))).hasSize(1);
        assertThat(servicesUsing(List.of("bridge"), List.of("nfs"))).isEmpty();

        host.exit("t1", new TaskExit(0, ""));
        await("t1", TaskState.COMPLETE);
        assertThat(servicesUsing(List.of("nfs"), List.of("bridge"))).isEmpty();
    }

    @Test
    void releasesVolumesAndNetworks() {
        drivers.addVolumeDriver(nfs, Map.of("skep.driver", "nfs"));
        drivers.addNetworkDriver(bridge, Map.of("skep.driver", "bridge"));
        for (String id : List.of("t1", "t2")) {
            manager.assign(task(id, container -> container.addMounts(volume("data", "/data"))).toBuilder()
                    .addNetworks(network("n1"))
                    .build());
            await(id, TaskState.RUNNING);
        }
        host.exit("t1", new TaskExit(0, ""));
        eventually("t1 has unmounted its volume", () -> nfs.mounted.equals(java.util.Set.of("data@t2")));
        assertThat(bridge.present).containsExactly("n1");
        host.exit("t2", new TaskExit(0, ""));
        eventually("all volumes and networks are released", () -> nfs.mounted.isEmpty() && bridge.present.isEmpty());
    }

    @Test
    void removesTaskDuringNetworkRelease() throws Exception {
        CountDownLatch releasing = new CountDownLatch(1);
        CountDownLatch never = new CountDownLatch(1);
        bridge.onRelease = () -> {
            bridge.onRelease = () -> {};
            releasing.countDown();
            try {
                never.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException("interrupted", e);
            }
        };
        drivers.addNetworkDriver(bridge, Map.of("skep.driver", "bridge"));
        manager.assign(task("t1").toBuilder().addNetworks(network("n1")).build());
        await("t1", TaskState.RUNNING);
        host.exit("t1", new TaskExit(0, ""));
        assertThat(releasing.await(60, TimeUnit.SECONDS)).isTrue();
        manager.remove("t1");
        eventually("t1 is removed", () -> host.tasks().isEmpty());
    }

    @Test
    void retriesInterruptedUnmount() throws Exception {
        CountDownLatch unmounting = new CountDownLatch(1);
        CountDownLatch never = new CountDownLatch(1);
        nfs.onUnmount = () -> {
            nfs.onUnmount = () -> {};
            unmounting.countDown();
            try {
                never.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        };
        drivers.addVolumeDriver(nfs, Map.of("skep.driver", "nfs"));
        manager.assign(task("t1", container -> container.addMounts(volume("data", "/data"))));
        await("t1", TaskState.RUNNING);
        host.exit("t1", new TaskExit(0, ""));
        assertThat(unmounting.await(60, TimeUnit.SECONDS)).isTrue();
        manager.remove("t1");
        eventually("nothing is mounted", () -> nfs.mounted.isEmpty());
    }

    @Test
    void releasesANetworkOnceTheEngineIsBack() {
        bridge.onRelease = () -> {
            throw SkepException.external(RuntimeDriver.UNAVAILABLE, "the engine does not answer", "", null);
        };
        drivers.addNetworkDriver(bridge, Map.of("skep.driver", "bridge"));
        manager.assign(task("t1").toBuilder().addNetworks(network("n1")).build());
        await("t1", TaskState.RUNNING);
        host.exit("t1", new TaskExit(0, ""));
        await("t1", TaskState.COMPLETE);
        manager.remove("t1");
        eventually("the release is retried", () -> !loop.waits().isEmpty());
        bridge.onRelease = () -> {};
        eventually("the network is released", () -> {
            loop.advance(Duration.ofSeconds(1));
            return bridge.present.isEmpty();
        });
    }

    @Test
    void releasesPendingAttachmentsAfterCrash() throws Exception {
        CountDownLatch ensuring = new CountDownLatch(1);
        CountDownLatch never = new CountDownLatch(1);
        bridge.onEnsure = () -> {
            ensuring.countDown();
            try {
                never.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException("the daemon ends", e);
            }
        };
        drivers.addNetworkDriver(bridge, Map.of("skep.driver", "bridge"));
        Task task = task("t1").toBuilder().addNetworks(network("n1")).build();
        manager.assign(task);
        assertThat(ensuring.await(60, TimeUnit.SECONDS)).isTrue();
        restart();
        manager.assign(task.toBuilder().setDesiredState(TaskState.SHUTDOWN).build());
        drivers.addNetworkDriver(bridge, Map.of("skep.driver", "bridge"));
        eventually("the network is released", () -> bridge.present.isEmpty());
    }

    @Test
    void deletesAnonymousVolumesWithTheirTask() {
        drivers.addVolumeDriver(nfs, Map.of("skep.driver", "local"));
        manager.assign(task(
                "t1",
                container -> container.addMounts(
                        Mount.newBuilder().setType(Mount.Type.VOLUME).setTarget("/data"))));
        await("t1", TaskState.RUNNING);
        assertThat(nfs.mounted).hasSize(1);
        manager.remove("t1");
        eventually("the volume is gone", () -> nfs.removed.size() == 1 && nfs.mounted.isEmpty());
    }

    @Test
    void reportsMountError() {
        nfs.failure = Optional.of(SkepException.external("MOUNT_FAILED", "mount.nfs: Connection refused", "", null));
        drivers.addVolumeDriver(nfs, Map.of("skep.driver", "nfs"));
        manager.assign(task("t1", container -> container.addMounts(volume("data", "/data"))));
        await("t1", TaskState.REJECTED);
        assertThat(manager.status("t1").orElseThrow().getErr()).isEqualTo("mount.nfs: Connection refused");
    }

    @Test
    void retriesFailedRemoval() {
        AtomicInteger tries = new AtomicInteger();
        host.image("busy", FakeHost.Behaviour.of(Workload.running()).onStop(task -> {
            if (tries.incrementAndGet() == 1) {
                throw SkepException.external("CONTAINER_NOT_STOPPED", "device or resource busy", "", null);
            }
        }));
        manager.assign(task("t1", container -> container.setImage("busy")));
        await("t1", TaskState.RUNNING);
        manager.remove("t1");
        eventually("the task is removed", () -> {
            loop.advance(Duration.ofSeconds(1));
            return host.tasks().isEmpty();
        });
    }

    @Test
    void abandonsTasksWhenEngineIsUnavailable() throws Exception {
        manager.assign(task("t1"));
        await("t1", TaskState.RUNNING);
        host.down(SkepException.external(RuntimeDriver.UNAVAILABLE, "the engine does not answer", "", null));
        CompletableFuture<List<String>> left = new CompletableFuture<>();
        loop.execute(() -> worker.depart().thenAccept(left::complete));
        eventually("the worker abandons the task", () -> {
            loop.advance(Duration.ofSeconds(1));
            return left.isDone();
        });
        assertThat(left.get()).containsExactly("web.1.t1: the engine does not answer");
    }
}
