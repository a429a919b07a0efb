package org.skep.shell.commands.info;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.node.NodeConfig;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeSession;

class DockerContextTest {

    /** Each case has the listen address and the expected host name. The port comes from the address file. */
    @ParameterizedTest
    @CsvSource({"0.0.0.0, alpha", "127.0.0.1, 127.0.0.1", "::1, [0:0:0:0:0:0:0:1]"})
    void printsSshEndpointForSshUser(String listening, String host, @TempDir Path state) throws Exception {
        Files.createDirectory(state.resolve("ssh"));
        Files.writeString(state.resolve("ssh/address"), "127.0.0.1:40022\n");
        NodeConfig config = new NodeConfig(
                "test",
                state,
                "alpha",
                new InetSocketAddress(listening, 0),
                NodeConfig.RuntimeChoice.AUTO,
                Optional.empty(),
                Map.of(),
                NodeConfig.LogLevel.INFO);

        String line = CommandRunner.print(CommandRunner.run(new DockerContext(config), new FakeSession()));

        assertThat(line).isEqualTo("docker context create skep --docker host=ssh://ada@" + host + ":40022");
    }
}
