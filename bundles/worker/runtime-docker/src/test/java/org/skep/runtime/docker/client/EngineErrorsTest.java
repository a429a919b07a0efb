package org.skep.runtime.docker.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.exception.BadRequestException;
import com.github.dockerjava.api.exception.InternalServerErrorException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.runtime.ContainerConfig;
import org.skep.api.runtime.TaskFile;

class EngineErrorsTest {

    /** The messages are from several engine versions. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "failed to create shim task: OCI runtime create failed: runc create failed: unable to start container process: exec: \"x\": executable file not found in $PATH: unknown"
                        + "| exec: \"x\": executable file not found in $PATH",
                "runc create failed: unable to start container process: error during container init: exec: \"x\": permission denied"
                        + "| exec: \"x\": permission denied",
                "OCI runtime create failed: container_linux.go:380: starting container process caused: exec: \"x\": permission denied: unknown"
                        + "| starting container process caused: exec: \"x\": permission denied",
                "driver failed programming external connectivity on endpoint web.1.x (0a1b2c): Bind for 0.0.0.0:8080 failed: port is already allocated"
                        + "| port 8080 is already in use on this node",
                "driver failed programming external connectivity on endpoint web.1.x (0a1b2c): Error starting userland proxy: listen tcp4 0.0.0.0:8080: bind: address already in use"
                        + "| port 8080 is already in use on this node",
                "failed to bind host port 0.0.0.0:8080/tcp: address already in use"
                        + "| port 8080 is already in use on this node",
                "failed to bind host port for 0.0.0.0:8080:172.17.0.2:80/tcp: address already in use"
                        + "| port 8080 is already in use on this node",
                "Get \"https://registry.invalid/v2/\": dial tcp: lookup registry.invalid: no such host"
                        + "| dial tcp: lookup registry.invalid: no such host",
                "network b1 not found| network b1 not found",
            })
    void extractsCause(String engineMessage, String told) {
        String body = "{\"message\":\"" + engineMessage.replace("\"", "\\\"") + "\"}\n";
        assertThat(EngineErrors.toLine(new InternalServerErrorException(body))).isEqualTo(told);
    }

    @Test
    void reportsSecretsDirectoryThatEngineCannotSee(@TempDir Path memory) throws IOException {
        Path file = Files.createFile(Files.createDirectory(memory.resolve("t1")).resolve("0"));
        ContainerConfig container = ContainerConfig.of("any")
                .files(List.of(new TaskFile(file, "/run/secrets/db")))
                .build();
        String engineMessage =
                "{\"message\":\"invalid mount config for type \\\"bind\\\": bind source path does not exist: ";
        assertThat(EngineErrors.createFailure(container, new BadRequestException(engineMessage + file + "\"}")))
                .hasMessage("cannot mount secrets and configs: the Docker Engine of this node cannot see " + memory
                        + ", where skepd stores them");
        assertThat(EngineErrors.createFailure(container, new BadRequestException(engineMessage + "/data\"}")))
                .hasMessage("invalid mount config for type \"bind\": bind source path does not exist: /data");
    }

    @Test
    void acceptsNonJsonBody() {
        assertThat(EngineErrors.toLine(new InternalServerErrorException("<html>\nbad gateway\n</html>")))
                .isEqualTo("<html> bad gateway </html>");
        assertThat(EngineErrors.toLine(new InternalServerErrorException("{broken")))
                .isEqualTo("{broken");
        assertThat(EngineErrors.toLine(new IOException())).isEqualTo("IOException");
    }

    @Test
    void truncatesLongMessages() {
        assertThat(EngineErrors.toLine("word ".repeat(1000)))
                .hasSizeLessThan(600)
                .endsWith("...");
    }
}
