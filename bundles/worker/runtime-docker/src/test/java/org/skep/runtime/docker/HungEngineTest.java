package org.skep.runtime.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.node.EngineAddress;
import org.skep.api.runtime.TaskUsage;
import org.skep.runtime.docker.client.EngineClient;
import org.skep.runtime.docker.client.EngineGateway;
import org.skep.runtime.docker.container.ContainerStats;

/** Tests an engine that accepts connections but never responds. */
class HungEngineTest {

    @TempDir
    Path directory;

    @Test
    @Timeout(value = 60, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void queriesForNodeDescriptionTimeOut() throws Exception {
        Path socket = directory.resolve("socket");
        try (ServerSocketChannel engine = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            engine.bind(UnixDomainSocketAddress.of(socket));
            EngineAddress address = EngineAddress.of("unix://" + socket);
            EngineClient client = new EngineClient(address);
            DockerRuntime runtime = new DockerRuntime(
                    client, address, Optional.empty(), Duration.ofMillis(200), Duration.ofMillis(200));

            assertThatThrownBy(runtime::info)
                    .hasMessage("the Docker Engine at unix://" + socket + " does not answer: no answer in 200 ms");
            assertThatThrownBy(runtime.volumes().orElseThrow()::drivers).hasMessageEndingWith("no answer in 200 ms");

            runtime.close();
            client.deactivate();
        }
    }

    @Test
    void statsRequestIsInterruptible() throws Exception {
        Path socket = directory.resolve("socket");
        try (ServerSocketChannel hung = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            hung.bind(UnixDomainSocketAddress.of(socket));
            EngineAddress address = EngineAddress.of("unix://" + socket);
            EngineClient client = new EngineClient(address);
            CompletableFuture<Optional<TaskUsage>> usage = new CompletableFuture<>();
            Thread look = new Thread(() -> usage.complete(ContainerStats.of(new EngineGateway(client, address), "c1")));
            look.setDaemon(true);
            look.start();
            try (SocketChannel asked = hung.accept()) {
                look.interrupt();
                assertThat(usage.get(60, TimeUnit.SECONDS)).isEmpty();
            }
            client.deactivate();
        }
    }
}
