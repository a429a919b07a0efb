package org.skep.dispatcher;

import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.osgi.service.component.propertytypes.ServiceRanking;
import org.osgi.service.condition.Condition;
import org.skep.api.node.Roles;
import org.skep.api.node.SwarmMembership;
import org.skep.daemon.DaemonInstance;
import org.skep.daemon.NodeAddresses;
import org.skep.dispatcher.assignment.TaskStatusWriter;
import org.skep.dispatcher.assignment.VolumeStatusWriter;
import org.skep.dispatcher.liveness.HostFailureDetector;
import org.skep.dispatcher.liveness.HostProbe;
import org.skep.dispatcher.liveness.RemoteProbes;
import org.skep.dispatcher.liveness.TcpProbe;
import org.skep.dispatcher.logbroker.LogSubscriptions;
import org.skep.dispatcher.registry.SessionRegistry;
import org.skep.dispatcher.session.NodeSession;
import org.skep.dispatcher.session.SessionPeer;
import org.skep.dispatcher.stream.LocalMessageStream;
import org.skep.dispatcher.topology.NetworkTopology;
import org.skep.files.SwarmFiles;
import org.skep.protocol.AssignmentsMessage;
import org.skep.protocol.LogMessage;
import org.skep.protocol.LogSelector;
import org.skep.protocol.LogSubscriptionOptions;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.SessionMessage;
import org.skep.protocol.SubscriptionMessage;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.reach.ToNode;
import org.skep.protocol.session.Dispatcher;
import org.skep.protocol.session.LogBroker;
import org.skep.protocol.session.MessageSink;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.protocol.session.SessionListener;
import org.skep.protocol.session.WorkerSession;
import org.skep.rpc.Connections;
import org.skep.store.Consensus;
import org.skep.store.Consensus.Member;
import org.skep.store.Kind;
import org.skep.store.Store;
import org.skep.store.loop.Loop;
import org.skep.store.loop.Loops;
import org.skep.store.loop.StoreLoop;

/**
 * The dispatcher on the leader. The dispatcher serves node sessions, log subscriptions and requests to nodes, such as
 * exec and stats ({@link NodeRequestBroker}). The leader's own agent calls the dispatcher directly instead of using gRPC.
 */
@Component(service = {Dispatcher.class, LogBroker.class, NodeRequestBroker.class, LeaderDispatcher.class})
@SatisfyingConditionTarget("(" + Condition.CONDITION_ID + "=" + Roles.LEADER + ")")
@ServiceRanking(100)
public final class LeaderDispatcher implements Dispatcher, LogBroker, NodeRequestBroker {

    private final Store store;
    private final Loop loop;
    private final TcpProbe probe = new TcpProbe();
    private final NetworkTopology topology = new NetworkTopology();
    private final LogSubscriptions logs;
    private final SessionRegistry sessions;
    private final TaskStatusWriter statuses;
    private final VolumeStatusWriter volumes;
    private final RemoteSessionHandler sessionHandler;
    private final NodeRequests nodeRequests;
    private final AtomicReference<NodeSession> localSession = new AtomicReference<>();
    private volatile Optional<NodeAddresses> addresses = Optional.empty();
    private volatile Optional<Consensus> consensus = Optional.empty();
    private volatile Optional<Connections> connections = Optional.empty();
    private volatile Optional<SwarmFiles> files = Optional.empty();
    private volatile String daemonInstanceId = "";
    private StoreLoop storeLoop;

    @Activate
    public LeaderDispatcher(@Reference Store store, @Reference Loops loops, @Reference SwarmMembership membership) {
        this(store, loops, membership, Optional.empty());
    }

    LeaderDispatcher(Store store, Loops loops, SwarmMembership membership, Optional<HostProbe> hostProbe) {
        this.store = store;
        loop = loops.open("skep-dispatcher");
        logs = new LogSubscriptions(store, loop);
        statuses = new TaskStatusWriter(store, loop, membership.nodeId());
        volumes = new VolumeStatusWriter(store);
        RemoteProbes remote = new RemoteProbes(membership.nodeId(), this::managers, () -> connections);
        sessions = new SessionRegistry(
                store,
                topology,
                logs,
                new HostFailureDetector(hostProbe.orElse(probe), remote),
                this::managers,
                this::barrier);
        sessionHandler = new RemoteSessionHandler(loop, store, sessions, logs);
        nodeRequests = new NodeRequests(store, loop, sessions);
    }

