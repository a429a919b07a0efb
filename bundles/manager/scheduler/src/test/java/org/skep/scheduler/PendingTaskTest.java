package org.skep.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.protocol.Annotations;
import org.skep.protocol.Driver;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeSpec.Availability;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Placement;
import org.skep.protocol.PortConfig;
import org.skep.protocol.ResourceRequirements;
import org.skep.protocol.Resources;
import org.skep.protocol.Task;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.TaskState;
import org.skep.protocol.Version;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeSpec;
import org.skep.rules.ConstraintRejection;
import org.skep.store.Kind;

/** Tests that the scheduler applies the filters, and applies them again when a node or its tasks change. */
class PendingTaskTest extends SchedulerFixture {

    @ParameterizedTest
    @CsvSource({"PAUSE, READY", "DRAIN, READY", "ACTIVE, DOWN", "ACTIVE, UNKNOWN", "ACTIVE, DISCONNECTED"})
    void waitsForUnavailableNodes(Availability availability, NodeStatus.State state) {
        node(
                "n1",
                node -> node.setSpec(NodeSpec.newBuilder().setAvailability(availability))
                        .setStatus(NodeStatus.newBuilder().setState(state)));
        String id = task("web", task -> task);
        assertThat(status(id).getState()).isEqualTo(TaskState.PENDING);
        assertThat(status(id).getErr()).isEqualTo("no suitable node (1 node not available for new tasks)");

        change(
                "n1",
                node -> node.setSpec(NodeSpec.newBuilder().setAvailability(Availability.ACTIVE))
                        .setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.READY)));
        assertThat(status(id).getState()).isEqualTo(TaskState.ASSIGNED);
    }

    @Test
    void waitsUntilANodeCanStartTasks() {
        node("n1");
        change(
                "n1",
                node -> node.setDescription(node.getDescription().toBuilder().setProblem("the disk is full")));
        String id = task("web", task -> task);
        assertThat(status(id).getErr()).isEqualTo("no suitable node (tasks cannot start on 1 node: the disk is full)");

        change(
                "n1",
                node -> node.setDescription(node.getDescription().toBuilder().clearProblem()));
        assertThat(status(id).getState()).isEqualTo(TaskState.ASSIGNED);
    }

    @Test
    void schedulesOnceLabelMeetsConstraint() {
        node("n1");
        node("n2");
        String id = task("web", constrained("node.labels.zone==east"));
        change(
                "n2",
                node -> node.setSpec(NodeSpec.newBuilder()
                        .setAnnotations(Annotations.newBuilder().putLabels("zone", "east"))));

        assertThat(find(id).getNodeId()).isEqualTo("n2");
    }

    @Test
    void reportsInvalidConstraint() {
        node("n1");

        assertThat(status(task("web", constrained("nonsense"))).getErr()).startsWith("invalid constraint 'nonsense'");
    }

    @Test
    void countsReservationsButNotLimits() {
        node("n1", resources(4, 1 << 30));
        tasks("web", 3, reserving(2, 0));
        assertThat(on("n1", "web")).isEqualTo(2);
        String waiting = pending();
        assertThat(status(waiting).getErr()).isEqualTo("no suitable node (insufficient resources on 1 node)");

        String first = assigned();
        report(first, TaskState.FAILED);
        assertThat(status(waiting).getState()).isEqualTo(TaskState.ASSIGNED);

        String limited = task(
                "limited",
                task -> task.setSpec(TaskSpec.newBuilder()
                        .setResources(ResourceRequirements.newBuilder()
                                .setLimits(Resources.newBuilder().setNanoCpus(64_000_000_000L)))));
        assertThat(status(limited).getState()).isEqualTo(TaskState.ASSIGNED);
    }

    @Test
    void schedulesWhenNodeResourcesGrow() {
        node("n1", resources(1, 100));
        String id = task("web", reserving(2, 0));
        change("n1", resources(2, 100));

        assertThat(status(id).getState()).isEqualTo(TaskState.ASSIGNED);
    }

    @Test
    void deletingTaskFreesCapacity() {
        node("n1", resources(1, 100));
        String first = task("web", reserving(1, 0));
        String second = task("web", reserving(1, 0));
        assertThat(status(second).getState()).isEqualTo(TaskState.PENDING);
        store.write(tx -> tx.delete(Kind.TASK, first));
        loops.settle();

        assertThat(status(second).getState()).isEqualTo(TaskState.ASSIGNED);
    }

    @Test
    void assignsHostPortOncePerNodeAndProtocol() {
        node("n1");
        node("n2");
        tasks("web", 3, hostPort(8080, PortConfig.Protocol.TCP));
        assertThat(on("n1", "web")).isEqualTo(1);
        assertThat(on("n2", "web")).isEqualTo(1);
        assertThat(status(pending()).getErr()).isEqualTo("no suitable node (host-mode port already in use on 2 nodes)");

        assertThat(status(task("dns", hostPort(8080, PortConfig.Protocol.UDP))).getState())
                .isEqualTo(TaskState.ASSIGNED);
        String waiting = pending();
        report(assigned("web"), TaskState.SHUTDOWN);
        assertThat(status(waiting).getState()).isEqualTo(TaskState.ASSIGNED);
    }

    private static UnaryOperator<Task.Builder> ofVersion(int version) {
        return task -> task.setSpecVersion(Version.newBuilder().setIndex(version));
    }

    @Test
    void reportsOldTaskThatBlocksScheduling() {
        node("n1", resources(4, 100));
        String old = task("web", both(hostPort(8080, PortConfig.Protocol.TCP), reserving(2, 0)));
        String other = task("other", reserving(2, 0));
        String next = task("web", both(both(hostPort(8080, PortConfig.Protocol.TCP), reserving(3, 0)), ofVersion(2)));
        assertThat(status(next).getWaitsFor())
                .as("the task would not fit even without the old task")
                .isEmpty();

        report(other, TaskState.SHUTDOWN);
        assertThat(status(next).getWaitsFor()).isEqualTo(old);
        assertThat(status(next).getErr()).endsWith("; waits until the task it replaces has stopped");

        node("n2", resources(4, 100));
        assertThat(find(next).getNodeId()).isEqualTo("n2");
        assertThat(status(next).getWaitsFor()).isEmpty();
    }

    @Test
    void rejectedTaskHoldsItsPortUntilItEnds() {
        node("n1");
        String old = task("web", hostPort(8080, PortConfig.Protocol.TCP));
        store.write(tx -> tx.update(find(old).toBuilder()
                .setDesiredState(TaskState.SHUTDOWN)
                .setStatus(ConstraintRejection.status())
                .build()));
        loops.settle();
        String other = task("api", hostPort(8080, PortConfig.Protocol.TCP));
        assertThat(status(other).getErr()).isEqualTo("no suitable node (host-mode port already in use on 1 node)");
        String next = task("web", hostPort(8080, PortConfig.Protocol.TCP));
        assertThat(status(next).getWaitsFor()).isEqualTo(old);

        report(old, TaskState.REJECTED);
        assertThat(find(next).getNodeId()).isEqualTo("n1");
        assertThat(find(other).getNodeId()).isEmpty();
    }

    @Test
    void limitsReplicasPerNode() {
        node("n1");
        tasks(
                "web",
                3,
                task -> task.setSpec(TaskSpec.newBuilder()
                        .setPlacement(Placement.newBuilder().setMaxReplicas(2))));

        assertThat(on("n1", "web")).isEqualTo(2);
        assertThat(status(pending()).getErr())
                .isEqualTo("no suitable node (max replicas per node limit exceeded on 1 node)");
    }

    @Test
    void waitsForVolumeDriver() {
        node("n1");
        store.write(tx -> tx.create(Volume.newBuilder()
                .setId("v")
                .setSpec(VolumeSpec.newBuilder()
                        .setAnnotations(Annotations.newBuilder().setName("data"))
                        .setDriver(Driver.newBuilder().setName("nfs")))
                .build()));
        String id = task("web", mounting("data"));
        assertThat(status(id).getErr()).isEqualTo("no suitable node (missing volume driver nfs on 1 node)");
        assertThat(status(task("local", mounting("unknown"))).getState()).isEqualTo(TaskState.ASSIGNED);

        change("n1", node -> node.setDescription(plugin("Volume", "nfs")));
        assertThat(status(id).getState()).isEqualTo(TaskState.ASSIGNED);
    }
}
