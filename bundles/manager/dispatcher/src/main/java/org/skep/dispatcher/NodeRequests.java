package org.skep.dispatcher;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.dispatcher.registry.SessionRegistry;
import org.skep.dispatcher.request.NodeRequest;
import org.skep.dispatcher.session.NodeSession;
import org.skep.protocol.Ids;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.reach.ToNode;
import org.skep.protocol.session.MessageSink;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.protocol.upgrade.PreviousRelease;
import org.skep.store.Store;
import org.skep.store.loop.Loop;

/**
 * Tracks the open requests to nodes, such as exec and stats. Only the addressed node may respond, and a request ends
 * with the session on which it was sent. Each direction of a request is a {@link MessageSink} with flow
 * control. Thread-safe.
 */
public final class NodeRequests implements NodeRequestBroker {

    /** Long enough for a node to reconnect to another manager, or for a connected node to accept a request. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private final Store store;
    private final Loop loop;
    private final SessionRegistry sessions;
    private final Map<String, NodeRequest> active = new ConcurrentHashMap<>();
    private volatile boolean closed;

    public NodeRequests(Store store, Loop loop, SessionRegistry sessions) {
        this.store = store;
        this.loop = loop;
        this.sessions = sessions;
    }

    /** Sends a request to a node, and returns the sink for further messages to that node. */
    @Override
    public MessageSink<ToNode> ask(String nodeId, ReachRequest request, MessageSink<FromNode> responses) {
        ReachRequest withId = request.toBuilder().setId(Ids.random()).build();
        NodeRequest nodeRequest = new NodeRequest(
                nodeId,
                withId,
                responses,
                finished -> active.remove(finished.request().getId()));
        active.put(withId.getId(), nodeRequest);
        if (closed) {
            nodeRequest.fail(leadershipLost());
        }
        loop.execute(() -> dispatch(nodeRequest, CONNECT_TIMEOUT));
        loop.after(CONNECT_TIMEOUT.multipliedBy(2), () -> {
            if (!nodeRequest.isAccepted()) {
                nodeRequest.fail(unreachable(nodeId, "did not respond"));
            }
        });
        return nodeRequest.requesterSink();
    }

    private void dispatch(NodeRequest nodeRequest, Duration remaining) {
        if (nodeRequest.finished()) {
            return;
        }
        String nodeId = nodeRequest.nodeId();
        Optional<NodeSession> session = sessions.find(nodeId).filter(NodeSession::acceptsRequests);
        if (session.filter(NodeSession::isTooOld).isPresent()) {
            nodeRequest.fail(SkepException.state(
                    ErrorCodes.OLDER_VERSION,
                    "node " + displayName(nodeId) + " runs a version of Skep before " + PreviousRelease.VERSION,
                    PreviousRelease.UPGRADE_HINT));
        } else if (session.isPresent()) {
            session.get().sendRequest(nodeRequest);
        } else if (isDownOrRemoved(nodeId) || remaining.isNegative() || remaining.isZero()) {
            boolean connected = sessions.find(nodeId).isPresent();
            nodeRequest.fail(unreachable(nodeId, connected ? "does not support this request" : "is not connected"));
        } else {
            loop.after(POLL_INTERVAL, () -> dispatch(nodeRequest, remaining.minus(POLL_INTERVAL)));
        }
    }

    private boolean isDownOrRemoved(String nodeId) {
        return store.view()
                .nodes()
                .get(nodeId)
                .filter(node -> node.getStatus().getState() != NodeStatus.State.DOWN)
                .isEmpty();
    }

    private SkepException unreachable(String nodeId, String problem) {
        return SkepException.state(
                "NODE_UNREACHABLE",
                "node " + displayName(nodeId) + " " + problem,
                "run \"node ls\" to check the node's status");
    }

    String displayName(String nodeId) {
        String host = store.view()
                .nodes()
                .get(nodeId)
                .map(Node::getDescription)
                .map(description -> description.getHostname())
                .orElse("");
        return host.isEmpty() ? nodeId : host + " (" + nodeId + ")";
    }

    /**
     * Connects the node's end of a request.
     *
     * @return the sink for the node's responses
     * @throws SkepException {@code NOT_FOUND} if the request has ended or was not sent to this node
     */
    public MessageSink<FromNode> accept(String nodeId, String requestId, MessageSink<ToNode> toNode) {
        NodeRequest nodeRequest = active.get(requestId);
        if (nodeRequest == null || !nodeRequest.nodeId().equals(nodeId)) {
            throw SkepException.state(ErrorCodes.NOT_FOUND, "node " + nodeId + " has no open request " + requestId, "");
        }
        return nodeRequest.accept(toNode);
    }

    private static SkepException leadershipLost() {
        return SkepException.state(ErrorCodes.LEADER_LOST, "this manager is no longer the leader", "try again");
    }

    /** Fails all open requests. Call this after the loop has stopped. */
    public void close() {
        closed = true;
        List.copyOf(active.values()).forEach(nodeRequest -> nodeRequest.fail(leadershipLost()));
    }
}
