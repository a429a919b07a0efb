package org.skep.pki.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.SkepException;
import org.skep.api.node.NodeCredentials;
import org.skep.api.node.NodeIdentity;
import org.skep.daemon.Endpoint;
import org.skep.pki.JoinToken;
import org.skep.pki.NodeKeys.State;
import org.skep.pki.RootRotation;
import org.skep.pki.UnlockKey;
import org.skep.pki.authority.LeaderCa;
import org.skep.pki.authority.ManagerCa;
import org.skep.pki.x509.CertificateAuthority;
import org.skep.pki.x509.KeyAlgorithms;
import org.skep.pki.x509.RootCertificates;
import org.skep.protocol.CAGrpc;
import org.skep.protocol.Cluster;
import org.skep.protocol.GetRootCACertificateRequest;
import org.skep.protocol.GetRootCACertificateResponse;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.RootCA;
import org.skep.rpc.RemoteErrors;
import org.skep.rpc.RpcCaller;
import org.skep.rpc.client.CertificateChannels;
import org.skep.rpc.transport.RpcThreads;
import org.skep.rpc.transport.TlsContexts;
import org.skep.store.Kind;
import org.skep.store.loop.ThreadLoops;
import org.skep.store.testing.ManualLoops;
import org.skep.store.testing.TestStore;

/** Tests joining and renewal over real TLS connections, with the system clock. */
final class CaOverTlsTest {

    private static final String CLUSTER = "zyxwvutsrqponmlkjihgfedcb";
    private static final String FIRST = "0123456789abcdefghijklmno";

    @TempDir
    Path directory;

    private final Clock clock = Clock.systemUTC();
    private final RpcThreads threads = new RpcThreads();
    private final List<Server> servers = new ArrayList<>();
    private final TestStore store = new TestStore();
    private final RootCA root = RootRotation.found(clock.instant().minus(Duration.ofDays(30)));
    private final UnlockKey lock = UnlockKey.random();
    private LeaderCa ca;

    @BeforeEach
    void start() {
        store.write(tx -> tx.create(Cluster.newBuilder()
                .setId(CLUSTER)
                .setRootCa(root)
                .addAllUnlockKeys(UnlockKey.replaced(List.of(), Optional.of(lock)))
                .build()));
        ca = new LeaderCa(store, new ThreadLoops());
        ca.start();
    }

    @AfterEach
    void stop() throws InterruptedException {
        for (Server server : servers) {
            server.shutdownNow().awaitTermination();
        }
        store.close();
        threads.close();
    }

    private LiveCredentials credentials(RootCA issuer, boolean manager, Duration life, Instant when) throws Exception {
        KeyPair keys = KeyAlgorithms.generate();
        return new LiveCredentials(
                new NodeCredential(
                        CertificateAuthority.of(issuer)
                                .issue(keys.getPublic(), new NodeIdentity(FIRST, manager, CLUSTER), life, when),
                        keys.getPrivate(),
                        RootCertificates.of(issuer.getCaCert().toByteArray())),
                clock);
    }

    private LiveCredentials manager() throws Exception {
        return credentials(root, true, Duration.ofHours(1), clock.instant());
    }

    private Endpoint serve(NodeCredentials credentials) throws IOException {
        return serve(credentials, new ManagerCa(store));
    }

    private Endpoint serve(NodeCredentials credentials, CAGrpc.CAImplBase roots) throws IOException {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .sslContext(TlsContexts.server(credentials.keyManager(), credentials.trustManager(peer -> {})))
                .addService(roots)
                .addService(ca)
                .intercept(new CallerInterceptor())
                .build()
                .start();
        servers.add(server);
        return new Endpoint("127.0.0.1", server.getPort());
    }

