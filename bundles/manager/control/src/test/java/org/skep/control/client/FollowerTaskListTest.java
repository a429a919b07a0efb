package org.skep.control.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.skep.control.Control;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.control.TaskList;

class FollowerTaskListTest {

    private final InMemoryManagers managers = new InMemoryManagers("a", "b");

    @AfterEach
    void close() {
        managers.close();
    }

    /** Makes the leader respond to a task list with the given tasks. */
    private record RespondWith(List<Task> tasks) implements ServerInterceptor {

        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            ServerCall<Q, A> replacing = new ForwardingServerCall.SimpleForwardingServerCall<Q, A>(call) {
                @Override
                @SuppressWarnings("unchecked")
                public void sendMessage(A message) {
                    super.sendMessage(
                            message instanceof TaskList
                                    ? (A) TaskList.newBuilder()
                                            .addAllTasks(tasks)
                                            .build()
                                    : message);
                }
            };
            return next.startCall(replacing, headers);
        }
    }

    @Test
    void followerKeepsItsOwnTaskOnlyIfLeaderSendsEqualTask() {
        managers.store()
                .write(tx -> tx.create(
                        Task.newBuilder().setId("t1").setServiceId("s1").build()));
        Control follower = managers.get("b").control;
        Task stored = follower.localTasks().ofService("s1").iterator().next();
        Task equal = stored.toBuilder().build();
        Task newer = stored.toBuilder().setNodeId("a").build();
        managers.get("a").serve(new RespondWith(List.of(equal, newer)));
        managers.electLeader("a");

        List<Task> listed = follower.tasks().list();

        assertThat(listed).containsExactly(stored, newer);
        assertThat(listed.get(0)).isSameAs(stored).isNotSameAs(equal);
    }

    @Test
    void followerReceivesTaskCounts() {
        createRunningTask();
        managers.electLeader("a");

        assertThat(managers.get("b").control.tasks().counts().get("s1").getRunning())
                .isEqualTo(1);
    }

    private Task createRunningTask() {
        Task task = Task.newBuilder()
                .setId("t1")
                .setServiceId("s1")
                .setStatus(TaskStatus.newBuilder().setState(TaskState.RUNNING))
                .build();
        managers.store().write(tx -> {
            tx.create(Service.newBuilder().setId("s1").build());
            tx.create(task);
        });
        return task;
    }
}
