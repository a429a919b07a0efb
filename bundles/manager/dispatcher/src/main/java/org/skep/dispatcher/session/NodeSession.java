package org.skep.dispatcher.session;

import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.skep.dispatcher.assignment.AssignmentSet;
import org.skep.dispatcher.request.NodeRequest;
import org.skep.dispatcher.request.RequestQueue;
import org.skep.dispatcher.stream.CloseReason;
import org.skep.dispatcher.stream.LocalMessageStream;
import org.skep.dispatcher.stream.MessageStream;
import org.skep.dispatcher.text.TextSanitizer;
import org.skep.dispatcher.topology.NetworkTopology;
import org.skep.dispatcher.topology.PendingTopology;
import org.skep.protocol.AssignmentsMessage;
import org.skep.protocol.Ids;
import org.skep.protocol.Node;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.SessionMessage;
import org.skep.protocol.SubscriptionMessage;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.upgrade.PreviousRelease;
import org.skep.rules.StockEngine;
import org.skep.store.Change;
import org.skep.store.View;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's open session. Messages are sent from the dispatcher loop, and only while the node's streams are ready.
 * Unsent changes are merged instead of queued, so a slow node cannot cause an unbounded backlog.
 */
public final class NodeSession {

    private static final Logger LOG = LoggerFactory.getLogger(NodeSession.class);

    private final String id = Ids.random();
    private final String nodeId;
    private final NetworkTopology topology;
    private SessionPeer peer;
    private volatile NodeDescription description;
    private MessageStream<SessionMessage> sessionStream;
    private boolean sessionMessageDue;
    private Optional<AssignmentStream> assignments = Optional.empty();
    private Optional<MessageStream<SubscriptionMessage>> subscriptions = Optional.empty();
    private final Map<String, SubscriptionMessage> unsentSubscriptions = new LinkedHashMap<>();
    private final RequestQueue requests = new RequestQueue();
    private volatile Instant lastContact;
    private volatile boolean open = true;
    private DisconnectNotice disconnectNotice = DisconnectNotice.NONE;

    public NodeSession(
            String nodeId,
            NetworkTopology topology,
            SessionPeer peer,
            NodeDescription description,
            MessageStream<SessionMessage> sessionStream,
            Instant opened) {
        this.nodeId = nodeId;
        this.topology = topology;
        this.peer = peer;
        this.description = TextSanitizer.sanitize(description);
        this.sessionStream = sessionStream;
        this.lastContact = opened;
    }

    public String id() {
        return id;
    }

    public String nodeId() {
        return nodeId;
    }

    public SessionPeer peer() {
        return peer;
    }

    public NodeDescription description() {
        return description;
    }

    public boolean isOpen() {
        return open;
    }

    /**
     * Returns whether a remote call may attach a log or request stream to this session. Such calls carry no session ID,
     * so a late call from an abandoned remote session could otherwise replace a stream of the leader's own agent, and
     * the agent would not notice.
     */
    public boolean acceptsRemoteStreams() {
        return open && !(sessionStream instanceof LocalMessageStream);
    }

    /** Records a heartbeat or another call from the node. Thread-safe. */
    public void recordContact(Instant now) {
        lastContact = now;
    }

    public Instant lastContact() {
        return lastContact;
    }

    public DisconnectNotice disconnectNotice() {
        return disconnectNotice;
    }

    public void setDisconnectNotice(DisconnectNotice value) {
        disconnectNotice = value;
    }

    public void updateDescription(NodeDescription value, SessionPeer from) {
        description = TextSanitizer.sanitize(value);
        peer = from;
    }

    public boolean isTooOld() {
        return PreviousRelease.isTooOld(description);
    }

    /** Whether the node is too old, and has never had a session. A member keeps its session, for the sake of its tasks. */
    public boolean isRefused(Node node) {
        return isTooOld() && (!node.hasDescription() || node.getStatus().getJoinRefused());
    }

