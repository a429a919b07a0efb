package org.skep.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Eventually.eventually;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.SkepException;
import org.skep.api.runtime.ContainerLabels;
import org.skep.api.testing.FakeHost;
import org.skep.api.testing.Workload;
import org.skep.protocol.AnonymousVolume;
import org.skep.protocol.Mount;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.worker.WorkerTask;

/** Tests how anonymous mounts pass from a task to its replacement, with a runtime that has no images. */
class WorkerAnonymousVolumesTest extends WorkerTestBase {

    @Override
    void renewDrivers() {
        super.renewDrivers();
        drivers.addVolumeDriver(nfs, Map.of("skep.driver", "local"));
    }

    private static Task.Builder replica(String id, String predecessorId) {
        return task(
                        id,
                        container -> container.addMounts(
                                Mount.newBuilder().setType(Mount.Type.VOLUME).setTarget("/data/")))
                .toBuilder()
                .setPredecessorId(predecessorId);
    }

    /** Returns the name of the task's volume. */
    private String run(Task.Builder task) {
        manager.assign(task.build());
        await(task.getId(), TaskState.RUNNING);
        return Path.of(host.description(task.getId())
                        .container()
                        .mounts()
                        .get(0)
                        .source())
                .getFileName()
                .toString();
    }

    private void stop(Task.Builder task) {
        manager.assign(task.setDesiredState(TaskState.SHUTDOWN).build());
        await(task.getId(), TaskState.SHUTDOWN);
    }

    private void remove(String id) {
        manager.remove(id);
        eventually("task " + id + " is removed", () -> !Files.exists(recordFile(id)));
    }

    private Path recordFile(String id) {
        return stateDir.resolve("worker/node1").resolve(id);
    }

    @Test
    void theVolumeOutlivesItsTasksUntilTheLastIsRemoved() throws Exception {
        String volume = run(replica("t1", ""));
        assertThat(manager.status("t1").orElseThrow().getAnonymousVolumesList())
                .containsExactly(AnonymousVolume.newBuilder()
                        .setTarget("/data")
                        .setName(volume)
                        .build());
        stop(replica("t1", ""));
        assertThat(run(replica("t2", "t1"))).isEqualTo(volume);

        remove("t1");
        restart();
        stop(replica("t2", "t1"));
        assertThat(run(replica("t3", "t2"))).isEqualTo(volume);
        remove("t2");
        assertThat(nfs.removed).isEmpty();

        remove("t3");
        assertThat(nfs.removed).containsExactly(volume);
    }

    @Test
    void aRejectedReplacementDeletesNothing() {
        host.image("missing", FakeHost.Behaviour.of(Workload.running()).onPrepare(task -> {
            throw SkepException.user("IMAGE_MISSING", "no such image", "");
        }));
        String volume = run(replica("t1", ""));
        stop(replica("t1", ""));
        Task.Builder rejected = replica("t2", "t1");
        rejected.getSpecBuilder().getContainerBuilder().setImage("missing");
        manager.assign(rejected.build());
        await("t2", TaskState.REJECTED);
        assertThat(manager.status("t2").orElseThrow().getAnonymousVolumesList()).isEmpty();
        remove("t2");

        assertThat(run(replica("t3", "t1"))).isEqualTo(volume);
        assertThat(nfs.removed).isEmpty();
    }

    @Test
    void aTaskBesideItsRunningPredecessorGetsANewVolume() {
        String volume = run(replica("t1", ""));

        assertThat(run(replica("t2", "t1"))).isNotEqualTo(volume);
        remove("t1");
        assertThat(nfs.removed).containsExactly(volume);
    }

    @Test
    void aVolumeWithFilesStaysForTheReplicaThatReturns(@TempDir Path volumes) throws Exception {
        nfs.root = volumes;
        String volume = run(replica("t1", ""));
        Files.createDirectories(volumes.resolve(volume).resolve("table"));
        remove("t1");
        restart();

        assertThat(nfs.removed).isEmpty();
        assertThat(run(replica("t2", "").setSlot(7))).isNotEqualTo(volume);
        assertThat(run(replica("t3", "elsewhere"))).isEqualTo(volume);
    }

