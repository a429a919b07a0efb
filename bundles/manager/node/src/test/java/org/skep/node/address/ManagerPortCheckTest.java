package org.skep.node.address;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.SkepException;
import org.skep.api.testing.FreePort;
import org.skep.daemon.Endpoint;

class ManagerPortCheckTest {

    private static final String LOOPBACK = "127.0.0.1";

    @ParameterizedTest
    @CsvSource({"0, 127.0.0.1", "1, 127.0.0.1", "0, 0.0.0.0"})
    void reportsPortInUse(int offset, String listen) throws IOException {
        int port = FreePort.next();
        try (ServerSocket other = new ServerSocket()) {
            other.bind(new InetSocketAddress(LOOPBACK, port + offset));

            assertInUse(new Endpoint(listen, port), port + offset);
        }
    }

    private static void assertInUse(Endpoint listen, int port) {
        assertThatThrownBy(() -> ManagerPortCheck.probe(listen)).isInstanceOfSatisfying(SkepException.class, e -> {
            assertThat(e.code()).isEqualTo("PORT_IN_USE");
            assertThat(e.getMessage()).isEqualTo("port " + port + " is in use on this host");
        });
    }

    @Test
    void acceptsFreePorts() throws IOException {
        ManagerPortCheck.probe(new Endpoint(LOOPBACK, FreePort.next()));
    }

    @Test
    void doesNotReportForeignAddressAsPortInUse() {
        assertThatThrownBy(() -> ManagerPortCheck.probe(new Endpoint("192.0.2.254", 2377)))
                .hasMessageStartingWith("cannot listen on 192.0.2.254:2377: ");
    }
}