    /** A simplified version of the manager's interceptors. */
    private static final class CallerInterceptor implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            String address = String.valueOf(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
            Context context = new RpcCaller(
                            identity(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION)), address, "", "")
                    .in(Context.current());
            ServerCall<Q, A> translating = new ForwardingServerCall.SimpleForwardingServerCall<>(call) {
                @Override
                public void close(Status status, Metadata trailers) {
                    if (status.getCause() instanceof SkepException error) {
                        super.close(RemoteErrors.status(error), RemoteErrors.trailers(error));
                    } else {
                        super.close(status, trailers);
                    }
                }
            };
            return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(
                    Contexts.interceptCall(context, translating, headers, next)) {
                @Override
                public void onHalfClose() {
                    try {
                        super.onHalfClose();
                    } catch (SkepException e) {
                        translating.close(RemoteErrors.status(e), RemoteErrors.trailers(e));
                    }
                }
            };
        }

        private static Optional<NodeIdentity> identity(SSLSession session) {
            try {
                return Optional.of(NodeIdentity.of((X509Certificate) session.getPeerCertificates()[0]));
            } catch (SSLPeerUnverifiedException e) {
                return Optional.empty();
            } catch (CertificateException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    private NodeKeysFixture fixture() throws IOException {
        return new NodeKeysFixture(Files.createTempDirectory(directory, "node"));
    }

    /** Creates keys that connect to real managers and use the system clock. */
    private LocalNodeKeys node(NodeKeysFixture fixture, Endpoint manager) {
        fixture.managers.clear();
        fixture.managers.add(manager);
        return new LocalNodeKeys(
                new NodeKeyFiles(fixture.keys),
                fixture,
                clients(),
                fixture.known(),
                new ManualLoops(),
                clock,
                pause -> {},
                new Random(1));
    }

    private String token(NodeRole role) {
        return role == NodeRole.NODE_ROLE_MANAGER
                ? root.getJoinTokens().getManager()
                : root.getJoinTokens().getWorker();
    }

    private static NodeIdentity join(LocalNodeKeys node, Endpoint manager, String token) throws InterruptedException {
        return node.join(List.of(manager), token, NodeSpec.Availability.ACTIVE, false);
    }

    @Test
    void nodeJoinsRenewsAndIsPromoted() throws Exception {
        Endpoint manager = serve(manager());
        NodeKeysFixture fixture = fixture();
        LocalNodeKeys node = node(fixture, manager);
        NodeIdentity identity = join(node, manager, token(NodeRole.NODE_ROLE_WORKER));
        assertThat(identity.manager()).isFalse();
        assertThat(fixture.node.state()).isEqualTo(State.OPENABLE);

        store.write(tx -> tx.update(tx.nodes().get(identity.nodeId()).orElseThrow().toBuilder()
                .setRole(NodeRole.NODE_ROLE_MANAGER)
                .build()));
        assertThat(node.renew(true).manager()).isTrue();
        assertThat(fixture.node.state()).as("locked with the swarm's key").isEqualTo(State.LOCKED);
        node.close();
        node.unlock(lock.text());
    }

    @Test
    void managerJoins() throws Exception {
        Endpoint manager = serve(manager());
        assertThat(join(node(fixture(), manager), manager, token(NodeRole.NODE_ROLE_MANAGER))
                        .manager())
                .isTrue();
    }

    private void assertJoinRejected(Endpoint manager, String token, String code, String... words) throws Exception {
        NodeKeysFixture fixture = fixture();
        int nodes = store.view().nodes().size();
        assertThatThrownBy(() -> join(node(fixture, manager), manager, token))
                .isInstanceOfSatisfying(SkepException.class, e -> {
                    assertThat(e.line()).contains(words).doesNotContain("\n").doesNotContain(token);
                    assertThat(e.code()).isEqualTo(code);
                });
        assertThat(fixture.node.state()).isEqualTo(State.ABSENT);
        assertThat(store.view().nodes().size()).isEqualTo(nodes);
    }

    @Test
    void reportsUnreachableManager() throws Exception {
        assertJoinRejected(
                new Endpoint("127.0.0.1", 1), token(NodeRole.NODE_ROLE_WORKER), "UNREACHABLE", "Connection refused");
    }

    /** The name exceeds the DNS length limit, so no resolver is queried. */
    @Test
    void reportsUnknownHostName() throws Exception {
        assertJoinRejected(
                new Endpoint("nosuchhost" + "x".repeat(60) + ".invalid", 2377),
                token(NodeRole.NODE_ROLE_WORKER),
                "UNREACHABLE",
                "unknown host name");
    }

    @Test
    void rejectsInvalidToken() throws Exception {
        Endpoint manager = serve(manager());
        assertJoinRejected(
                manager,
                JoinToken.create(root.getCaCert().toByteArray()).text(),
                "INVALID_TOKEN",
                "a valid join token is necessary");
        assertJoinRejected(
                manager,
                RootRotation.found(clock.instant()).getJoinTokens().getWorker(),
                "WRONG_CA",
                "does not match the root CA of the manager at " + manager);
    }

    /** The server presents the correct root, which is public, but has no certificate issued by it. */
    @Test
    void rejectsManInTheMiddle() throws Exception {
        RootCA other = RootRotation.found(clock.instant());
        Endpoint manager = serve(credentials(other, true, Duration.ofHours(1), clock.instant()));
        assertJoinRejected(
                manager,
                token(NodeRole.NODE_ROLE_WORKER),
                "UNREACHABLE",
                "cannot establish a TLS connection to the manager at");
    }

    @Test
    void rejectsWorkerPosingAsManager() throws Exception {
        Endpoint manager = serve(credentials(root, false, Duration.ofHours(1), clock.instant()));
        assertJoinRejected(manager, token(NodeRole.NODE_ROLE_WORKER), "UNREACHABLE", "swarm-ca");
    }

    @Test
    void rejectsManagerWithExpiredCertificate() throws Exception {
        Instant yesterday = clock.instant().minus(Duration.ofDays(1));
        Endpoint manager = serve(credentials(root, true, Duration.ofHours(1), yesterday));
        assertJoinRejected(
                manager,
                token(NodeRole.NODE_ROLE_WORKER),
                "UNREACHABLE",
                "cannot establish a TLS connection",
                " expired at ",
                "and the current time is ",
                "compare the clocks of the two hosts");
    }

    @Test
    void rejectsManagerWhoseClockIsAhead() throws Exception {
        Instant tomorrow = clock.instant().plus(Duration.ofDays(1));
        Endpoint manager = serve(credentials(root, true, Duration.ofHours(1), tomorrow));
        assertJoinRejected(
                manager,
                token(NodeRole.NODE_ROLE_WORKER),
                "UNREACHABLE",
                "cannot establish a TLS connection",
                " is not valid before ",
                "and the current time is ",
                "compare the clocks of the two hosts");
    }

    @Test
    void rejectsMalformedRoot() throws Exception {
        Endpoint manager = serve(manager(), new CAGrpc.CAImplBase() {
            @Override
            public void getRootCACertificate(
                    GetRootCACertificateRequest request, StreamObserver<GetRootCACertificateResponse> observer) {
                observer.onNext(GetRootCACertificateResponse.getDefaultInstance());
                observer.onCompleted();
            }
        });
        assertJoinRejected(manager, token(NodeRole.NODE_ROLE_WORKER), "WRONG_CA", "does not match the root CA");
    }

    @Test
    void onlyManagersReceiveUnlockKey() throws Exception {
        Endpoint manager = serve(manager());
        NodeKeysFixture fixture = fixture();
        LocalNodeKeys node = node(fixture, manager);
        join(node, manager, token(NodeRole.NODE_ROLE_WORKER));
        NodeCredential worker = ((LiveCredentials) fixture.service(NodeCredentials.class)).credential();

        try (CaClient client = clients().connect(worker, manager)) {
            assertThatThrownBy(client::unlockKey).extracting("code").isEqualTo("PERMISSION_DENIED");
        }
    }

    private CertificateRenewer renewal(Endpoint manager) {
        return new CertificateRenewer(
                clients(), Optional::empty, () -> List.of(manager), clock, pause -> {}, new Random(1));
    }

    private CaClientFactory clients() {
        return new GrpcCaClientFactory(() -> new CertificateChannels(threads), clock);
    }

    @Test
    void removedNodeCannotRenew() throws Exception {
        Endpoint manager = serve(manager());
        NodeKeysFixture fixture = fixture();
        LocalNodeKeys node = node(fixture, manager);
        NodeIdentity identity = join(node, manager, token(NodeRole.NODE_ROLE_WORKER));
        Node object = store.view().nodes().get(identity.nodeId()).orElseThrow();
        store.write(tx -> tx.delete(Kind.NODE, object.getId()));
        NodeCredential removed = ((LiveCredentials) fixture.service(NodeCredentials.class)).credential();

        assertThatThrownBy(() -> renewal(manager).renew(removed, false))
                .extracting("code")
                .isEqualTo("NOT_FOUND");
    }

    @Test
    void expiredCertificateCannotConnect() throws Exception {
        Endpoint manager = serve(manager());
        NodeCredential expired = credentials(
                        root, false, Duration.ofHours(1), clock.instant().minus(Duration.ofDays(1)))
                .credential();
        assertThatThrownBy(() -> renewal(manager).renew(expired, false))
                .hasMessageContaining(manager.toString())
                .extracting("code")
                .isEqualTo("UNREACHABLE");
    }

    /** The node should move on to another manager. */
    @Test
    void timesOutQuicklyWhenHostIsDown() throws Exception {
        NodeCredential own =
                credentials(root, false, Duration.ofHours(1), clock.instant()).credential();
        List<SocketChannel> filling = new ArrayList<>();
        try (ServerSocket full = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            // Once the accept queue is full, connection attempts get no response, as with a powered-off host.
            for (int i = 0; i < 10; i++) {
                SocketChannel one = SocketChannel.open();
                filling.add(one);
                one.configureBlocking(false);
                one.connect(full.getLocalSocketAddress());
            }
            long start = System.nanoTime();
            try (CaClient client = clients().connect(own, new Endpoint("127.0.0.1", full.getLocalPort()))) {
                assertThatThrownBy(client::unlockKey).extracting("code").isEqualTo("UNREACHABLE");
            }
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(15));
        } finally {
            for (SocketChannel one : filling) {
                one.close();
            }
        }
    }
}
