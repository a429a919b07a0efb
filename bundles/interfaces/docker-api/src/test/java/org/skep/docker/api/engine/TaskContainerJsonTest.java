package org.skep.docker.api.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;

class TaskContainerJsonTest {

    private static Object exitCode(TaskState state, int stored) {
        Task.Builder task = Task.newBuilder().setId("t1").setSlot(1);
        task.getStatusBuilder().setState(state);
        task.getStatusBuilder().getContainerBuilder().setContainerId("c1").setExitCode(stored);
        Map<?, ?> tree = (Map<?, ?>) TaskContainerJson.of(task.build()).get("State");
        return tree.get("ExitCode");
    }

    @Test
    void failedTaskNeverHasExitCodeZero() {
        assertThat(exitCode(TaskState.FAILED, 0)).hasToString("128");
        assertThat(exitCode(TaskState.REJECTED, 0)).hasToString("128");
        assertThat(exitCode(TaskState.FAILED, 3)).hasToString("3");
        assertThat(exitCode(TaskState.COMPLETE, 0)).hasToString("0");
    }
}
