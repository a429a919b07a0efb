package org.skep.runtime.docker.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.BUSYBOX;
import static org.skep.api.testing.Requirement.DOCKERD;
import static org.skep.api.testing.Requirement.DOCKER_CLIENT;
import static org.skep.api.testing.Requirement.MOUNTS;

import com.github.dockerjava.api.model.HealthCheck;
import com.github.dockerjava.api.model.HostConfig;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.skep.api.testing.Requires;
import org.skep.runtime.docker.PrivateEngine;
import org.skep.runtime.docker.client.EngineClient;

@Requires({MOUNTS, DOCKERD, DOCKER_CLIENT, BUSYBOX})
class TaskContainersTest {

    @Test
    void listsHealthCheckedAndPausedContainers() throws Exception {
        try (PrivateEngine engine = new PrivateEngine()) {
            EngineClient client = new EngineClient(engine.address());
            String checked = run(client, new HealthCheck().withTest(List.of("CMD", "true")));
            String other = run(client, new HealthCheck().withTest(List.of("NONE")));
            TaskContainers containers = new TaskContainers(client, engine.address());

            containers.pause(other, true);

            assertThat(containers.checked()).containsExactly(checked);
            assertThat(containers.paused()).containsExactly(other);
            containers.pause(other, false);
            assertThat(containers.paused()).isEmpty();
            client.deactivate();
        }
    }

    private static String run(EngineClient client, HealthCheck check) {
        String id = client.createContainerCmd("busybox:latest")
                .withCmd("sleep", "600")
                .withStopTimeout(0)
                .withHealthcheck(check)
                .withHostConfig(new HostConfig().withNetworkMode("none"))
                .withLabels(Map.of(OwnerLabels.NODE, "n1"))
                .exec()
                .getId();
        client.startContainerCmd(id).exec();
        return id;
    }
}
