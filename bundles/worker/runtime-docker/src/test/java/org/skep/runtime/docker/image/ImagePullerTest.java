package org.skep.runtime.docker.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.api.testing.Eventually.eventually;
import static org.skep.api.testing.Requirement.RUNNING_ENGINE;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.SkepException;
import org.skep.api.runtime.ContainerConfig;
import org.skep.api.runtime.TaskController;
import org.skep.api.testing.Requires;
import org.skep.runtime.docker.DockerRuntime;
import org.skep.runtime.docker.LocalEngine;
import org.skep.runtime.docker.StubRegistry;
import org.skep.runtime.docker.TaskBuilder;
import org.skep.runtime.docker.client.EngineClient;
import org.skep.runtime.docker.client.EngineGateway;

@Requires(RUNNING_ENGINE)
class ImagePullerTest {

    private static EngineClient client;
    private static EngineGateway engine;

    @BeforeAll
    static void connect() {
        client = LocalEngine.client();
        engine = new EngineGateway(client, LocalEngine.ADDRESS);
    }

    @AfterAll
    static void disconnect() {
        client.deactivate();
    }

    @Test
    void pullsAnImageThatIsMissing() throws Exception {
        DockerRuntime runtime = DockerRuntime.of(client, LocalEngine.ADDRESS, Optional.empty());
        try (StubRegistry registry = new StubRegistry()) {
            TaskController task = runtime.controller(
                    TaskBuilder.of(ContainerConfig.of(registry.image())).on("pullnode"));
            try {
                task.prepare();
                assertThat(task.status().runtimeId()).isNotEmpty();
            } finally {
                task.remove();
            }
            client.removeImageCmd(registry.image()).exec();
        } finally {
            runtime.close();
        }
    }

    @Test
    void reportsImageMissingFromRegistry() throws Exception {
        try (StubRegistry registry = new StubRegistry()) {
            assertThatThrownBy(() -> new ImagePuller(engine, Duration.ofSeconds(10)).pull(registry.missing(), ""))
                    .isInstanceOf(SkepException.class)
                    .hasMessageStartingWith("no such image: " + registry.missing() + ": ")
                    .hasMessageNotContaining("\n");
        }
    }

    @Test
    void timesOutOnUnresponsiveRegistry() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String image = "127.0.0.1:" + silent.getLocalPort() + "/silent:1";
            assertThatThrownBy(() -> new ImagePuller(engine, Duration.ofSeconds(1)).pull(image, ""))
                    .isInstanceOf(SkepException.class)
                    .hasMessage("image " + image + " is not on this node and cannot be pulled: no progress for 1 s");
        }
    }

    @Test
    void stopsPullingWhenInterrupted() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            CompletableFuture<Throwable> outcome = new CompletableFuture<>();
            Thread pulling = new Thread(() -> {
                try {
                    new ImagePuller(engine, Duration.ofMinutes(1))
                            .pull("127.0.0.1:" + silent.getLocalPort() + "/silent:1", "");
                    outcome.complete(null);
                } catch (Throwable e) {
                    outcome.complete(e);
                }
            });
            pulling.start();
            eventually("waiting for the registry", () -> pulling.getState() == Thread.State.TIMED_WAITING);
            pulling.interrupt();
            assertThat(outcome.get(60, TimeUnit.SECONDS)).isInstanceOf(InterruptedException.class);
        }
    }

    /** The long tests repeat this test with the containerd image store. */
    @Test
    void pullsATagAgainThatSkepHasPulled(@TempDir Path records) throws Exception {
        ImagePuller puller = new ImagePuller(
                engine,
                Duration.ofSeconds(30),
                new SwarmImageTransfer(engine, Optional::empty),
                Optional.of(new PulledImages(records)));
        try (StubRegistry registry = new StubRegistry()) {
            puller.pull(registry.image(), "");
            int before = registry.requests();

            puller.refresh(registry.image(), "");

            client.removeImageCmd(registry.image()).exec();
            assertThat(registry.requests()).isGreaterThan(before);
        }
    }
}
