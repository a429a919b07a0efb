package org.skep.network.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.BindException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.skep.api.testing.FreePort;

class PortForwarderTest {

    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final int TIMEOUT_MILLIS = 60_000;

    private final InetSocketAddress address = new InetSocketAddress(LOOPBACK, FreePort.next());

    @Test
    void forwardsADatagramToTheNodeThatListens() throws Exception {
        InetSocketAddress closed = new InetSocketAddress(LOOPBACK, FreePort.next());
        try (DatagramSocket node = new DatagramSocket(0, LOOPBACK);
                DatagramSocket client = new DatagramSocket(0, LOOPBACK);
                PortForwarder _ = PortForwarder.open(
                        address,
                        /* tcp= */ false,
                        () -> List.of(closed, new InetSocketAddress(LOOPBACK, node.getLocalPort())))) {
            client.send(new DatagramPacket(new byte[] {42}, 1, address));
            node.send(receive(node));

            assertThat(receive(client).getData()).containsExactly(42);
        }
    }

    @Test
    void resetsTheConnectionsToAKilledNode() throws Exception {
        AtomicReference<List<InetSocketAddress>> nodes = new AtomicReference<>();
        try (ServerSocket node = new ServerSocket(0, 1, LOOPBACK)) {
            node.setSoTimeout(TIMEOUT_MILLIS);
            nodes.set(List.of(new InetSocketAddress(LOOPBACK, node.getLocalPort())));
            try (PortForwarder _ = PortForwarder.open(address, /* tcp= */ true, nodes::get);
                    Socket client = new Socket(LOOPBACK, address.getPort());
                    Socket accepted = node.accept()) {
                client.setSoTimeout(TIMEOUT_MILLIS);
                accepted.getOutputStream().write(42);
                assertThat(client.getInputStream().read()).isEqualTo(42);

                nodes.set(List.of());

                assertThatThrownBy(client.getInputStream()::read).isInstanceOf(SocketException.class);
            }
        }
    }

    @Test
    void reportsAPortInUse() throws IOException {
        try (ServerSocket _ = new ServerSocket(address.getPort(), 1, LOOPBACK)) {
            assertThatThrownBy(() -> PortForwarder.open(address, /* tcp= */ true, List::of))
                    .isInstanceOf(BindException.class);
        }
    }

    private static DatagramPacket receive(DatagramSocket socket) throws IOException {
        DatagramPacket packet = new DatagramPacket(new byte[1], 1);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.receive(packet);
        return packet;
    }
}
