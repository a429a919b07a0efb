package org.skep.rpc.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Attributes;
import io.grpc.Channel;
import io.grpc.Grpc;
import io.grpc.Server;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.skep.api.SkepException;
import org.skep.api.testing.Eventually;
import org.skep.api.testing.TestAuthority;
import org.skep.api.testing.TestCredentials;
import org.skep.api.testing.ThrottlingProxy;
import org.skep.daemon.DaemonInstance;
import org.skep.daemon.Endpoint;
import org.skep.daemon.KnownManagers;
import org.skep.protocol.DispatcherGrpc;
import org.skep.protocol.HeartbeatRequest;
import org.skep.protocol.HeartbeatResponse;
import org.skep.protocol.SessionMessage;
import org.skep.protocol.SessionRequest;
import org.skep.protocol.file.FilePiece;
import org.skep.protocol.file.FileRequest;
import org.skep.protocol.file.FilesGrpc;
import org.skep.rpc.testing.TestManagers;
import org.skep.rpc.transport.RpcThreads;
import org.skep.rpc.transport.TlsContexts;

@Timeout(60)
@Tag("slow")
class ManagerConnectionsTest {

    private final TestAuthority authority = new TestAuthority();
    private final TestCredentials manager =
            new TestCredentials(authority.root(), authority.issue("m1", true, "cluster"));
    private final RpcThreads threads = new RpcThreads();
    private final TestManagers known = new TestManagers();
    private final Endpoint endpoint = new Endpoint("127.0.0.1", freePort());
    private final List<ManagerConnections> all = new ArrayList<>();
    private final ManagerConnections connections = connections(Duration.ofMinutes(1));
    private final List<Server> servers = new ArrayList<>();
    private final List<SocketAddress> opened = new CopyOnWriteArrayList<>();
    private final List<SocketAddress> terminated = new CopyOnWriteArrayList<>();

    /** @param readTimeout the connection is closed if the manager sends nothing for this long */
    private ManagerConnections connections(Duration readTimeout) {
        TestCredentials worker = new TestCredentials(authority.root(), authority.issue("w1", false, "cluster"));
        ManagerConnections made =
                new ManagerConnections(threads, worker, known, new DaemonInstance("one"), readTimeout);
        all.add(made);
        return made;
    }

    @AfterEach
    void close() throws InterruptedException {
        for (ManagerConnections each : all) {
            each.close();
        }
        for (Server server : servers) {
            server.shutdownNow().awaitTermination(60, TimeUnit.SECONDS);
        }
        threads.close();
    }

    @Test
    void failsFastAndReconnectsWhenManagerStarts() {
        Channel channel = connections.to(endpoint);
        for (int i = 0; i < 3; i++) {
            assertUnavailable(channel);
        }
        serve(Duration.ofHours(1));
        heartbeat(channel);

        servers.get(0).shutdownNow();
        awaitTermination(servers.get(0));
        assertUnavailable(channel);
        serve(Duration.ofHours(1));
        heartbeat(channel);
    }

    @Test
    void findsManagersByNodeId() {
        serve(Duration.ofHours(1));
        known.update(List.of(new KnownManagers.Manager("m1", endpoint)));

        heartbeat(connections.to("m1"));

        assertThatThrownBy(() -> connections.to("m2"))
                .isInstanceOfSatisfying(
                        SkepException.class, e -> assertThat(e.code()).isEqualTo("NOT_FOUND"));
    }

    @Test
    void keepsIdleConnectionToResponsiveManager() throws Exception {
        serve(Duration.ofHours(1));
        Channel channel = connections(Duration.ofSeconds(4)).to(endpoint);
        heartbeat(channel);
        Iterator<SessionMessage> session = DispatcherGrpc.newBlockingStub(channel)
                .withDeadlineAfter(8, TimeUnit.SECONDS)
                .session(SessionRequest.getDefaultInstance());
        session.next();

        // Only keepalive probes are exchanged until the deadline.
        assertThatThrownBy(session::next).hasMessageStartingWith("DEADLINE_EXCEEDED");
    }

