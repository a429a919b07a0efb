package org.skep.shell.commands.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeSession;
import org.skep.protocol.control.LogPruneResult;

class ServicePruneLogsTest {

    private final FakeSession session = new FakeSession();
    private Instant now = Instant.EPOCH;

    private static LogPruneResult.Builder deleted(int count) {
        return LogPruneResult.newBuilder().setDeleted(count);
    }

    /** Each request to the leader takes 40 seconds. */
    private String run(LogPruneResult.Builder... results) {
        Iterator<LogPruneResult.Builder> next = List.of(results).iterator();
        ServicePruneLogs command = new ServicePruneLogs(
                service -> {
                    now = now.plusSeconds(40);
                    return next.next().build();
                },
                () -> now);
        return CommandRunner.print(CommandRunner.run(command, session, "web"));
    }

    @Test
    void waitsForRemovedTasksAndWarnsAboutTheOthers() {
        assertThat(run(deleted(1).setStoppingTasks(2), deleted(2).setRemainingTasks(4)))
                .isEqualTo("Archived logs deleted: 3");
        assertThat(session.stderr()).contains("keep their logs: 4");
    }

    @Test
    void failsIfANodeDoesNotRespond() {
        assertThatThrownBy(() -> run(deleted(1).addErrors("node beta is not connected")))
                .hasMessageContaining("(1 deleted): node beta is not connected");
    }

    @Test
    void failsIfARemovedTaskDoesNotStop() {
        assertThatThrownBy(() -> run(deleted(0).setStoppingTasks(1), deleted(0).setStoppingTasks(1)))
                .hasMessageContaining("still stopping: 1");
    }
}