    @Test
    void theReplacementWaitsUntilItsPredecessorHasStopped() {
        CountDownLatch mayStop = new CountDownLatch(1);
        host.image("any", FakeHost.Behaviour.of(Workload.running()).onStop(task -> mayStop.await()));
        String volume = run(replica("t1", ""));
        manager.assign(replica("t1", "").setDesiredState(TaskState.SHUTDOWN).build());

        manager.assign(replica("t2", "t1").build());

        eventually(
                "the task waits",
                () -> manager.status("t2")
                        .filter(status -> status.getErr().startsWith("waiting for task t1 to stop"))
                        .isPresent());
        assertThat(host.starts("t2")).isZero();
        mayStop.countDown();
        eventually("the start is retried", () -> {
            loop.advance(Duration.ofSeconds(1));
            return host.starts("t2") == 1;
        });
        assertThat(run(replica("t2", "t1"))).isEqualTo(volume);
    }

    /** A rollback lowers the generation. */
    @ParameterizedTest
    @CsvSource({"9, 9, true", "9, 10, false", "10, 9, true"})
    void onlyAHigherGenerationRenewsTheVolume(String before, String after, boolean kept) {
        Task.Builder first = replica("t1", "");
        first.getSpecBuilder().getContainerBuilder().putLabels(ContainerLabels.VOLUME_GENERATION, before);
        Task.Builder second = replica("t2", "t1");
        second.getSpecBuilder().getContainerBuilder().putLabels(ContainerLabels.VOLUME_GENERATION, after);
        String volume = run(first);
        stop(first);

        assertThat(run(second).equals(volume)).isEqualTo(kept);
    }

    @Test
    void reportsAndPassesOnTheVolumeOfATaskThatThePreviousReleaseStarted() throws Exception {
        String volume = run(replica("t1", ""));
        close();
        WorkerTask.Builder record = WorkerTask.parseFrom(Files.readAllBytes(recordFile("t1"))).toBuilder();
        record.clearAnonymousVolumes().getTaskBuilder().getStatusBuilder().clearAnonymousVolumes();
        record.getTaskBuilder().getStatusBuilder().setMessage("from the previous release");
        Files.write(recordFile("t1"), record.build().toByteArray());

        start();

        eventually(
                "the volume is reported",
                () -> manager.status("t1")
                        .filter(status ->
                                status.getMessage().contains("previous") && status.getAnonymousVolumesCount() == 1)
                        .isPresent());
        assertThat(host.starts("t1")).isOne();
        stop(replica("t1", ""));
        assertThat(run(replica("t2", "t1"))).isEqualTo(volume);
    }

    @Test
    void aVolumeThatATaskHasMountedByNameIsNotDeleted() {
        String volume = run(replica("t1", ""));
        stop(replica("t1", ""));
        Task.Builder named = replica("t2", "t1");
        named.getSpecBuilder().getContainerBuilder().getMountsBuilder(0).setSource(volume);
        manager.assign(named.build());
        await("t2", TaskState.RUNNING);

        remove("t1");
        remove("t2");

        assertThat(nfs.removed).isEmpty();
    }

    @Test
    void theVolumeOutlastsARevisionWithoutIt() {
        String volume = run(replica("t1", ""));
        stop(replica("t1", ""));
        Task.Builder without = replica("t2", "t1");
        without.getSpecBuilder().getContainerBuilder().clearMounts();
        manager.assign(without.build());
        await("t2", TaskState.RUNNING);
        stop(without);
        remove("t1");

        assertThat(run(replica("t3", "t2"))).isEqualTo(volume);
        assertThat(nfs.removed).isEmpty();
    }
}
