package org.skep.dispatcher.liveness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Eventually.eventually;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.skep.daemon.Endpoint;

class TcpProbeTest {

    private static final String LOOPBACK = "127.0.0.1";

    @Test
    void acceptedOrRefusedConnectionMeansReachable() throws Exception {
        int port;
        try (TcpProbe probe = new TcpProbe();
                ServerSocket open = new ServerSocket(0, 1, InetAddress.getByName(LOOPBACK))) {
            port = open.getLocalPort();
            assertThat(mayBeReachable(probe, port)).isTrue();
        }
        try (TcpProbe probe = new TcpProbe()) {
            assertThat(mayBeReachable(probe, port)).isTrue();
            assertThat(isReachable(probe, port)).isTrue();
        }
    }

    @Test
    void leavesNoThreadsAfterClose() throws Exception {
        TcpProbe probe = new TcpProbe();
        probe.mayBeReachable(new Endpoint(LOOPBACK, 9));
        probe.close();

        // An executor terminates slightly before its last thread ends.
        eventually(
                "no thread is left",
                () -> Thread.getAllStackTraces().keySet().stream()
                        .noneMatch(thread -> thread.getName().equals("skep-host-probe")));
        assertThat(mayBeReachable(probe, 9)).isTrue();
        assertThat(isReachable(probe, 9)).isFalse();
    }

    private static boolean isReachable(TcpProbe probe, int port) throws Exception {
        return probe.isReachable(new Endpoint(LOOPBACK, port))
                .toCompletableFuture()
                .get(60, TimeUnit.SECONDS);
    }

    private static boolean mayBeReachable(TcpProbe probe, int port) throws Exception {
        return probe.mayBeReachable(new Endpoint(LOOPBACK, port))
                .toCompletableFuture()
                .get(60, TimeUnit.SECONDS);
    }
}