    /** Returns the node object, marked READY unless the node is refused, and updated with this session's description and addresses. */
    public Node toRegisteredNode(Node node) {
        NodeStatus.Builder status = node.getStatus().toBuilder()
                .setState(NodeStatus.State.READY)
                .clearMessage()
                .clearJoinRefused()
                .clearSince();
        if (!peer.address().isEmpty()) {
            status.setAddr(peer.address());
        }
        Node.Builder ready = node.toBuilder().setDescription(description).setStatus(status);
        if (isTooOld()) {
            // A node with a problem keeps its tasks, and gets no new tasks or volumes.
            ready.getDescriptionBuilder().setProblem(PreviousRelease.problem(description));
            if (isRefused(node)) {
                return ready.setStatus(status.setState(NodeStatus.State.DOWN)
                                .setMessage("the join was refused")
                                .setJoinRefused(true))
                        .build();
            }
        }
        if (node.getRole() == NodeRole.NODE_ROLE_MANAGER
                && !peer.managerAddress().isEmpty()) {
            ready.setManagerStatus(node.getManagerStatus().toBuilder().setAddr(peer.managerAddress()));
        }
        return ready.build();
    }

    /** Replaces the stream of session messages, and closes the old one. */
    public void setSessionStream(MessageStream<SessionMessage> messageStream) {
        MessageStream<SessionMessage> old = sessionStream;
        sessionStream = messageStream;
        sessionMessageDue = true;
        old.end(CloseReason.replaced());
    }

    public boolean usesSessionStream(MessageStream<SessionMessage> messageStream) {
        return sessionStream == messageStream;
    }

    /** Replaces the stream of assignments. The new stream starts with the full set. */
    public void setAssignmentStream(MessageStream<AssignmentsMessage> messageStream) {
        assignments.ifPresent(old -> old.messageStream.end(CloseReason.replaced()));
        boolean takesResources = !isTooOld()
                && !StockEngine.runsOn(
                        Node.newBuilder().setDescription(description).build());
        assignments = Optional.of(new AssignmentStream(nodeId, takesResources, topology, messageStream));
    }

    public void removeAssignmentStream(MessageStream<AssignmentsMessage> messageStream) {
        assignments = assignments.filter(stream -> stream.messageStream != messageStream);
    }

    public void setSubscriptionStream(MessageStream<SubscriptionMessage> messageStream) {
        subscriptions.ifPresent(old -> old.end(CloseReason.replaced()));
        subscriptions = Optional.of(messageStream);
        unsentSubscriptions.clear();
    }

    /** @return whether this was the current subscription stream */
    public boolean removeSubscriptionStream(MessageStream<SubscriptionMessage> messageStream) {
        boolean wasCurrent = subscriptions.filter(messageStream::equals).isPresent();
        if (wasCurrent) {
            subscriptions = Optional.empty();
            unsentSubscriptions.clear();
        }
        return wasCurrent;
    }

    public void setRequestStream(MessageStream<ReachRequest> messageStream) {
        requests.setStream(messageStream);
    }

    public void removeRequestStream(MessageStream<ReachRequest> messageStream) {
        requests.removeStream(messageStream);
    }

    /** Returns whether the node has a request stream. A stock Docker Engine has none. */
    public boolean acceptsRequests() {
        return requests.hasStream();
    }

    /** Sends a request to the node. The request fails when this session ends. */
    public void sendRequest(NodeRequest request) {
        requests.add(request);
        runOrClose(requests::flush);
        if (!open) {
            requests.failAll(displayName());
        }
    }

    private String displayName() {
        String host = description.getHostname();
        return host.isEmpty() ? nodeId : host + " (" + nodeId + ")";
    }

    public void sendSessionMessage(View view) {
        sessionMessageDue = true;
        flush(view);
    }

    /**
     * Sends changes to the node's tasks, to delivered resources and to the topology.
     *
     * @param changes changes to the tasks on this node and to delivered resources
     */
    public void assignmentsChanged(View view, Collection<Change> changes) {
        assignments.ifPresent(stream -> stream.changed(changes));
        // Most topology changes in a large swarm do not concern this node.
        if (assignments.filter(AssignmentStream::hasUnsentChanges).isPresent()) {
            flush(view);
        }
    }

    /** Sends the session message and the full set of assignments again. */
    public void resendAll(View view) {
        sessionMessageDue = true;
        assignments.ifPresent(AssignmentStream::reset);
        flush(view);
    }

