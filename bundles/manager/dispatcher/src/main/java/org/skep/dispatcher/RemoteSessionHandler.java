package org.skep.dispatcher;

import io.grpc.Status;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.skep.dispatcher.logbroker.LogSubscriptions;
import org.skep.dispatcher.registry.SessionRegistry;
import org.skep.dispatcher.session.DisconnectNotice;
import org.skep.dispatcher.session.HeartbeatTimeouts;
import org.skep.dispatcher.session.NodeSession;
import org.skep.dispatcher.session.SessionPeer;
import org.skep.dispatcher.stream.CloseReason;
import org.skep.dispatcher.stream.MessageStream;
import org.skep.protocol.AssignmentsMessage;
import org.skep.protocol.HeartbeatResponse;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.SessionMessage;
import org.skep.protocol.SubscriptionMessage;
import org.skep.protocol.Times;
import org.skep.protocol.reach.ReachRequest;
import org.skep.store.Store;
import org.skep.store.loop.Loop;

/**
 * Handles the session calls of remote nodes. Thread-safe: everything except heartbeats is passed to the dispatcher
 * loop.
 */
public final class RemoteSessionHandler {

    /** Spreads the heartbeats of many nodes over time. */
    private static final double JITTER = 0.1;

    private final Loop loop;
    private final Store store;
    private final SessionRegistry sessions;
    private final LogSubscriptions logs;

    public RemoteSessionHandler(Loop loop, Store store, SessionRegistry sessions, LogSubscriptions logs) {
        this.loop = loop;
        this.store = store;
        this.sessions = sessions;
        this.logs = logs;
    }

    public void openSession(
            String nodeId,
            String sessionId,
            NodeDescription description,
            SessionPeer peer,
            MessageStream<SessionMessage> stream) {
        loop.execute(() -> sessions.openRemote(nodeId, sessionId, description, peer, stream));
    }

    public void closeSession(String nodeId, MessageStream<SessionMessage> stream) {
        loop.execute(() -> sessions.onStreamClosed(nodeId, stream));
    }

    /**
     * Records a call from the node and returns its session.
     *
     * @throws io.grpc.StatusRuntimeException if the node has no session or a different one
     */
    public NodeSession recordContact(String nodeId, String sessionId) {
        NodeSession session = recordContact(nodeId);
        if (!session.id().equals(sessionId)) {
            throw Status.INVALID_ARGUMENT
                    .withDescription("node " + nodeId + " has another session")
                    .asRuntimeException();
        }
        return session;
    }

    /** Records a call that carries no session ID, and returns the node's session. */
    public NodeSession recordContact(String nodeId) {
        Optional<NodeSession> session = sessions.find(nodeId);
        if (session.isEmpty()) {
            throw Status.NOT_FOUND
                    .withDescription("node " + nodeId + " has no session")
                    .asRuntimeException();
        }
        session.get().recordContact(loop.now());
        return session.get();
    }

    public void onDisconnectNotice(String nodeId, String sessionId, DisconnectNotice notice) {
        loop.execute(() -> sessions.onDisconnectNotice(nodeId, sessionId, notice));
    }

    /** Returns the response that tells the node when to send its next heartbeat. */
    public HeartbeatResponse nextHeartbeat() {
        Duration period = HeartbeatTimeouts.of(store.view()).heartbeat();
        double factor = ThreadLocalRandom.current().nextDouble(1 - JITTER, 1 + JITTER);
        return HeartbeatResponse.newBuilder()
                .setPeriod(Times.duration(Duration.ofNanos((long) (period.toNanos() * factor))))
                .build();
    }

    public void openAssignments(NodeSession session, MessageStream<AssignmentsMessage> stream) {
        loop.execute(() -> {
            if (session.isOpen()) {
                session.setAssignmentStream(stream);
                session.flush(store.view());
            } else {
                stream.end(CloseReason.replaced());
            }
        });
    }

    public void closeAssignments(NodeSession session, MessageStream<AssignmentsMessage> stream) {
        loop.execute(() -> session.removeAssignmentStream(stream));
    }

    public void openSubscriptions(NodeSession session, MessageStream<SubscriptionMessage> stream) {
        loop.execute(() -> {
            if (session.acceptsRemoteStreams()) {
                session.setSubscriptionStream(stream);
                logs.onNodeConnected(session);
            } else {
                stream.end(CloseReason.replaced());
            }
        });
    }

    public void closeSubscriptions(NodeSession session, MessageStream<SubscriptionMessage> stream) {
        loop.execute(() -> {
            if (session.removeSubscriptionStream(stream)) {
                logs.onNodeDisconnected(session);
            }
        });
    }

    public void openRequests(NodeSession session, MessageStream<ReachRequest> stream) {
        loop.execute(() -> {
            if (session.acceptsRemoteStreams()) {
                session.setRequestStream(stream);
            } else {
                stream.end(CloseReason.replaced());
            }
        });
    }

    public void closeRequests(NodeSession session, MessageStream<ReachRequest> stream) {
        loop.execute(() -> session.removeRequestStream(stream));
    }

    /** Sends pending messages after one of the node's streams has become ready. */
    public void flush(String nodeId) {
        loop.execute(() -> sessions.find(nodeId).ifPresent(session -> session.flush(store.view())));
    }
}
