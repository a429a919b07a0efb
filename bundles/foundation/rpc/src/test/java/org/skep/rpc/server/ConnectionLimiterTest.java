package org.skep.rpc.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.api.testing.Eventually.eventually;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.skep.protocol.CAGrpc;
import org.skep.protocol.DispatcherGrpc;
import org.skep.protocol.GetRootCACertificateRequest;
import org.skep.protocol.HeartbeatRequest;
import org.slf4j.LoggerFactory;

/** Tests the limits for unauthenticated connections on a real port. */
@Timeout(60)
@Tag("slow")
class ConnectionLimiterTest {

    private static final Duration SHORT = Duration.ofMillis(500);
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final RpcServer.Limits SMALL = limits(new FairQuota.Limits(100, 4), new FairQuota.Limits(100, 2));

    private static RpcServer.Limits limits(FairQuota.Limits handshaking, FairQuota.Limits anonymous) {
        return limits(new ConnectionLimiter.Limits(handshaking, anonymous, LONG, LONG));
    }

    /**
     * @param handshake the handshake timeout
     * @param anonymousAge the maximum lifetime of a connection without a certificate
     */
    private static RpcServer.Limits limits(Duration handshake, Duration anonymousAge) {
        FairQuota.Limits places = new FairQuota.Limits(100, 4);
        return limits(new ConnectionLimiter.Limits(places, places, handshake, anonymousAge));
    }

    private static RpcServer.Limits limits(ConnectionLimiter.Limits limits) {
        return new RpcServer.Limits(limits, PartialMessageLimiter.Limits.defaults(), LONG);
    }

    private final RpcSwarmFixture swarm = new RpcSwarmFixture();
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger(RejectionLog.class);
    private final List<Socket> sockets = new ArrayList<>();
    private RpcSwarmFixture.Manager manager;

    @BeforeEach
    void start() {
        log.start();
        logger.setLevel(Level.WARN);
        logger.setAdditive(false);
        logger.addAppender(log);
        manager = swarm.manager("m1", SMALL)
                .serve(new FakeRpcServices.Heartbeats())
                .serve(new FakeRpcServices.Roots());
    }

    @AfterEach
    void close() throws Exception {
        for (Socket socket : sockets) {
            socket.close();
        }
        logger.detachAppender(log);
        swarm.close();
    }

    @Test
    void closesNonTlsConnectionAndLogsOnce() throws Exception {
        for (int i = 0; i < 20; i++) {
            Socket socket = connect();
            socket.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(isClosedByPeer(socket)).isTrue();
        }

        assertThat(log.list).hasSize(1);
        assertThat(log.list.get(0).getFormattedMessage()).isEqualTo("Refused client 127.0.0.1: not a TLS connection");
        heartbeat(swarm.worker("w1", manager));
    }

    @Test
    void closesSlowHandshake() throws Exception {
        manager = swarm.manager("m2", limits(SHORT, LONG));
        Socket silent = connect();
        Socket slow = connect();
        slow.getOutputStream().write(new byte[] {0x16, 3, 1});

        assertThat(isClosedByPeer(silent)).isTrue();
        assertThat(isClosedByPeer(slow)).isTrue();
        assertThat(log.list).hasSize(1);
    }

    @Test
    void closesInvalidTls() throws Exception {
        Socket socket = connect();
        socket.getOutputStream().write(new byte[] {0x16, 3, 1, 0, 5, 1, 0, 0, 1, 0});

        assertThat(isClosedByPeer(socket)).isTrue();
        assertThat(log.list).hasSize(1);
        assertThat(log.list.get(0).getFormattedMessage()).startsWith("Refused client 127.0.0.1: TLS failed: ");
    }

    @Test
    void limitsConnectionsPerAddress() throws Exception {
        List<Socket> waiting = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            waiting.add(connect());
        }
        Socket tooMany = connect();

