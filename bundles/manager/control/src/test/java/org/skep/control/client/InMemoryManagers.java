package org.skep.control.client;

import io.grpc.Channel;
import io.grpc.ServerInterceptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.skep.api.SkepException;
import org.skep.api.node.SwarmMembership;
import org.skep.control.access.Principal;
import org.skep.control.server.LocalControlFixture;
import org.skep.control.testing.FakeConsensus;
import org.skep.daemon.Endpoint;
import org.skep.daemon.ManagerStart;
import org.skep.protocol.Cluster;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.ManagerStatus;
import org.skep.protocol.Node;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeSpec;
import org.skep.rpc.Connections;
import org.skep.rpc.leader.LeaderTracker;
import org.skep.rpc.transport.RpcThreads;
import org.skep.store.Consensus;
import org.skep.store.testing.TestStore;

/** In-memory managers that share one store and call each other. */
public final class InMemoryManagers implements AutoCloseable {

    /** Longer than an election takes on a busy machine. */
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(60);

    private final Map<String, ManagerNode> all = new HashMap<>();
    private final TestStore store = new TestStore();
    private final Duration leaderTimeout;
    private final RpcThreads threads = new RpcThreads();

    /** One of the managers. */
    public final class ManagerNode {
        final String id;
        final FakeConsensus consensus;
        public final LocalControlFixture local;
        final SwarmMembership membership;
        final LocalNodeInfo node = new LocalNodeInfo();
        public final ControlClient control;
        final ControlClient withoutPrincipal;
        private final LeaderTracker leaders = new LeaderTracker(threads);
        private InProcessManagerServer server;

        private ManagerNode(String id, List<String> ids) {
            this.id = id;
            consensus = new FakeConsensus(id)
                    .members(ids.stream()
                            .map(other -> new Consensus.Member(other, true, true, 10))
                            .toArray(Consensus.Member[]::new))
                    .withLeader(Optional.empty());
            consensus.barriers(() -> consensus.status().leads()
                    ? CompletableFuture.completedFuture(null)
                    : CompletableFuture.failedStage(SkepException.state("NO_LEADER", "does not lead", "")));
            membership = new SwarmMembership(id, "cluster");
            local = new LocalControlFixture(membership, store, consensus);
            node.bindMembership(membership);
            node.bindManager(ManagerStart.JOIN);
            leaders.bindStore(store);
            leaders.bindConsensus(consensus);
            leaders.bindConnections(new Network());
            withoutPrincipal = new ControlClient(local.control(), node, leaders, leaderTimeout);
            control = withoutPrincipal.withDefault(Principal.DAEMON);
            server = new InProcessManagerServer(local.control());
        }

        /** Routes the calls from other managers through the interceptor. */
        void serve(ServerInterceptor answers) {
            server.close();
            server = new InProcessManagerServer(local.control(), answers);
        }

        /** Simulates the first step of a demotion, in which the node is still a manager. */
        void endConsensus() {
            leaders.unbindConsensus(consensus);
        }

        public void die() {
            server.die();
        }

        void revive() {
            server.close();
            server = new InProcessManagerServer(local.control());
        }
    }

    private final class Network implements Connections {
        @Override
        public Channel to(Endpoint manager) {
            return to(manager.host());
        }

        @Override
        public Channel to(String nodeId) {
            if (!all.containsKey(nodeId)) {
                throw SkepException.state("NOT_FOUND", "no manager " + nodeId + " is known", "");
            }
            return all.get(nodeId).server.channel();
        }
    }

    public InMemoryManagers(String... ids) {
        this(LEADER_TIMEOUT, ids);
    }

    /** @param leaderTimeout how long calls wait for a leader */
    public InMemoryManagers(Duration leaderTimeout, String... ids) {
        this.leaderTimeout = leaderTimeout;
        List<String> names = List.of(ids);
        store.write(tx -> tx.create(Cluster.newBuilder()
                .setId("cluster")
                .setFeatureLevel(FeatureLevel.KNOWN)
                .build()));
        names.forEach(id -> store.write(tx -> tx.create(Node.newBuilder()
                .setId(id)
                .setRole(NodeRole.NODE_ROLE_MANAGER)
                .setSpec(NodeSpec.newBuilder()
                        .setDesiredRole(NodeRole.NODE_ROLE_MANAGER)
                        .setMembership(NodeSpec.Membership.ACCEPTED))
                .setDescription(NodeDescription.newBuilder().setHostname("host-" + id))
                .setManagerStatus(ManagerStatus.newBuilder().setAddr(id + ":2377"))
                .build())));
        names.forEach(id -> all.put(id, new ManagerNode(id, names)));
    }

    public ManagerNode get(String id) {
        return all.get(id);
    }

    public TestStore store() {
        return store;
    }

    /** Makes all managers agree on the leader. */
    public void electLeader(String leader) {
        new ArrayList<>(all.values()).forEach(one -> setKnownLeader(one.id, Optional.of(leader)));
    }

    /** Makes one manager unreachable for all others. */
    void isolate(String lost) {
        for (ManagerNode one : new ArrayList<>(all.values())) {
            one.consensus.members(one.consensus.status().members().stream()
                    .map(member -> new Consensus.Member(
                            member.nodeId(),
                            member.voter(),
                            member.reachable() && !member.nodeId().equals(lost),
                            member.matchIndex()))
                    .toArray(Consensus.Member[]::new));
        }
    }

    /** Sets the leader according to one manager. */
    public void setKnownLeader(String id, Optional<String> leader) {
        ManagerNode one = get(id);
        if (leader.filter(id::equals).isPresent()) {
            one.local.becomeLeader();
        } else {
            one.local.becomeFollower();
        }
        one.consensus.withLeader(leader);
    }

    @Override
    public void close() {
        try {
            for (ManagerNode one : all.values()) {
                one.server.close();
                one.control.close();
            }
            threads.close();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
        store.close();
    }
}
