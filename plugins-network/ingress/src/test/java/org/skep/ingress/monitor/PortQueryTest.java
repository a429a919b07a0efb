package org.skep.ingress.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.Test;

class PortQueryTest {

    @Test
    void namesOnlyTheClosedPort() throws IOException {
        try (ServerSocket open = new ServerSocket(0, 5, InetAddress.getByName("127.0.0.1"));
                Socket closed = new Socket()) {
            closed.bind(new InetSocketAddress("127.0.0.1", 0));

            PortQuery.Arguments both =
                    new PortQuery.Arguments("127.0.0.1", List.of(open.getLocalPort(), closed.getLocalPort()));
            assertThat(new PortQuery().handle(both).closed()).containsExactly(closed.getLocalPort());
        }
    }
}
