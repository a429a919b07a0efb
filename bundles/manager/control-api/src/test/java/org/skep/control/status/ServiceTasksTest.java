package org.skep.control.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.Version;
import org.skep.protocol.control.TaskCounts;

class ServiceTasksTest {

    private static final Node LOST = Node.newBuilder()
            .setId("lost")
            .setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.DOWN))
            .build();

    @Test
    void countsOnlyJobTasksOnDownNode() {
        Service web = Service.newBuilder().setId("web").build();
        Service.Builder backup = Service.newBuilder().setId("backup");
        backup.getSpecBuilder().getReplicatedJobBuilder().setTotalCompletions(1);
        List<Task> tasks = List.of(
                running("web").build(),
                running("backup").setJobIteration(Version.newBuilder()).build());

        assertThat(ServiceTasks.count(
                        List.of(web, backup.build()),
                        id -> tasks.stream()
                                .filter(task -> task.getServiceId().equals(id))
                                .toList(),
                        List.of(LOST)))
                .extracting(TaskCounts::getRunning)
                .containsExactly(0L, 1L);
    }

    private static Task.Builder running(String service) {
        return Task.newBuilder()
                .setServiceId(service)
                .setNodeId("lost")
                .setStatus(TaskStatus.newBuilder().setState(TaskState.RUNNING));
    }
}
