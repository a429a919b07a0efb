package org.skep.orchestrator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.skep.orchestrator.plan.TaskStates;
import org.skep.protocol.Meta;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Times;

class TaskStatesTest {

    @Test
    void sortsTasksByAgeWithActiveTasksLast() {
        List<Task> tasks = Stream.of(
                        aged("a", 30, TaskState.RUNNING),
                        aged("b", 40, TaskState.SHUTDOWN),
                        aged("c", 10, TaskState.RUNNING),
                        aged("d", 20, TaskState.SHUTDOWN))
                .sorted(TaskStates.OLDEST_FIRST)
                .toList();

        assertThat(tasks).extracting(Task::getId).containsExactly("d", "b", "c", "a");
    }

    private static Task aged(String id, long second, TaskState desired) {
        return Task.newBuilder()
                .setId(id)
                .setMeta(Meta.newBuilder().setCreatedAt(Times.timestamp(Instant.ofEpochSecond(second))))
                .setDesiredState(desired)
                .build();
    }
}
