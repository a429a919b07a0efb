package org.skep.overview.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.skep.control.status.DrainState;
import org.skep.control.status.ServiceState;
import org.skep.overview.snapshot.Status.Kind;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.volume.VolumeMove;

class StatusRulesTest {

    private static final Instant NOW = Instant.parse("2026-11-20T12:00:00Z");

    private final Service.Builder service = Service.newBuilder().setId("s1");
    private final Node.Builder node = Node.newBuilder().setId("n1");
    private final Task.Builder task =
            Task.newBuilder().setId("t1").setServiceId("s1").setSlot(1).setNodeId("n1");
    private final Volume.Builder volume = Volume.newBuilder();

    StatusRulesTest() {
        service.getSpecBuilder().getAnnotationsBuilder().setName("db");
        service.getSpecBuilder().getReplicatedBuilder().setReplicas(1);
        node.getDescriptionBuilder().setHostname("alpha");
        node.getStatusBuilder().setState(NodeStatus.State.READY);
        task.getServiceAnnotationsBuilder().setName("db");
        task.setDesiredState(TaskState.RUNNING)
                .getStatusBuilder()
                .setState(TaskState.RUNNING)
                .setRunningSince(Times.timestamp(NOW));
        volume.getSpecBuilder().getAnnotationsBuilder().setName("data");
    }

    private Status serviceAfter(long seconds) {
        Instant now = NOW.plusSeconds(seconds);
        return new ServiceStatusRules(
                        ServiceState.of(service.build(), List.of(task.build()), id -> Optional.of(node.build()), now),
                        now)
                .status();
    }

    private Status drain() {
        node.getSpecBuilder().setAvailability(NodeSpec.Availability.DRAIN);
        DrainState state = DrainState.of(node.build(), List.of(task.build()), List.of(volume.build()), List::of);
        return new NodeStatusRules(node.build(), () -> Optional.of(state)).status();
    }

    @Test
    void crashLoopIsAProblemUntilTheTaskHasStayedUp() {
        task.getCrashLoopBuilder().setFailures(1);
        assertThat(serviceAfter(1).label()).isEqualTo("Ready");

        task.getCrashLoopBuilder().setFailures(2);
        assertThat(serviceAfter(59).kind()).isEqualTo(Kind.BAD);
        assertThat(serviceAfter(59).label()).isEqualTo("Crash loop");
        assertThat(serviceAfter(60).label()).isEqualTo("Ready");
    }

    @Test
    void nodeIsDrainedOnlyWhenItsTasksAndItsDataHaveLeft() {
        volume.getMoveBuilder()
                .setFromNodeId("n1")
                .setDrain(true)
                .setPhase(VolumeMove.Phase.COPYING)
                .setTransferredBytes(1_000_000)
                .setTotalBytes(3_000_000);
        assertThat(drain())
                .isEqualTo(new Status(
                        Kind.MOVING,
                        "Draining",
                        List.of("1 task is still on the node: db.1", "volume data: copying 1MB of 3MB"),
                        ""));

        task.getStatusBuilder().setState(TaskState.SHUTDOWN);
        assertThat(drain().label()).isEqualTo("Draining");

        volume.getMoveBuilder().setPhase(VolumeMove.Phase.COMPLETED);
        assertThat(drain()).isEqualTo(new Status(Kind.IDLE, "Drained"));
    }

    @Test
    void blockedDrainHasTheReasonAndTheRemedyOfTheCommand() {
        volume.getMoveBuilder()
                .setFromNodeId("n1")
                .setDrain(true)
                .setPhase(VolumeMove.Phase.FAILED)
                .setError("no other node meets the constraints");

        Status status = drain();

        assertThat(status.label()).isEqualTo("Drain blocked");
        assertThat(status.details().get(0)).endsWith("cannot move: no other node meets the constraints");
        assertThat(status.remedy()).contains("--force");
    }
}
