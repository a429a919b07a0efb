package org.skep.orchestrator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.orchestrator.OrchestratorFixture.replicated;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.protocol.NodeRole;
import org.skep.protocol.TaskState;
import org.skep.store.Capacity;

/** Tests states that the Control API would refuse, such as those of an older version. */
class FullStateTest {

    private final OrchestratorFixture swarm = new OrchestratorFixture();

    @BeforeEach
    void startSmallManager() {
        swarm.start().node("manager", node -> {
            node.getSpecBuilder().setDesiredRole(NodeRole.NODE_ROLE_MANAGER);
            node.getDescriptionBuilder().setHeapBytes(50 << 20);
            return node;
        });
    }

    private void assertFull() {
        Capacity capacity = swarm.store.view().capacity();
        assertThat(capacity.roomForTasks()).isBetween(-capacity.limit() / 10, 0L);
    }

    @Test
    void stopsCreatingTasksAndResumesWhenThereIsRoom() {
        swarm.create(replicated("typo", 100_000));
        swarm.create(replicated("web", 3));
        assertFull();
        assertThat(swarm.tasks("web")).isEmpty();

        swarm.failOver();
        assertFull();

        swarm.scale("typo", 1);
        swarm.advance(Duration.ofSeconds(2));
        assertThat(swarm.running("typo")).hasSize(1);
        assertThat(swarm.running("web")).hasSize(3);
    }

    @Test
    void servicesThatArePlannedTogetherShareTheRoom() {
        swarm.stopLeader();
        IntStream.range(0, 8).forEach(n -> swarm.create(replicated("typo" + n, 150)));

        swarm.start();

        assertFull();
    }

    @Test
    void restartsTasksWithoutKeepingHistory() {
        swarm.limitHistory(-1);
        swarm.create(replicated("web", 1));
        swarm.create(replicated("typo", 100_000));

        for (int i = 0; i < 3; i++) {
            swarm.end(swarm.running("web").get(0), TaskState.FAILED);
            swarm.advance(Duration.ofSeconds(10));
        }

        assertThat(swarm.running("web")).hasSize(1);
        assertThat(swarm.tasks("web")).hasSize(1);
    }
}
