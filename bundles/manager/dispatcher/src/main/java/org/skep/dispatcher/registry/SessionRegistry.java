package org.skep.dispatcher.registry;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.skep.dispatcher.assignment.DeliveredResources;
import org.skep.dispatcher.liveness.DownNodeTracker;
import org.skep.dispatcher.liveness.HostFailureDetector;
import org.skep.dispatcher.liveness.LivenessState;
import org.skep.dispatcher.liveness.SilenceTimer;
import org.skep.dispatcher.logbroker.LogSubscriptions;
import org.skep.dispatcher.session.DisconnectNotice;
import org.skep.dispatcher.session.HeartbeatTimeouts;
import org.skep.dispatcher.session.NodeSession;
import org.skep.dispatcher.session.SessionPeer;
import org.skep.dispatcher.stream.CloseReason;
import org.skep.dispatcher.stream.MessageStream;
import org.skep.dispatcher.topology.NetworkTopology;
import org.skep.protocol.Node;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.SessionMessage;
import org.skep.protocol.Task;
import org.skep.protocol.upgrade.PreviousRelease;
import org.skep.store.Change;
import org.skep.store.Consensus.Member;
import org.skep.store.Kind;
import org.skep.store.Store;
import org.skep.store.View;
import org.skep.store.loop.Reconciler;
import org.skep.store.loop.Timers;

/**
 * Registers nodes, holds the open sessions and sends store changes to the nodes. Confined to the dispatcher loop unless
 * noted.
 */
public final class SessionRegistry implements Reconciler {

    private final Store store;
    private final NetworkTopology topology;
    private final LogSubscriptions logs;
    private final LivenessState liveness;
    private final DownNodeTracker downNodes;
    private final DuplicateSessionResolver duplicateResolver = new DuplicateSessionResolver();
    private final RegistrationLimiter limiter = new RegistrationLimiter();
    private final Map<String, NodeSession> sessionsByNode = new ConcurrentHashMap<>();
    private final Set<NodeSession> pendingRegistrations = new LinkedHashSet<>();

    private Timers timers;

    /** @param managers the Raft members as the leader sees them; empty if unknown */
    public SessionRegistry(
            Store store,
            NetworkTopology topology,
            LogSubscriptions logs,
            HostFailureDetector hostDetector,
            Supplier<List<Member>> managers,
            Supplier<CompletionStage<Void>> barrier) {
        this.store = store;
        this.topology = topology;
        this.logs = logs;
        this.liveness = new LivenessState(hostDetector, managers);
        this.downNodes = new DownNodeTracker(store, liveness, barrier);
    }

    @Override
    public void attach(Timers loopTimers) {
        timers = loopTimers;
        downNodes.attach(loopTimers);
    }

    /** Returns the open session of a registered node. Thread-safe. */
    public Optional<NodeSession> find(String nodeId) {
        return Optional.ofNullable(sessionsByNode.get(nodeId)).filter(NodeSession::isOpen);
    }

    /**
     * Opens a session for a remote node, or updates the description in its current session.
     *
     * @param sessionId the session ID that the node sent, which may be stale
     */
    public void openRemote(
            String nodeId,
            String sessionId,
            NodeDescription description,
            SessionPeer peer,
            MessageStream<SessionMessage> stream) {
        downNodes.onRegistrationAttempt(nodeId);
        find(nodeId)
                .filter(session -> !session.peer().isDifferentDaemon(peer))
                .ifPresent(session -> session.recordContact(timers.now()));
        Optional<NodeSession> current =
                find(nodeId).filter(session -> session.id().equals(sessionId));
        if (!limiter.tryAcquire(nodeId, peer, current.isPresent(), timers.now())) {
            stream.end(CloseReason.rateLimited(nodeId));
            return;
        }
        if (current.isPresent() && !current.get().peer().isDifferentDaemon(peer)) {
            current.get().updateDescription(description, peer);
            current.get().setSessionStream(stream);
            queueRegistration(current.get());
        } else {
            openSession(new NodeSession(nodeId, topology, peer, description, stream, timers.now()));
        }
    }

