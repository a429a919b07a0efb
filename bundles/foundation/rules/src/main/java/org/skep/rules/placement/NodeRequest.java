package org.skep.rules.placement;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.reach.ToNode;
import org.skep.protocol.session.MessageSink;
import org.skep.protocol.session.NodeRequestBroker;

/** One request to a node, whose response a loop polls. Thread-safe. */
final class NodeRequest implements MessageSink<FromNode> {

    private final CompletableFuture<Optional<FromNode>> result = new CompletableFuture<>();
    private MessageSink<ToNode> stream;

    static NodeRequest start(NodeRequestBroker broker, String nodeId, ReachRequest request) {
        NodeRequest started = new NodeRequest();
        started.stream = broker.ask(nodeId, request, started);
        return started;
    }

    boolean isDone() {
        return result.isDone();
    }

    /** Empty until the node has responded, and if the node or its engine was unavailable. */
    Optional<FromNode> response() {
        return result.getNow(Optional.empty());
    }

    void cancel() {
        stream.end();
    }

    @Override
    public CompletionStage<Void> take(FromNode message) {
        if (message.hasImagePull() || message.hasVolumeReport()) {
            result.complete(Optional.of(message));
        }
        return CompletableFuture.completedStage(null);
    }

    @Override
    public void end() {
        result.complete(Optional.empty());
    }

    @Override
    public void fail(RuntimeException cause) {
        end();
    }
}
