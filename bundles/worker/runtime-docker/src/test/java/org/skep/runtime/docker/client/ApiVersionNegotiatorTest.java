package org.skep.runtime.docker.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.api.node.EngineAddress;

class ApiVersionNegotiatorTest {

    private final AtomicInteger pings = new AtomicInteger();
    private volatile String engineVersion = "1.41";
    private HttpServer engine;
    private ApiVersionNegotiator version;

    @BeforeEach
    void listen() throws IOException {
        engine = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        engine.createContext("/_ping", exchange -> {
            pings.incrementAndGet();
            exchange.getResponseHeaders().add("Api-Version", engineVersion);
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        engine.start();
        version = new ApiVersionNegotiator(
                EngineAddress.of("tcp://127.0.0.1:" + engine.getAddress().getPort()));
    }

    @AfterEach
    void close() {
        engine.stop(0);
    }

    @Test
    void picksNewestCommonVersion() {
        assertThat(version.get().getVersion()).isEqualTo("1.41");
        engineVersion = "1.99";
        assertThat(version.get().getVersion()).isEqualTo("1.41");
        assertThat(pings).hasValue(1);
        version.reset();
        assertThat(version.get().getVersion()).isEqualTo("1.51");
    }

    @Test
    void rejectsEngineThatIsTooOld() {
        engineVersion = "1.24";
        assertThatThrownBy(() -> version.get())
                .isInstanceOf(SkepException.class)
                .hasMessageEndingWith(" is too old: API 1.24");
    }
}
