package org.skep.agent.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.skep.api.runtime.AnonymousMount;
import org.skep.protocol.Mount;
import org.skep.protocol.worker.WorkerTask;

/** The image has an empty volume at {@code /app/data}, and the volume {@code db} stores the directory {@code data}. */
class AnonymousVolumesTest {

    private static final String TARGET = "/app/data";

    @Test
    void correctedMountShowsTheStoredDirectoryAndKeepsTheAnonymousVolumeForARollback() {
        WorkerTask corrected = replace(withAnonymousVolume(task("/ap")), task("/app"));
        assertThat(inherited(corrected)).isEmpty();

        WorkerTask updated = replace(corrected, task("/app"));
        assertThat(inherited(updated)).isEmpty();

        assertThat(inherited(replace(updated, task("/ap")))).isEqualTo(Map.of(TARGET, "anonymous"));
    }

    @Test
    void replicaWithTheSameMountsKeepsItsAnonymousVolume() {
        assertThat(inherited(replace(withAnonymousVolume(task("/app")), task("/app"))))
                .isEqualTo(Map.of(TARGET, "anonymous"));
    }

    @Test
    void rollbackToEarlierMountsReturnsTheAnonymousVolumeThatTheyHad() {
        WorkerTask unmounted = withAnonymousVolume(replace(withAnonymousVolume(task("/app")), task("/ap")));

        assertThat(inherited(replace(unmounted, task("/app")))).isEqualTo(Map.of(TARGET, "anonymous"));
    }

    private static WorkerTask task(String mountTarget) {
        WorkerTask.Builder record = WorkerTask.newBuilder();
        record.getTaskBuilder()
                .addNestedVolumes(mountTarget + "/data")
                .getSpecBuilder()
                .getContainerBuilder()
                .addMountsBuilder()
                .setType(Mount.Type.VOLUME)
                .setSource("db")
                .setTarget(mountTarget);
        return record.build();
    }

    private static WorkerTask withAnonymousVolume(WorkerTask task) {
        return task.toBuilder()
                .putAllAnonymousVolumes(
                        new AnonymousVolumes(task).mounted(List.of(new AnonymousMount(TARGET, "anonymous", false))))
                .build();
    }

    private static WorkerTask replace(WorkerTask predecessor, WorkerTask task) {
        return task.toBuilder()
                .putAllAnonymousVolumes(new AnonymousVolumes(task).inheritable(predecessor))
                .build();
    }

    private static Map<String, String> inherited(WorkerTask task) {
        return new AnonymousVolumes(task).imageVolumeOptions().inherited();
    }
}
