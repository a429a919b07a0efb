package org.skep.overlay.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.skep.api.runtime.PublishedPort.Protocol;
import org.skep.api.testing.FreePort;

class PortReservationsTest {

    private final PortReservations ports = new PortReservations();

    @Test
    void doesNotReservePortInUse() throws Exception {
        IngressPort port;
        try (ServerSocket program = new ServerSocket(FreePort.next(), 1, InetAddress.getLoopbackAddress())) {
            port = new IngressPort(Protocol.TCP, program.getLocalPort());
            assertThat(ports.reserve(Set.of(port))).isEmpty();
            assertThat(ports.warnings()).singleElement().asString().startsWith("port " + port + " is in use");
        }
        assertThat(ports.reserve(Set.of(port))).containsExactly(port);
        assertThat(ports.warnings()).isEmpty();
        ports.close();
        new ServerSocket(port.number(), 1, InetAddress.getLoopbackAddress()).close();
    }

    @Test
    void reservesPortDespiteTimeWaitConnections() throws Exception {
        IngressPort port;
        try (ServerSocket program = new ServerSocket(FreePort.next(), 1, InetAddress.getLoopbackAddress());
                Socket client = new Socket(InetAddress.getLoopbackAddress(), program.getLocalPort())) {
            port = new IngressPort(Protocol.TCP, program.getLocalPort());
            // The side that closes first enters TIME_WAIT.
            program.accept().close();
            assertThat(client.getInputStream().read()).isEqualTo(-1);
        }
        assertThat(ports.reserve(Set.of(port))).containsExactly(port);
        assertThatThrownBy(() -> new ServerSocket(port.number(), 1, InetAddress.getLoopbackAddress()))
                .isInstanceOf(BindException.class);
        ports.close();
    }
}
