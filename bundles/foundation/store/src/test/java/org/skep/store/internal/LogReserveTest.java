package org.skep.store.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.skep.protocol.Config;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.store.Change;

class LogReserveTest {

    private static final Change CREATION = change(null, Config.getDefaultInstance());
    private static final Change DELETION = change(Config.getDefaultInstance(), null);

    private static Change change(Message before, Message after) {
        return new Change(KindDescriptors.of(before == null ? after : before).kind(), "id", before, after);
    }

    private static boolean mayUseReserve(Change... changes) {
        return LogReserve.isAvailableTo(List.of(changes));
    }

    private static Service service(long replicas) {
        Service.Builder service = Service.newBuilder();
        service.getSpecBuilder().getReplicatedBuilder().setReplicas(replicas);
        return service.build();
    }

    private static Task task(TaskState state) {
        return Task.newBuilder()
                .setStatus(TaskStatus.newBuilder().setState(state))
                .build();
    }

    @Test
    void removalMayAlsoCreateObjects() {
        assertThat(mayUseReserve(change(service(2), service(1)), CREATION)).isTrue();
        assertThat(mayUseReserve(change(service(2), null), CREATION)).isTrue();
        assertThat(mayUseReserve(change(service(1), service(2)))).isFalse();
    }

    @Test
    void rotationOfAHistoryIsNoRemoval() {
        assertThat(mayUseReserve(DELETION)).isTrue();
        assertThat(mayUseReserve(DELETION, CREATION)).isFalse();
    }

    @Test
    void tasksEndButAreNotAssigned() {
        assertThat(mayUseReserve(
                        change(task(TaskState.RUNNING), task(TaskState.FAILED)), change(null, task(TaskState.NEW))))
                .isTrue();
        assertThat(mayUseReserve(change(task(TaskState.PENDING), task(TaskState.ASSIGNED))))
                .isFalse();
    }

    @Test
    void nodesAreNeitherPromotedNorDrained() {
        Node.Builder promoted = Node.newBuilder();
        promoted.getSpecBuilder().setDesiredRole(NodeRole.NODE_ROLE_MANAGER);
        Node.Builder drained = Node.newBuilder();
        drained.getSpecBuilder().setAvailability(NodeSpec.Availability.DRAIN);

        assertThat(List.of(promoted.build(), drained.build()))
                .noneMatch(node -> mayUseReserve(change(Node.getDefaultInstance(), node)));
    }

    @Test
    void nodesReportButGetNoLabels() {
        Node.Builder ready = Node.newBuilder().setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.READY));
        assertThat(mayUseReserve(change(Node.getDefaultInstance(), ready.build())))
                .isTrue();
        ready.getSpecBuilder().getAnnotationsBuilder().putLabels("a", "1");
        assertThat(mayUseReserve(change(Node.getDefaultInstance(), ready.build())))
                .isFalse();
    }
}
