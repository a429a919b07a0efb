package org.skep.compose.projects;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.swarm.TaskInfo;
import org.skep.testkit.TestService;
import org.skep.testkit.TestSwarm;

class OneOffRemoverTest {

    private final TestSwarm swarm = new TestSwarm();
    private final Set<String> removed = new HashSet<>();

    @AfterEach
    void close() {
        swarm.close();
        assertThat(swarm.failures()).isEmpty();
    }

    private String run(TestService service, String name) {
        String id = swarm.deploy(service.restartOnFailure(1));
        swarm.runTasks(name);
        return id;
    }

    private void exit(String serviceId, int code) {
        swarm.view().tasks(serviceId).stream()
                .filter(task -> task.state() == TaskInfo.State.RUNNING)
                .forEach(task -> swarm.exitTask(task.id(), code));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void removesOnlyAMarkedCommandThatHasEnded(int exitCode) {
        swarm.start(new OneOffRemover(removed::add));
        String ending = run(TestService.replicated("ending", 1).label(OneOffRemover.LABEL, ""), "ending");
        run(TestService.replicated("running", 1).label(OneOffRemover.LABEL, ""), "running");
        exit(run(TestService.replicated("kept", 1), "kept"), 0);
        // Uses up the only restart. The command has not ended while a task waits to start.
        exit(ending, 1);
        swarm.advance(Duration.ofMinutes(1));
        swarm.runTasks("ending");

        exit(ending, exitCode);
        swarm.advance(Duration.ofSeconds(1));
        assertThat(removed).as("while the client may read the result").isEmpty();

        swarm.advance(Duration.ofMinutes(1));
        assertThat(removed).containsExactly(ending);
    }

    @Test
    void removesACommandThatEndedUnderAnotherLeader() {
        String id = run(TestService.replicated("once", 1).label(OneOffRemover.LABEL, ""), "once");
        exit(id, 0);

        swarm.start(new OneOffRemover(removed::add));
        swarm.advance(Duration.ofMinutes(1));

        assertThat(removed).containsExactly(id);
    }
}
