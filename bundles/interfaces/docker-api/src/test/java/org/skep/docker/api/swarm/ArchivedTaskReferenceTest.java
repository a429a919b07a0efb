package org.skep.docker.api.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.protocol.LogContext;
import org.skep.protocol.Task;

class ArchivedTaskReferenceTest {

    @ParameterizedTest
    @CsvSource({"web.3, 3", "my.web.12, 12", "agent.node1, 0"})
    void containsIdAndSlot(String taskName, long slot) {
        LogContext context =
                LogContext.newBuilder().setTaskId("t1").setTaskName(taskName).build();

        String reference = ArchivedTaskReference.of(context);
        Task task = ArchivedTaskReference.parse(reference).orElseThrow();

        assertThat(task.getId()).isEqualTo("t1");
        assertThat(task.getSlot()).isEqualTo(slot);
    }

    @Test
    void storedTaskKeepsItsId() {
        LogContext context = LogContext.newBuilder().setTaskId("t1").build();

        assertThat(ArchivedTaskReference.of(context)).isEqualTo("t1");
        assertThat(ArchivedTaskReference.parse("t1")).isEmpty();
    }
}
