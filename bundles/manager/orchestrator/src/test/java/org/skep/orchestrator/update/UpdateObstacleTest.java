package org.skep.orchestrator.update;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.orchestrator.OrchestratorFixture.global;
import static org.skep.orchestrator.OrchestratorFixture.replicated;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.orchestrator.OrchestratorFixture;
import org.skep.protocol.PortConfig;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.UpdateStatus.UpdateState;

class UpdateObstacleTest {
    private final OrchestratorFixture swarm = new OrchestratorFixture().start();

    @BeforeEach
    void addNodeWithFourCpus() {
        swarm.node("a");
    }

    private static ServiceSpec.Builder reserving(ServiceSpec.Builder spec, long cpus) {
        spec.getTaskBuilder().getResourcesBuilder().getReservationsBuilder().setNanoCpus(cpus * 1_000_000_000);
        return spec;
    }

    private static ServiceSpec.Builder publishing(ServiceSpec.Builder spec) {
        spec.getEndpointBuilder()
                .addPortsBuilder()
                .setPublishMode(PortConfig.PublishMode.HOST)
                .setPublishedPort(80)
                .setTargetPort(80);
        return spec;
    }

    private void assertPausedWith(List<Task> tasks, String cause) {
        swarm.advance(Duration.ofSeconds(10));
        assertThat(swarm.service("web").getUpdateStatus().getMessage()).contains("paused because", cause);
        assertThat(swarm.running("web")).isEqualTo(tasks);
    }

    @Test
    void keepsAGlobalTaskWhoseReplacementHasNoRoom() {
        swarm.create(global("web"));
        List<Task> tasks = swarm.running("web");

        swarm.change("web", spec -> reserving(spec, 5));

        assertPausedWith(tasks, "insufficient resources");
    }

    @Test
    void keepsATaskWhoseReplacementNeedsATakenHostPort() {
        swarm.create(publishing(replicated("other", 1)));
        swarm.create(replicated("web", 1));
        List<Task> tasks = swarm.running("web");

        swarm.change("web", UpdateObstacleTest::publishing);

        assertPausedWith(tasks, "port already in use");
    }

    @Test
    void continuesIfTheSameDeployMakesRoom() {
        swarm.create(reserving(replicated("other", 2), 1));
        swarm.create(replicated("web", 1));

        swarm.change("web", spec -> reserving(spec, 3));
        swarm.advance(Duration.ofSeconds(1));
        swarm.scale("other", 1);
        swarm.advance(Duration.ofSeconds(10));

        assertThat(swarm.service("web").getUpdateStatus().getState()).isEqualTo(UpdateState.COMPLETED);
    }
}
