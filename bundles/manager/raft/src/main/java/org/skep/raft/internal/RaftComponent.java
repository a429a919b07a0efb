package org.skep.raft.internal;

import java.security.cert.CertificateException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jgroups.JChannel;
import org.jgroups.stack.Protocol;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.skep.api.node.NodeConfig;
import org.skep.api.node.NodeCredentials;
import org.skep.api.node.NodeIdentity;
import org.skep.api.node.SwarmMembership;
import org.skep.daemon.Daemon;
import org.skep.daemon.Endpoint;
import org.skep.daemon.KnownManagers;
import org.skep.daemon.ManagerStart;
import org.skep.daemon.NodeAddresses;
import org.skep.daemon.StateCipher;
import org.skep.protocol.NodeRole;
import org.skep.protocol.upgrade.PreviousRelease;
import org.skep.raft.net.HeartbeatProtocol;
import org.skep.raft.net.RaftChannelFactory;
import org.skep.store.Consensus;
import org.skep.store.ManagerStartListener;
import org.skep.store.Proposer;
import org.skep.store.StateMachine;
import org.skep.store.Store;
import org.skep.store.View;

/**
 * Runs Raft while this node is a manager. {@link Consensus} is registered the whole time, and {@link Proposer} while
 * this manager is the leader.
 */
@Component
@SatisfyingConditionTarget("(osgi.condition.id=skep.manager)")
public final class RaftComponent {

    private static final long DEFAULT_SNAPSHOT_INTERVAL = 10_000;

    private final BundleContext context;
    private final ProposerRegistration proposerRegistration;

    /** Creates the member on activation, because the member's constructor starts a thread. */
    private final Supplier<RaftMember> newMember;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile ManagerStartListener startListener;

    private RaftMember member;
    private ServiceRegistration<Consensus> consensus;

    @Activate
    public RaftComponent(
            BundleContext context,
            @Reference NodeConfig config,
            @Reference SwarmMembership membership,
            @Reference NodeAddresses addresses,
            @Reference KnownManagers managers,
            @Reference NodeCredentials credentials,
            @Reference StateCipher cipher,
            @Reference ManagerStart start,
            @Reference Store store,
            @Reference StateMachine state,
            @Reference Daemon daemon) {
        this.context = context;
        proposerRegistration = new ProposerRegistration(context);
        HeartbeatProtocol peers = new HeartbeatProtocol(membership.nodeId(), () -> endpoints(managers));
        newMember = () -> new RaftMember(
                config.stateDir().resolve("raft"),
                () -> snapshotInterval(store.view()),
                membership,
                start,
                new RaftMember.Network() {
                    @Override
                    public boolean isAllowed(String nodeId) {
                        return findRefusal(nodeId, store.view()).isEmpty();
                    }

                    @Override
                    public boolean mayLead(String nodeId) {
                        // After an upgrade with all hosts stopped, all stored versions are outdated.
                        return !isTooOld(nodeId, store.view()) || isTooOld(membership.nodeId(), store.view());
                    }

                    @Override
                    public HeartbeatProtocol peers() {
                        return peers;
                    }

                    @Override
                    public JChannel channel(Protocol consensus) throws Exception {
                        return RaftChannelFactory.create(
                                addresses, credentials, peer -> checkPeer(peer, store.view()), peers, consensus);
                    }
                },
                cipher,
                state,
                proposerRegistration,
                line -> fail(daemon, line));
    }

    private void fail(Daemon daemon, String line) {
        ManagerStartListener listener = startListener;
        if (listener == null || !listener.onFailure(line)) {
            daemon.fail(line);
        }
    }

    @Activate
    void start() {
        member = newMember.get();
        consensus = context.registerService(Consensus.class, member, null);
    }

    private static Map<Endpoint, String> endpoints(KnownManagers managers) {
        Map<Endpoint, String> endpoints = new HashMap<>();
        managers.all().forEach(manager -> endpoints.put(manager.address().raft(), manager.nodeId()));
        return endpoints;
    }

    private void checkPeer(NodeIdentity peer, View view) throws CertificateException {
        if (!peer.manager()) {
            throw new CertificateException("node " + peer.nodeId() + " is not a manager");
        }
        Optional<String> refusal = findRefusal(peer.nodeId(), view);
        if (refusal.isPresent()) {
            throw new CertificateException("node " + peer.nodeId() + " " + refusal.get());
        }
    }

    /**
     * A removal is final, but a role can change. Only the leader's store has the current roles: another manager's store
     * may list every current manager as a worker, and could then never catch up.
     */
    private Optional<String> findRefusal(String nodeId, View view) {
        if (isRemoved(nodeId, view)) {
            return Optional.of("was removed from the swarm");
        }
        return proposerRegistration.isLeader() && isWorker(nodeId, view)
                ? Optional.of("is no longer a manager")
                : Optional.empty();
    }

    private static boolean isRemoved(String nodeId, View view) {
        return view.cluster()
                .filter(cluster -> cluster.containsBlacklistedCertificates(nodeId))
                .isPresent();
    }

    private static boolean isWorker(String nodeId, View view) {
        return view.nodes()
                .get(nodeId)
                .filter(node -> node.getRole() != NodeRole.NODE_ROLE_MANAGER)
                .isPresent();
    }

    private static long snapshotInterval(View view) {
        return view.cluster()
                .map(cluster -> cluster.getSpec().getRaft().getSnapshotInterval())
                .filter(entries -> entries > 0)
                .orElse(DEFAULT_SNAPSHOT_INTERVAL);
    }

    /**
     * Unregisters the services on the calling thread before stopping the member. The calling thread may hold framework
     * locks, so unregistering on the Raft thread could deadlock.
     */
    @Deactivate
    void close() throws InterruptedException {
        consensus.unregister();
        proposerRegistration.close();
        member.stop();
    }

    /** Registers the {@link Proposer} service while this manager is the leader. */
    private static final class ProposerRegistration implements RaftMember.LeadershipListener {

        private final BundleContext context;
        private final AtomicReference<ServiceRegistration<Proposer>> registration = new AtomicReference<>();
        private volatile boolean closed;

        ProposerRegistration(BundleContext context) {
            this.context = context;
        }

        @Override
        public void onLeadershipGained(Proposer proposer) {
            if (!closed) {
                registration.set(context.registerService(Proposer.class, proposer, null));
            }
            if (closed) {
                unregister();
            }
        }

        @Override
        public void onLeadershipLost(Proposer proposer) {
            unregister();
        }

        boolean isLeader() {
            return registration.get() != null;
        }

        void close() {
            closed = true;
            unregister();
        }

        private void unregister() {
            ServiceRegistration<Proposer> current = registration.getAndSet(null);
            if (current != null) {
                current.unregister();
            }
        }
    }

    private static boolean isTooOld(String nodeId, View view) {
        return view.nodes()
                .get(nodeId)
                .filter(node -> PreviousRelease.isTooOld(node.getDescription()))
                .isPresent();
    }
}
