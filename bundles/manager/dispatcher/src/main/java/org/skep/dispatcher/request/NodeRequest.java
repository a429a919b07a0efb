package org.skep.dispatcher.request;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.reach.ToNode;
import org.skep.protocol.session.MessageSink;

/**
 * A bidirectional request to a node. Each direction is a {@link MessageSink} with flow control. The
 * requester may send one message before the node accepts the request. Thread-safe.
 */
public final class NodeRequest {

    private final String nodeId;
    private final ReachRequest request;
    private final MessageSink<FromNode> responses;
    private final Consumer<NodeRequest> onFinished;

    // Guarded by this.
    private MessageSink<ToNode> node;
    private ToNode bufferedMessage;
    private final CompletableFuture<Void> bufferedMessageDelivered = new CompletableFuture<>();
    private boolean finished;

    /** @param onFinished called once when the request finishes */
    public NodeRequest(
            String nodeId, ReachRequest request, MessageSink<FromNode> responses, Consumer<NodeRequest> onFinished) {
        this.nodeId = nodeId;
        this.request = request;
        this.responses = responses;
        this.onFinished = onFinished;
    }

    public String nodeId() {
        return nodeId;
    }

    public ReachRequest request() {
        return request;
    }

    public synchronized boolean finished() {
        return finished;
    }

    public synchronized boolean isAccepted() {
        return node != null;
    }

    /** @param nodeName the node's display name */
    public static SkepException connectionLost(String nodeName) {
        return SkepException.state(
                "NODE_UNREACHABLE",
                "lost the connection to node " + nodeName,
                "run \"node ls\" to check the node's status");
    }

    /** Fails the request at both ends. */
    public void fail(SkepException cause) {
        finish(requester -> requester.fail(cause), nodeSink -> nodeSink.fail(cause));
    }

    private void finish(Consumer<MessageSink<FromNode>> notifyRequester, Consumer<MessageSink<ToNode>> notifyNode) {
        MessageSink<ToNode> nodeSink;
        synchronized (this) {
            if (finished) {
                return;
            }
            finished = true;
            nodeSink = node;
        }
        onFinished.accept(this);
        bufferedMessageDelivered.completeExceptionally(alreadyFinished());
        if (nodeSink != null) {
            notifyNode.accept(nodeSink);
        }
        notifyRequester.accept(responses);
    }

    private static SkepException alreadyFinished() {
        return SkepException.state(ErrorCodes.NOT_FOUND, "the request has already ended", "");
    }

    /**
     * Connects the node's end of the request.
     *
     * @return the sink for the node's responses
     */
    public MessageSink<FromNode> accept(MessageSink<ToNode> toNode) {
        ToNode buffered;
        synchronized (this) {
            if (finished || node != null) {
                throw alreadyFinished();
            }
            node = toNode;
            buffered = bufferedMessage;
        }
        if (buffered != null) {
            toNode.take(buffered).whenComplete((done, failure) -> {
                if (failure == null) {
                    bufferedMessageDelivered.complete(null);
                } else {
                    bufferedMessageDelivered.completeExceptionally(failure);
                }
            });
        }
        return new ResponseSink();
    }

    /** Returns the sink for the requester's messages. */
    public MessageSink<ToNode> requesterSink() {
        return new RequesterSink();
    }

    private final class RequesterSink implements MessageSink<ToNode> {
        /** Sends a message to the node, or buffers the message until the node accepts the request. */
        @Override
        public CompletionStage<Void> take(ToNode message) {
            MessageSink<ToNode> nodeSink;
            synchronized (NodeRequest.this) {
                if (finished) {
                    return CompletableFuture.failedStage(alreadyFinished());
                }
                if (node == null) {
                    bufferedMessage = message;
                    return bufferedMessageDelivered;
                }
                nodeSink = node;
            }
            return nodeSink.take(message);
        }

        @Override
        public void end() {
            finish(requester -> {}, MessageSink::end);
        }

        @Override
        public void fail(RuntimeException cause) {
            finish(requester -> {}, nodeSink -> nodeSink.fail(cause));
        }
    }

    private final class ResponseSink implements MessageSink<FromNode> {
        @Override
        public CompletionStage<Void> take(FromNode message) {
            return finished() ? CompletableFuture.failedStage(alreadyFinished()) : responses.take(message);
        }

        @Override
        public void end() {
            finish(MessageSink::end, MessageSink::end);
        }

        @Override
        public void fail(RuntimeException cause) {
            finish(requester -> requester.fail(cause), nodeSink -> {});
        }
    }
}
