package org.skep.ingress.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.Test;

class RoutePortCheckTest {

    @Test
    void namesOnlyTheClosedPort() throws IOException {
        try (ServerSocket open = new ServerSocket(0, 5, InetAddress.getByName("127.0.0.1"));
                Socket closed = new Socket()) {
            closed.bind(new InetSocketAddress("127.0.0.1", 0));

            assertThat(RoutePortCheck.probe("127.0.0.1", List.of(open.getLocalPort())))
                    .isEmpty();
            assertThat(RoutePortCheck.probe("127.0.0.1", List.of(open.getLocalPort(), closed.getLocalPort()))
                            .orElseThrow()
                            .problem())
                    .endsWith("on port " + closed.getLocalPort());
        }
    }
}