    public void sendSubscription(SubscriptionMessage message) {
        boolean cancelledBeforeSent = message.getClose() && unsentSubscriptions.remove(message.getId()) != null;
        if (!cancelledBeforeSent) {
            unsentSubscriptions.put(message.getId(), message);
        }
        runOrClose(this::flushSubscriptions);
    }

    /** Sends pending messages while the streams are ready. */
    public void flush(View view) {
        runOrClose(() -> {
            Optional<Node> node = view.nodes().get(nodeId);
            if (sessionMessageDue && node.isPresent() && sessionStream.isReady()) {
                sessionMessageDue = false;
                sessionStream.send(SessionMessages.of(id, node.get(), view));
            }
            assignments.ifPresent(stream -> stream.flush(view));
            flushSubscriptions();
            requests.flush();
        });
    }

    private void flushSubscriptions() {
        while (!unsentSubscriptions.isEmpty()
                && subscriptions.filter(MessageStream::isReady).isPresent()) {
            String oldestId = unsentSubscriptions.keySet().iterator().next();
            subscriptions.get().send(unsentSubscriptions.remove(oldestId));
        }
    }

    /**
     * Runs a step that sends messages. If the step fails, closes this session and leaves the other sessions unaffected.
     */
    private void runOrClose(Runnable step) {
        if (!open) {
            return;
        }
        try {
            step.run();
        } catch (RuntimeException e) {
            LOG.error("Failed to send a message to node {}: {}", nodeId, e.getMessage(), e);
            end(CloseReason.sendFailed());
        }
    }

    /** Marks the session as closed without notifying the node, which has disconnected. */
    public void abandon() {
        open = false;
        requests.failAll(displayName());
    }

    public void end(CloseReason reason) {
        if (!open) {
            return;
        }
        open = false;
        requests.failAll(displayName());
        try {
            requests.end(reason);
            subscriptions.ifPresent(messageStream -> messageStream.end(reason));
            assignments.ifPresent(stream -> stream.messageStream.end(reason));
            sessionStream.end(reason);
        } catch (RuntimeException e) {
            LOG.error("Failed to close the session of node {}: {}", nodeId, e.getMessage(), e);
        }
    }

    /** One stream of assignments; its messages are numbered from one. */
    private static final class AssignmentStream {
        private final MessageStream<AssignmentsMessage> messageStream;
        private final PendingTopology pendingTopology;
        private final AssignmentSet assignments;
        private final Map<String, Change> unsentChanges = new HashMap<>();
        private boolean fullSetSent;

        AssignmentStream(
                String nodeId,
                boolean takesResources,
                NetworkTopology topology,
                MessageStream<AssignmentsMessage> messageStream) {
            this.messageStream = messageStream;
            this.pendingTopology = new PendingTopology(nodeId, topology);
            this.assignments = new AssignmentSet(nodeId, takesResources, pendingTopology);
        }

        void reset() {
            fullSetSent = false;
        }

        void changed(Collection<Change> changes) {
            if (!fullSetSent) {
                return;
            }
            pendingTopology.onTopologyChanged();
            for (Change change : changes) {
                unsentChanges.merge(change.id(), change, AssignmentStream::merge);
            }
            // Drop the tasks that were created and deleted before the node received them.
            unsentChanges
                    .values()
                    .removeIf(change ->
                            change.before() == null && change.after() == null && !assignments.wasSent(change.id()));
        }

        boolean hasUnsentChanges() {
            return !unsentChanges.isEmpty() || pendingTopology.hasUpdates();
        }

        private static Change merge(Change earlier, Change later) {
            return new Change(later.kind(), later.id(), earlier.before(), later.after());
        }

        void flush(View view) {
            if (!fullSetSent && messageStream.isReady()) {
                fullSetSent = true;
                unsentChanges.clear();
                messageStream.send(assignments.complete(view));
            }
            while ((hasUnsentChanges() || assignments.hasNodeConfigChanges(view)) && messageStream.isReady()) {
                Optional<AssignmentsMessage> message = assignments.incremental(view, unsentChanges.values());
                unsentChanges.clear();
                message.ifPresent(messageStream::send);
            }
        }
    }
}