    /** Opens a session without rate limiting. The leader's own agent calls this directly. */
    public void openSession(NodeSession session) {
        queueRegistration(session);
    }

    public void updateDescription(NodeSession session, NodeDescription description, SessionPeer peer) {
        if (session.isOpen()) {
            session.updateDescription(description, peer);
            queueRegistration(session);
        }
    }

    private void queueRegistration(NodeSession session) {
        pendingRegistrations.add(session);
        timers.after(Duration.ZERO, this::registerPending);
    }

    /** Ends the session that uses this stream of session messages. */
    public void onStreamClosed(String nodeId, MessageStream<SessionMessage> stream) {
        NodeSession session = sessionsByNode.get(nodeId);
        if (session != null && session.usesSessionStream(stream)) {
            session.abandon();
            onSessionClosed(session);
        }
        pendingRegistrations.removeIf(waiting -> waiting != session && waiting.usesSessionStream(stream));
        duplicateResolver.remove(stream);
    }

    /** Handles a closed session or a failed connection. The node may reconnect soon. */
    public void onSessionClosed(NodeSession session) {
        pendingRegistrations.remove(session);
        duplicateResolver.remove(session);
        if (!sessionsByNode.remove(session.nodeId(), session)) {
            return;
        }
        logs.onNodeDisconnected(session.nodeId());
        startGracePeriod(session);
        duplicateResolver.releaseForNode(session.nodeId()).forEach(this::queueRegistration);
    }

    /** Records why the node is about to close, or has just closed, its session. */
    public void onDisconnectNotice(String nodeId, String sessionId, DisconnectNotice notice) {
        Optional<NodeSession> current = find(nodeId);
        if (current.isEmpty()) {
            downNodes.restartGracePeriod(nodeId, grace(notice, HeartbeatTimeouts.of(store.view())));
        } else if (current.get().id().equals(sessionId)) {
            current.get().setDisconnectNotice(notice);
        }
    }

    private static Duration grace(DisconnectNotice notice, HeartbeatTimeouts timeouts) {
        return switch (notice) {
            case NONE -> timeouts.grace();
            case STOPPING -> timeouts.longGrace();
            case LEAVING -> Duration.ZERO;
        };
    }

    /**
     * Starts the grace period for a closed session. When a daemon exits, the daemon's host closes the connection at
     * once, so a node with recent contact is probably restarting. If the node had already stopped sending heartbeats
     * when the connection ended, the node's host may be down, and a shorter timeout can apply.
     */
    private void startGracePeriod(NodeSession session) {
        HeartbeatTimeouts timeouts = HeartbeatTimeouts.of(store.view());
        Duration silence = silence(session);
        if (session.disconnectNotice() == DisconnectNotice.NONE
                && silence.compareTo(timeouts.recentContactWindow()) > 0) {
            downNodes.startGracePeriod(
                    session.nodeId(), timeouts.grace(), silence, timeouts.hostDownTimeout(session.peer()));
        } else {
            downNodes.startGracePeriod(session.nodeId(), grace(session.disconnectNotice(), timeouts));
        }
    }

    /** Registers all pending sessions in one transaction. */
    private void registerPending() throws InterruptedException {
        if (pendingRegistrations.isEmpty()) {
            return;
        }
        List<NodeSession> batch = List.copyOf(pendingRegistrations);
        Set<String> existingNodeIds = store.update(tx -> {
            Set<String> found = new LinkedHashSet<>();
            for (NodeSession session : batch) {
                tx.nodes().get(session.nodeId()).ifPresent(node -> {
                    found.add(node.getId());
                    Node ready = session.toRegisteredNode(node);
                    if (!hasConflict(session) && !ready.equals(node)) {
                        tx.update(ready);
                    }
                });
            }
            return found;
        });
        batch.forEach(pendingRegistrations::remove);
        for (NodeSession session : batch) {
            if (!existingNodeIds.contains(session.nodeId())) {
                session.end(CloseReason.unknownNode(session.nodeId()));
            } else if (store.view()
                    .nodes()
                    .get(session.nodeId())
                    .filter(session::isRefused)
                    .isPresent()) {
                session.end(CloseReason.joinRefused(PreviousRelease.problem(session.description())));
            } else {
                activate(session);
            }
        }
    }

