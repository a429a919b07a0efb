package org.skep.sandbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DockerConfigTest {

    /** The SHA-256 of the name "desktop". */
    private static final String CONTEXT_ID = "68693d02ab4fbb2331b8cc39915322e48e61f06d4d1b31e7d19913202857bc8a";

    @TempDir
    private Path directory;

    @BeforeEach
    void createContext() throws IOException {
        Files.writeString(
                Files.createDirectories(directory.resolve("contexts/meta/" + CONTEXT_ID))
                        .resolve("meta.json"),
                """
                {"Name": "desktop", "Endpoints": {"docker": {"Host": "unix:///desktop.sock"}}}""");
        Files.writeString(directory.resolve("config.json"), """
                {"currentContext": "desktop",
                 "proxies": {"default": {"httpProxy": "http://all"}, "tcp://far:2375": {"noProxy": "near"}}}""");
    }

    @ParameterizedTest
    @CsvSource({
        "'', '', unix:///desktop.sock",
        "'', default, unix:///var/run/docker.sock",
        "tcp://far, desktop, tcp://far:2375",
        "far:4000, '', tcp://far:4000",
        "unix:///tmp/sandbox/node1/docker.sock, '', unix:///desktop.sock"
    })
    void selectsTheEngineAsTheDockerClientDoes(String host, String context, String expected) throws IOException {
        assertThat(config(Map.of("DOCKER_HOST", host, "DOCKER_CONTEXT", context, "SKEP_SANDBOX_DOCKER_HOST", ""))
                        .endpoint())
                .isEqualTo(new EngineEndpoint(expected, ""));
    }

    @Test
    void usesTheAddressThatTheSandboxsSocketHasReplaced() throws IOException {
        Map<String, String> variables =
                Map.of("DOCKER_HOST", "unix:///tmp/sandbox/node1/docker.sock", "SKEP_SANDBOX_DOCKER_HOST", "tcp://far");

        assertThat(config(variables).endpoint().host()).isEqualTo("tcp://far:2375");
    }

    @Test
    void usesTheCertificatesOfTheVariables() throws IOException {
        assertThat(config(Map.of("DOCKER_HOST", "tcp://far", "DOCKER_TLS_VERIFY", "1", "DOCKER_CERT_PATH", "/keys"))
                        .endpoint())
                .isEqualTo(new EngineEndpoint("tcp://far:2376", "/keys"));
    }

    @Test
    void refusesTlsWithoutCertificates() {
        assertThatThrownBy(new EngineEndpoint("tcp://far:2376", directory.toString())::tls)
                .hasMessageContaining("requires ca.pem");
    }

    @Test
    void acceptsAnEmptyFile() throws IOException {
        Files.writeString(directory.resolve("config.json"), "");

        assertThat(config(Map.of()).endpoint().host()).isEqualTo("unix:///var/run/docker.sock");
    }

    @ParameterizedTest
    @CsvSource({
        "DOCKER_CONTEXT, other, the Docker context 'other' does not exist",
        "DOCKER_HOST, ssh://far, unix:// or tcp://"
    })
    void namesAnEngineThatCannotBeUsed(String variable, String value, String error) {
        assertThatThrownBy(() -> config(Map.of(variable, value)).endpoint()).hasMessageContaining(error);
    }

    @Test
    void selectsTheProxiesOfTheEngine() throws IOException {
        assertThat(config(Map.of()).proxyVariables(new EngineEndpoint("unix:///desktop.sock", "")))
                .isEqualTo(Map.of("http_proxy", "http://all", "HTTP_PROXY", "http://all"));
        assertThat(config(Map.of()).proxyVariables(new EngineEndpoint("tcp://far:2375", "")))
                .isEqualTo(Map.of("no_proxy", "near", "NO_PROXY", "near"));
    }

    private DockerConfig config(Map<String, String> variables) {
        Map<String, String> all = new HashMap<>(variables);
        all.put("DOCKER_CONFIG", directory.toString());
        return new DockerConfig(all);
    }
}
