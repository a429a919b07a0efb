package org.skep.runtime.docker.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.SkepException;
import org.skep.api.node.EngineAddress;
import org.skep.api.runtime.RegistryCredentials;
import org.skep.api.runtime.ResolvedImage;
import org.skep.api.runtime.SwarmImageName;
import org.skep.api.runtime.SwarmRegistry;
import org.skep.runtime.docker.client.EngineClient;
import org.skep.runtime.docker.client.EngineGateway;

/** Tests pushes against a stub engine. */
class SwarmImageTransferTest {

    private static final String DIGEST = "sha256:" + "a".repeat(64);
    private static final String PUSHED = "{\"status\":\"1: digest: " + DIGEST + " size: 1\"}";
    private static final String TIMED_OUT =
            "{\"errorDetail\":{\"message\":\"" + "x".repeat(1000) + ": timeout awaiting response headers\"}}";

    private final Queue<String> pushResponses = new ConcurrentLinkedQueue<>();
    private Optional<SkepException> registryFailure = Optional.empty();
    private int tlsLogins;
    private volatile String insecureRange = "127.0.0.0/8";
    private HttpServer server;
    private EngineClient client;
    private SwarmImageTransfer transfer;

    private final class StubRegistry implements SwarmRegistry, SwarmRegistry.Login {

        @Override
        public ResolvedImage resolve(SwarmImageName image) {
            return new ResolvedImage(image.toString(), List.of());
        }

        @Override
        public SwarmRegistry.Login login() {
            return this;
        }

        @Override
        public SwarmRegistry.Login tlsLogin() {
            tlsLogins++;
            return this;
        }

        @Override
        public String caCertificate() {
            return "CA";
        }

        @Override
        public RegistryCredentials credentials() {
            return new RegistryCredentials("127.0.0.1:1", "skep", "password", "");
        }

        @Override
        public Optional<SkepException> failure() {
            return registryFailure;
        }

        @Override
        public void close() {}
    }

    @BeforeEach
    void startEngine() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/_ping", exchange -> {
            exchange.getResponseHeaders().add("Api-Version", "1.45");
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        server.createContext("/", exchange -> {
            boolean isPush = exchange.getRequestURI().getPath().endsWith("/push");
            String response = isPush ? pushResponses.remove() : "{\"Id\":\"" + DIGEST + "\"}";
            byte[] body = response.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.createContext("/v1.45/info", exchange -> {
            byte[] body = ("{\"RegistryConfig\":{\"InsecureRegistryCIDRs\":[\"" + insecureRange + "\"]}}")
                    .getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
        EngineAddress address =
                EngineAddress.of("tcp://127.0.0.1:" + server.getAddress().getPort());
        client = new EngineClient(address);
        transfer = new SwarmImageTransfer(new EngineGateway(client, address), () -> Optional.of(new StubRegistry()));
    }

    @AfterEach
    void stopEngine() {
        client.deactivate();
        server.stop(0);
    }

    private ResolvedImage push() throws InterruptedException {
        return transfer.push(SwarmImageName.parse("app:1"), line -> {});
    }

    @Test
    void repeatsAPushWhileTheManagersCopyTheLayers() throws InterruptedException {
        pushResponses.addAll(List.of(TIMED_OUT, TIMED_OUT, PUSHED));

        assertThat(push().reference()).isEqualTo("skep.internal/app:1@" + DIGEST);
    }

    @Test
    void doesNotRepeatAPushThatHasFailed() {
        pushResponses.addAll(List.of("{\"errorDetail\":{\"message\":\"disk error\"}}", TIMED_OUT, PUSHED));
        assertThatThrownBy(this::push).hasMessageContaining("disk error");

        registryFailure = Optional.of(SkepException.state("TOO_FEW_COPIES", "only 1 of 3 managers", ""));
        assertThatThrownBy(this::push).hasMessage("only 1 of 3 managers");
    }

    @Test
    void anEngineThatDoesNotExemptLoopbackGetsTheCertificate(@TempDir Path certs) throws Exception {
        EngineGateway engine = new EngineGateway(
                client,
                EngineAddress.of("tcp://127.0.0.1:" + server.getAddress().getPort()));
        RegistryTrust trust = new RegistryTrust(engine, certs);
        trust.trust("127.0.0.1:2", "CA");
        trust.trust("127.0.0.1:3", "another node's CA");
        trust.login(new StubRegistry()).close();
        assertThat(tlsLogins).isZero();

        insecureRange = "10.0.0.0/8";
        trust.login(new StubRegistry()).close();

        assertThat(tlsLogins).isOne();
        assertThat(certs.resolve("127.0.0.1:1/skep.crt")).hasContent("CA");
        assertThat(certs.toFile().list()).containsExactlyInAnyOrder("127.0.0.1:1", "127.0.0.1:3");
        assertThatThrownBy(() ->
                        new RegistryTrust(engine, certs.resolve("127.0.0.1:1/skep.crt")).login(new StubRegistry()))
                .hasMessageContaining("the engine requires TLS");
    }
}