    /** Returns whether a different daemon has a session with the same node ID. */
    private boolean hasConflict(NodeSession session) {
        return find(session.nodeId())
                .filter(current -> current.peer().isDifferentDaemon(session.peer()))
                .isPresent();
    }

    private void activate(NodeSession session) {
        NodeSession previousSession = sessionsByNode.get(session.nodeId());
        View view = store.view();
        if (!session.isOpen()) {
            return;
        }
        if (previousSession == session) {
            session.flush(view);
            return;
        }
        if (hasConflict(session)) {
            duplicateResolver.add(session, timers.now());
            timers.after(HeartbeatTimeouts.of(view).recentContactWindow(), () -> resolveDuplicate(session));
            return;
        }
        sessionsByNode.put(session.nodeId(), session);
        session.recordContact(timers.now());
        downNodes.onSessionOpened(session.nodeId());
        if (previousSession != null) {
            previousSession.end(CloseReason.replaced());
            logs.onNodeDisconnected(session.nodeId());
        }
        session.resendAll(view);
        if (session.peer().local()) {
            logs.onNodeConnected(session);
        } else {
            liveness.probeUntilReachable(session.nodeId(), view, timers.now());
        }
    }

    private void resolveDuplicate(NodeSession session) {
        Optional<NodeSession> current = find(session.nodeId());
        switch (duplicateResolver.resolve(session, current)) {
            case OBSOLETE -> {}
            case DUPLICATE ->
                session.end(CloseReason.duplicate(
                        session.nodeId(), current.orElseThrow().peer().address()));
            case REPLACEMENT -> {
                current.ifPresent(dead -> {
                    dead.end(CloseReason.replaced());
                    onSessionClosed(dead);
                });
                queueRegistration(session);
            }
        }
    }

    @Override
    public void resync(View view) throws InterruptedException {
        topology.resync(view);
        // Resend everything to all sessions. This is cheap and ensures that no change is missed.
        sessionsByNode.values().forEach(session -> session.resendAll(view));
        downNodes.resync(view, sessionsByNode.keySet());
        logs.refresh(view);
        pendingRegistrations.addAll(duplicateResolver.releaseAll());
        if (!pendingRegistrations.isEmpty()) {
            timers.after(Duration.ZERO, this::registerPending);
        }
        checkHeartbeats();
    }

    /** Closes the sessions that have timed out, and schedules the next check. */
    private void checkHeartbeats() throws InterruptedException {
        Instant now = timers.now();
        liveness.tick(now);
        View view = store.view();
        HeartbeatTimeouts timeouts = HeartbeatTimeouts.of(view);
        for (NodeSession session : sessionsByNode.values()) {
            if (!session.peer().local() && hasTimedOut(session, view, now, timeouts)) {
                session.end(CloseReason.heartbeatTimeout(session.nodeId()));
                sessionsByNode.remove(session.nodeId(), session);
                logs.onNodeDisconnected(session.nodeId());
                downNodes.startGracePeriod(session.nodeId(), Duration.ZERO);
                duplicateResolver.releaseForNode(session.nodeId()).forEach(this::queueRegistration);
            }
        }
        downNodes.checkTimeouts(view);
        downNodes.storeProbeResults(view, sessionsByNode.keySet());
        timers.after(SilenceTimer.INTERVAL, this::checkHeartbeats);
    }

    /** The leader's own node sends no heartbeats, and is in contact for as long as its session is open. */
    private Duration silence(NodeSession session) {
        // Read the clock again: a heartbeat received since a check began would look like a clock jump.
        return session.peer().local() ? Duration.ZERO : liveness.elapsedSince(session.lastContact(), timers.now());
    }