    @Activate
    public void start() {
        storeLoop = new StoreLoop(
                loop,
                store,
                EnumSet.of(
                        Kind.TASK,
                        Kind.NODE,
                        Kind.NETWORK,
                        Kind.CLUSTER,
                        Kind.CONFIG,
                        Kind.SECRET,
                        Kind.SERVICE,
                        Kind.PLUGIN_RESOURCE),
                sessions);
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void setConsensus(Consensus value) {
        consensus = Optional.of(value);
    }

    void unsetConsensus(Consensus value) {
        consensus = consensus.filter(present -> present != value);
    }

    private CompletionStage<Void> barrier() {
        return consensus.map(Consensus::barrier).orElseGet(() -> CompletableFuture.completedStage(null));
    }

    private List<Member> managers() {
        return consensus.map(present -> present.status().members()).orElse(List.of());
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    public void setConnections(Connections value) {
        connections = Optional.of(value);
    }

    void unsetConnections(Connections value) {
        connections = connections.filter(present -> present != value);
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void setFiles(SwarmFiles value) {
        files = Optional.of(value);
    }

    void unsetFiles(SwarmFiles value) {
        files = files.filter(present -> present != value);
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void setInstance(DaemonInstance value) {
        daemonInstanceId = value.id();
    }

    void unsetInstance(DaemonInstance value) {
        // Keep the ID: it still identifies this daemon.
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void setAddresses(NodeAddresses value) {
        addresses = Optional.of(value);
        NodeSession session = localSession.get();
        if (session != null) {
            loop.execute(() -> sessions.updateDescription(session, session.description(), localPeer()));
        }
    }

    void unsetAddresses(NodeAddresses value) {
        addresses = addresses.filter(present -> present != value);
    }

    private SessionPeer localPeer() {
        return new SessionPeer(
                daemonInstanceId,
                addresses.map(present -> present.advertise().host()).orElse(""),
                addresses.map(present -> present.advertise().toString()).orElse(""),
                true);
    }

    /** Returns the handler for the sessions of remote nodes. */
    public RemoteSessionHandler sessionHandler() {
        return sessionHandler;
    }

    TaskStatusWriter statuses() {
        return statuses;
    }

    VolumeStatusWriter volumes() {
        return volumes;
    }

    public LogSubscriptions logs() {
        return logs;
    }

    public NodeRequests nodeRequests() {
        return nodeRequests;
    }

    @Override
    public WorkerSession open(String nodeId, NodeDescription description, SessionListener listener) {
        NodeSession session = new NodeSession(
                nodeId,
                topology,
                localPeer(),
                description,
                new LocalMessageStream<SessionMessage>(listener::session, reason -> listener.closed(reason.reason())),
                loop.now());
        session.setAssignmentStream(new LocalMessageStream<AssignmentsMessage>(listener::assignments, reason -> {}));
        session.setSubscriptionStream(
                new LocalMessageStream<SubscriptionMessage>(listener::subscription, reason -> {}));
        session.setRequestStream(new LocalMessageStream<ReachRequest>(listener::reach, reason -> {}));
        localSession.set(session);
        loop.execute(() -> sessions.openSession(session));
        return new LocalWorkerSession(session, loop, sessions, statuses, logs, nodeRequests, () -> files);
    }

    @Override
    public MessageSink<ToNode> ask(String nodeId, ReachRequest request, MessageSink<FromNode> responses) {
        return nodeRequests.ask(nodeId, request, responses);
    }

    @Override
    public LogBroker.Subscription subscribe(
            LogSelector selector,
            LogSubscriptionOptions options,
            Consumer<LogMessage> lines,
            Consumer<String> warnings,
            Consumer<List<String>> end) {
        return logs.subscribe(selector, options, lines, warnings, end);
    }

    @Deactivate
    void close() throws InterruptedException {
        storeLoop.close();
        loop.close();
        probe.close();
        statuses.close();
        sessions.close();
        nodeRequests.close();
        logs.close();
    }
}
