package org.skep.orchestrator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.skep.protocol.Annotations;
import org.skep.protocol.Mount;
import org.skep.protocol.Node;
import org.skep.protocol.RestartPolicy;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.volume.PendingRestore;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.protocol.volume.VolumeLock;
import org.skep.protocol.volume.VolumeMove;

/** Tests when the orchestrator stops a task for the sake of its volume. */
class VolumeHoldTest {
    private final OrchestratorFixture swarm = new OrchestratorFixture().start();

    private Task runTask(RestartPolicy.RestartCondition restart) {
        swarm.node("a");
        swarm.store.write(tx -> tx.create(Volume.newBuilder()
                .setId("v")
                .setSpec(VolumeSpec.newBuilder()
                        .setAnnotations(Annotations.newBuilder().setName("data"))
                        .setRelocate(RelocatePolicy.COPY))
                .addLocations(VolumeLocation.newBuilder().setNodeId("a"))
                .build()));
        ServiceSpec.Builder spec = OrchestratorFixture.replicated("db", 1);
        spec.getTaskBuilder()
                .getContainerBuilder()
                .addMountsBuilder()
                .setType(Mount.Type.VOLUME)
                .setSource("data");
        spec.getTaskBuilder().getRestartBuilder().setCondition(restart);
        swarm.create(spec);
        // The fixture's scheduler would assign a replacement, which the real one keeps pending.
        swarm.limitSchedulableSlots(0);
        return swarm.running("db").get(0);
    }

    private void changeVolume(UnaryOperator<Volume.Builder> change) {
        swarm.store.write(tx -> tx.update(
                change.apply(tx.volumes().get("v").orElseThrow().toBuilder()).build()));
        swarm.settle();
    }

    private void assertReplaced(Task old) {
        assertThat(swarm.running("db")).isEmpty();
        assertThat(swarm.active("db")).extracting(Task::getId).hasSize(1).doesNotContain(old.getId());
    }

    @Test
    void lockReplacesTaskDespiteItsRestartPolicy() {
        Task task = runTask(RestartPolicy.RestartCondition.NONE);

        changeVolume(volume -> volume.setLock(VolumeLock.newBuilder().setId("l")));
        assertThat(swarm.running("db")).containsExactly(task);

        changeVolume(volume -> volume.setLock(VolumeLock.newBuilder().setId("l").setStopsTasks(true)));
        assertReplaced(task);
    }

    @Test
    void taskWhoseVolumeCannotMoveStopsOnlyInAForcedDrain() {
        Task task = runTask(RestartPolicy.RestartCondition.ANY);
        swarm.drain("a");
        assertThat(swarm.running("db")).containsExactly(task);

        changeVolume(volume -> volume.setMove(VolumeMove.newBuilder()
                .setDrain(true)
                .setFromNodeId("a")
                .setPhase(VolumeMove.Phase.FAILED)
                .setError("no rsync")));
        assertThat(swarm.running("db")).containsExactly(task);

        swarm.store.write(tx -> {
            Node.Builder node = tx.nodes().get("a").orElseThrow().toBuilder();
            node.getSpecBuilder().setForceDrain(true);
            tx.update(node.build());
        });
        swarm.settle();
        assertReplaced(task);
    }

    @Test
    void pendingRestoreReplacesTask() {
        Task task = runTask(RestartPolicy.RestartCondition.NONE);
        changeVolume(volume -> volume.setPendingRestore(PendingRestore.getDefaultInstance()));
        assertReplaced(task);
    }
}
