package org.skep.dispatcher.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.BindableService;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.daemon.Endpoint;
import org.skep.dispatcher.InProcessDispatcher.TestCaller;
import org.skep.dispatcher.RemoteSessionFixture;
import org.skep.protocol.NodeStatus.State;
import org.skep.protocol.probe.HostProbeRequest;
import org.skep.protocol.probe.HostProbeResponse;
import org.skep.protocol.probe.HostProbesGrpc;
import org.skep.rpc.Connections;

/** The leader asks the other managers to probe a host before it declares the node down early. */
class RemoteProbesTest extends RemoteSessionFixture {

    private final List<Server> servers = new ArrayList<>();
    private final Map<String, ManagedChannel> channels = new HashMap<>();
    private final List<String> probed = new ArrayList<>();
    private final Connections connections = new Connections() {
        @Override
        public Channel to(Endpoint manager) {
            throw new AssertionError("managers are called by node ID");
        }

        @Override
        public Channel to(String nodeId) {
            return channels.get(nodeId);
        }
    };

    @BeforeEach
    void connect() {
        // The link to n2 is broken, and m3 is the third manager.
        consensus.members = List.of(member("n1", true), member("n2", false), member("m3", true));
        leader.setConnections(connections);
    }

    @AfterEach
    void disconnect() {
        channels.values().forEach(ManagedChannel::shutdownNow);
        servers.forEach(Server::shutdownNow);
    }

    private void serve(String manager, BindableService... services) throws IOException {
        String name = InProcessServerBuilder.generateName();
        InProcessServerBuilder server = InProcessServerBuilder.forName(name).directExecutor();
        for (BindableService service : services) {
            server.addService(service);
        }
        servers.add(server.build().start());
        channels.put(
                manager, InProcessChannelBuilder.forName(name).directExecutor().build());
    }

    private BindableService reporting(boolean reached) {
        return new HostProbesGrpc.HostProbesImplBase() {
            @Override
            public void probe(HostProbeRequest request, StreamObserver<HostProbeResponse> response) {
                probed.add(request.getAddress());
                response.onNext(
                        HostProbeResponse.newBuilder().setReached(reached).build());
                response.onCompleted();
            }
        };
    }

    private void loseWorker() {
        sendHeartbeatsFor(open(daemon()), Duration.ofSeconds(3));
        silentHosts.add(WORKER);
    }

    private void assertDownAfter(String nodeId, int seconds) {
        loops.advance(Duration.ofSeconds(seconds).minusMillis(100));
        assertThat(node(nodeId).getStatus().getState()).isNotEqualTo(State.DOWN);
        loops.advance(Duration.ofMillis(200));
        assertThat(node(nodeId).getStatus().getState()).isEqualTo(State.DOWN);
    }

    @Test
    void marksNodeDownAfterOnePeriodWhenNoManagerReachesHost() throws IOException {
        serve("m3", reporting(false));
        loseWorker();

        assertDownAfter("n3", 5);
        assertThat(probed).containsOnlyOnce("10.0.0.7:2377");
    }

    @Test
    void allowsThreePeriodsWhenAnotherManagerReachesHost() throws IOException {
        consensus.members = List.of(member("n1", true), member("n2", true), member("m3", true));
        serve("n2", reporting(false));
        serve("m3", reporting(true));
        loseWorker();

        assertDownAfter("n3", 15);
    }

    @Test
    void managerWithoutProbeServiceDoesNotDelayDecision() throws IOException {
        serve("m3");
        loseWorker();

        assertDownAfter("n3", 5);
    }

    @Test
    void unresponsiveManagerDoesNotDelayDecision() throws IOException {
        serve("m3", new HostProbesGrpc.HostProbesImplBase() {
            @Override
            public void probe(HostProbeRequest request, StreamObserver<HostProbeResponse> response) {
                probed.add(request.getAddress());
            }
        });
        loseWorker();

        assertDownAfter("n3", 5);
        assertThat(probed).containsOnlyOnce("10.0.0.7:2377");
    }

    @Test
    void allowsThreePeriodsForManagerRestartingBehindBrokenLink() throws IOException {
        serve("m3", reporting(true));
        sendHeartbeatsFor(open(TestCaller.daemon("n2", "x")), Duration.ofSeconds(3));
        silentHosts.add(MANAGER);

        assertDownAfter("n2", 15);
    }

    @Test
    void allowsSixPeriodsForFormerLeaderBehindBrokenLink() throws IOException, InterruptedException {
        serve("m3", reporting(true));
        open(TestCaller.daemon("n2", "x"));
        silentHosts.add(MANAGER);
        connectionsOfNextLeader = Optional.of(connections);
        changeLeader();

        assertDownAfter("n2", 30);
    }

    @Test
    void probeServiceReportsReachableHost() throws Exception {
        HostProbeService service = new HostProbeService();
        try (ServerSocket host = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            serve("m3", service);
            RemoteProbes remote = new RemoteProbes("n1", () -> consensus.members, () -> Optional.of(connections));

            List<CompletableFuture<Boolean>> results =
                    remote.probe("n3", new Endpoint("127.0.0.1", host.getLocalPort()));

            assertThat(results).hasSize(1);
            assertThat(results.get(0).get(60, TimeUnit.SECONDS)).isTrue();
        } finally {
            service.close();
        }
    }
}