    private boolean hasTimedOut(NodeSession session, View view, Instant now, HeartbeatTimeouts timeouts) {
        Duration silence = silence(session);
        if (silence.compareTo(timeouts.probeThreshold(session.peer())) < 0) {
            liveness.clearSuspicion(session.nodeId());
            liveness.probeUntilReachable(session.nodeId(), view, now);
            return false;
        }
        Duration timeout = timeouts.grace();
        if (liveness.hasRaftContact(session.nodeId())) {
            timeout = timeouts.longGrace();
        } else if (liveness.isHostDown(session.nodeId(), view, now)) {
            timeout = timeouts.hostDownTimeout(session.peer());
        }
        return silence.compareTo(timeout) >= 0;
    }

    @Override
    public void changed(View view, List<Change> changes) throws InterruptedException {
        Map<String, List<Change>> changesByNode = new HashMap<>();
        Set<NodeSession> sessionsToNotify = new LinkedHashSet<>();
        for (Change change : changes) {
            if (change.kind() == Kind.TASK) {
                Task task = (Task) Objects.requireNonNullElse(change.after(), change.before());
                if (sessionsByNode.containsKey(task.getNodeId())) {
                    changesByNode
                            .computeIfAbsent(task.getNodeId(), node -> new ArrayList<>())
                            .add(change);
                }
            } else if (DeliveredResources.isDelivered(change.before())
                    || DeliveredResources.isDelivered(change.after())) {
                sessionsByNode
                        .keySet()
                        .forEach(node -> changesByNode
                                .computeIfAbsent(node, id -> new ArrayList<>())
                                .add(change));
            } else if (change.kind() == Kind.CLUSTER) {
                sessionsToNotify.addAll(sessionsByNode.values());
            } else if (change.kind() == Kind.NODE) {
                nodeChanged(change, sessionsToNotify);
            }
        }
        sessionsToNotify.forEach(session -> session.sendSessionMessage(view));
        boolean topologyChanged = topology.changed(view, changes);
        for (String node : topologyChanged ? sessionsByNode.keySet() : changesByNode.keySet()) {
            find(node)
                    .ifPresent(
                            session -> session.assignmentsChanged(view, changesByNode.getOrDefault(node, List.of())));
        }
        logs.refresh(view);
    }

    private void nodeChanged(Change change, Set<NodeSession> sessionsToNotify) {
        NodeSession session = sessionsByNode.get(change.id());
        if (change.deleted()) {
            downNodes.onNodeRemoved(change.id());
            limiter.reset(change.id());
            if (session != null) {
                sessionsByNode.remove(change.id());
                session.end(CloseReason.nodeRemoved(change.id()));
                logs.onNodeDisconnected(change.id());
            }
            return;
        }
        if (managerChanged((Node) change.before(), (Node) change.after())) {
            sessionsToNotify.addAll(sessionsByNode.values());
        } else if (session != null && affectsSessionMessage((Node) change.before(), (Node) change.after())) {
            sessionsToNotify.add(session);
        }
        if (roleChanged((Node) change.before(), (Node) change.after())) {
            limiter.reset(change.id());
        }
        downNodes.nodeChanged((Node) change.after());
    }

    /** A role change makes the node register again, which must not count toward its rate limit. */
    private static boolean roleChanged(Node before, Node after) {
        return before != null && before.getRole() != after.getRole();
    }

    private static boolean managerChanged(Node before, Node after) {
        return before == null
                ? after.hasManagerStatus()
                : !before.getManagerStatus().equals(after.getManagerStatus());
    }

    private static boolean affectsSessionMessage(Node before, Node after) {
        return before == null
                || !before.toBuilder()
                        .clearMeta()
                        .clearStatus()
                        .build()
                        .equals(after.toBuilder().clearMeta().clearStatus().build());
    }

    /** Closes all sessions. Call this after the loop has stopped. */
    public void close() {
        Set<NodeSession> all = new LinkedHashSet<>(sessionsByNode.values());
        all.addAll(pendingRegistrations);
        all.addAll(duplicateResolver.releaseAll());
        sessionsByNode.clear();
        pendingRegistrations.clear();
        all.forEach(session -> session.end(CloseReason.leadershipLost()));
    }

    @Override
    public String toString() {
        return "dispatcher";
    }
}
