package org.skep.shell.commands.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.util.Sha256;
import org.skep.control.testing.FakeSession;
import org.skep.daemon.MavenRepository;
import picocli.CommandLine;

class JarSourceTest {

    private static final byte[] JAR = new byte[1000];
    private static final String DIGEST = "--sha256=" + HexFormat.of().formatHex(Sha256.of(JAR));
    private static final String PATH = "org/example/lib/1.0/lib-1.0.jar";

    private HttpServer server;
    private URI base;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/" + PATH, exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(JAR);
            exchange.close();
        });
        server.createContext("/stalled", exchange -> exchange.sendResponseHeaders(200, JAR.length));
        server.start();
        base = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/");
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void downloadsAUrlAndAnArtifact() throws InterruptedException {
        assertThat(read(base + PATH, DIGEST)).isEqualTo(JAR);
        assertThat(read("mvn:org.example/lib/1.0", DIGEST)).isEqualTo(JAR);
    }

    @Test
    void plainHttpRequiresTheRightDigest() {
        assertThatThrownBy(() -> read("mvn:org.example/lib/1.0")).hasMessageContaining("requires --sha256");
        assertThatThrownBy(() -> read(base + PATH, "--sha256=00")).hasMessageContaining("has the SHA-256 digest");
    }

    @Test
    void errorOmitsTheQuery() {
        assertThatThrownBy(() -> read(base + "none?key=hunter2", DIGEST))
                .hasMessageEndingWith("/none: the server responded with status 404");
    }

    @Test
    void limitsSizeAndTime() {
        assertThatThrownBy(new JarDownload(base.resolve(PATH), 999, Duration.ofMinutes(1))::run)
                .hasMessageContaining("more than 999 bytes");
        assertThatThrownBy(new JarDownload(base.resolve("stalled"), 999, Duration.ofMillis(200))::run)
                .hasMessageContaining("did not finish");
    }

    private byte[] read(String location, String... flags) throws InterruptedException {
        return CommandLine.populateCommand(new JarSource(), flags)
                .read(List.of(location), new MavenRepository(Optional.of(base)), new FakeSession())
                .get(JarSource.name(location));
    }
}