    @Test
    void closesConnectionToUnresponsiveManager() throws Exception {
        try (ThrottlingProxy path = new ThrottlingProxy(endpoint)) {
            serve(Duration.ofHours(1));
            Channel channel = connections(Duration.ofSeconds(4)).to(path.endpoint());
            Iterator<SessionMessage> session =
                    DispatcherGrpc.newBlockingStub(channel).session(SessionRequest.getDefaultInstance());
            session.next();
            path.freeze();

            assertUnavailable(session::next);
        }
    }

    @Test
    void downloadsFilesOverSecondConnectionAndClosesItAfterwards() {
        serve(Duration.ofHours(1));
        Channel channel = connections.to(endpoint);
        heartbeat(channel);
        SocketAddress first = opened.get(0);

        readFile(channel);
        assertThat(opened).hasSize(2);

        Eventually.eventually("a connection is closed", () -> !terminated.isEmpty());
        heartbeat(channel);
        assertThat(terminated).hasSize(1).doesNotContain(first);
        assertThat(opened).hasSize(2);

        readFile(channel);
        assertThat(opened).hasSize(3);
    }

    private static void readFile(Channel channel) {
        FilesGrpc.newBlockingStub(channel).read(FileRequest.getDefaultInstance());
    }

    private void serve(Duration pings) {
        try {
            servers.add(NettyServerBuilder.forAddress(new InetSocketAddress(endpoint.host(), endpoint.port()))
                    .sslContext(TlsContexts.server(manager.keyManager(), manager.trustManager(peer -> {})))
                    .channelFactory(NioServerSocketChannel::new)
                    .bossEventLoopGroup(threads.io())
                    .workerEventLoopGroup(threads.io())
                    .keepAliveTime(pings.toMillis(), TimeUnit.MILLISECONDS)
                    .addService(new FakeDispatcher())
                    .addService(new FakeFiles())
                    .addTransportFilter(new ConnectionRecorder())
                    .build()
                    .start());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void awaitTermination(Server server) {
        try {
            assertThat(server.awaitTermination(60, TimeUnit.SECONDS)).isTrue();
            threads.awaitSocketsClosed();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static void heartbeat(Channel channel) {
        DispatcherGrpc.newBlockingStub(channel).heartbeat(HeartbeatRequest.getDefaultInstance());
    }

    private void assertUnavailable(Channel channel) {
        assertUnavailable(() -> heartbeat(channel));
        // A call can fail before its connection's state has changed.
        threads.awaitSocketsClosed();
    }

    private static void assertUnavailable(Runnable call) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        failure -> assertThat(failure.getStatus().getCode())
                                .as(failure.getMessage())
                                .isEqualTo(Status.Code.UNAVAILABLE));
    }

    private static int freePort() {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private final class ConnectionRecorder extends ServerTransportFilter {
        @Override
        public Attributes transportReady(Attributes transport) {
            opened.add(transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
            return transport;
        }

        @Override
        public void transportTerminated(Attributes transport) {
            // A connection that ends during its handshake has no attributes.
            if (transport != null) {
                terminated.add(transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
            }
        }
    }

    private static final class FakeFiles extends FilesGrpc.FilesImplBase {
        @Override
        public void read(FileRequest request, StreamObserver<FilePiece> answer) {
            answer.onNext(FilePiece.getDefaultInstance());
            answer.onCompleted();
        }
    }

    /** Does not implement the keepalive service. Its UNIMPLEMENTED response counts as activity too. */
    private static final class FakeDispatcher extends DispatcherGrpc.DispatcherImplBase {
        @Override
        public void session(SessionRequest request, StreamObserver<SessionMessage> answer) {
            answer.onNext(SessionMessage.getDefaultInstance());
        }

        @Override
        public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatResponse> answer) {
            answer.onNext(HeartbeatResponse.getDefaultInstance());
            answer.onCompleted();
        }
    }
}