        assertThat(isClosedByPeer(tooMany)).isTrue();
        for (Socket socket : waiting) {
            socket.close();
        }
        Channel worker = swarm.worker("w1", manager);
        eventually("the quota has capacity again", () -> isServed(() -> heartbeat(worker)));
    }

    @Test
    void evictsConnectionOfAddressThatUsesWholeQuota() throws Exception {
        RpcSwarmFixture.Manager crowded =
                swarm.manager("m2", limits(new FairQuota.Limits(6, 4), new FairQuota.Limits(6, 4)));
        crowded.serve(new FakeRpcServices.Heartbeats()).serve(new FakeRpcServices.Roots());
        Socket first = connect("127.0.0.2", crowded);
        for (int i = 0; i < 3; i++) {
            connect("127.0.0.2", crowded);
        }
        Socket modest = connect("127.0.0.3", crowded);
        connect("127.0.0.3", crowded);

        heartbeat(swarm.worker("w1", crowded));
        getRoot(swarm.anonymous(crowded));

        assertThat(isClosedByPeer(first)).isTrue();
        modest.setSoTimeout(1);
        assertThatThrownBy(() -> modest.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);
    }

    private Socket connect(String from, RpcSwarmFixture.Manager to) throws IOException {
        Socket socket = new Socket("127.0.0.1", to.endpoint.port(), InetAddress.getByName(from), 0);
        socket.setSoTimeout(30_000);
        sockets.add(socket);
        return socket;
    }

    @Test
    void keepsServingUnderManyUnauthenticatedConnections() throws Exception {
        Channel worker = swarm.worker("w1", manager);
        heartbeat(worker);
        long before = usedMemory();

        for (int i = 0; i < 2_000; i++) {
            try (Socket socket = new Socket("127.0.0.1", manager.endpoint.port())) {
                socket.getOutputStream().write((byte) (i % 2 == 0 ? 0x16 : 'x'));
            } catch (SocketException e) {
                // The server closed the connection before the write.
            }
        }

        heartbeat(worker);
        assertThat(usedMemory() - before).isLessThan(16 << 20);
        assertThat(log.list).hasSizeLessThan(3);
    }

    @Test
    void closesAnonymousConnectionsAfterMaxAge() {
        manager = swarm.manager("m2", limits(LONG, SHORT)).serve(new FakeRpcServices.Roots());
        ManagedChannel anonymous = swarm.anonymous(manager);
        for (int i = 0; i < 3; i++) {
            eventually("the anonymous client is served", () -> isServed(() -> getRoot(anonymous)));
            eventually(
                    "the anonymous connection is closed", () -> anonymous.getState(false) != ConnectivityState.READY);
        }

        assertThat(log.list).isEmpty();
    }

    @Test
    void limitsAnonymousConnections() {
        getRoot(swarm.anonymous(manager));
        getRoot(swarm.anonymous(manager));

        assertThatThrownBy(() -> getRoot(swarm.anonymous(manager)))
                // gRPC reports UNKNOWN if the connection closes while it is being established.
                .hasMessageMatching("(UNAVAILABLE|UNKNOWN: channel closed)(.|\\n)*");
        assertThat(log.list).anyMatch(event -> event.getFormattedMessage().contains("without a certificate"));
        heartbeat(swarm.worker("w1", manager));
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket("127.0.0.1", manager.endpoint.port());
        socket.setSoTimeout(30_000);
        sockets.add(socket);
        return socket;
    }

    /** Reads any data, such as a TLS alert, until the server closes the connection. */
    private static boolean isClosedByPeer(Socket socket) throws IOException {
        try {
            InputStream in = socket.getInputStream();
            while (in.read() >= 0) {
                continue;
            }
            return true;
        } catch (SocketException e) {
            return true;
        }
    }

    private static void heartbeat(Channel channel) {
        DispatcherGrpc.newBlockingStub(channel).heartbeat(HeartbeatRequest.getDefaultInstance());
    }

    private static void getRoot(Channel channel) {
        CAGrpc.newBlockingStub(channel).getRootCACertificate(GetRootCACertificateRequest.getDefaultInstance());
    }

    private static boolean isServed(Runnable call) {
        try {
            call.run();
            return true;
        } catch (StatusRuntimeException refused) {
            return false;
        }
    }

    private static long usedMemory() {
        System.gc();
        Runtime runtime = Runtime.getRuntime();
        return runtime.totalMemory() - runtime.freeMemory();
    }
}
