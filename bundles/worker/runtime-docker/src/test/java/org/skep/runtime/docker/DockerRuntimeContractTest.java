package org.skep.runtime.docker;

import static org.skep.api.testing.Requirement.RUNNING_ENGINE;

import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.skep.api.node.SwarmMembership;
import org.skep.api.runtime.ContainerConfig;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.testing.ExecContract;
import org.skep.api.testing.Requires;
import org.skep.api.testing.Workload;
import org.skep.runtime.docker.client.EngineClient;

@Requires(RUNNING_ENGINE)
class DockerRuntimeContractTest extends ExecContract {

    private static final String NODE = "kit" + UUID.randomUUID().toString().substring(0, 8);
    private static EngineClient client;
    private static DockerRuntime runtime;

    @BeforeAll
    static void connect() {
        client = LocalEngine.client();
        runtime = start();
    }

    private static DockerRuntime start() {
        return DockerRuntime.of(client, LocalEngine.ADDRESS, Optional.of(new SwarmMembership(NODE, "kitcluster")));
    }

    @AfterAll
    static void disconnect() throws InterruptedException {
        runtime.close();
        client.deactivate();
    }

    @Override
    protected String nodeId() {
        return NODE;
    }

    @Override
    protected RuntimeDriver driver() {
        return runtime;
    }

    @Override
    protected RuntimeDriver restarted() throws InterruptedException {
        runtime.close();
        runtime = start();
        return driver();
    }

    @Override
    protected ContainerConfig.Builder container(Workload workload) {
        return ContainerConfig.of("busybox:latest")
                .args(List.of("sh", "-c", workload.script()))
                .healthCheck(workload.healthCheck());
    }

    @Override
    protected ContainerConfig.Builder missingCommand() {
        return ContainerConfig.of("busybox:latest").args(List.of("no-such-command"));
    }
}
