package org.skep.store.placement;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.reach.ToNode;
import org.skep.protocol.session.MessageSink;
import org.skep.protocol.session.NodeRequestBroker;

/** One request to a node to pull an image. Thread-safe. */
final class NodePull implements MessageSink<FromNode> {

    /**
     * @param error empty if the node has the image
     * @param temporary whether the node or its engine was unavailable
     */
    record Result(String error, boolean temporary) {}

    private final CompletableFuture<Result> result = new CompletableFuture<>();
    private MessageSink<ToNode> request;

    static NodePull start(NodeRequestBroker broker, String nodeId, ReachRequest request) {
        NodePull pull = new NodePull();
        pull.request = broker.ask(nodeId, request, pull);
        return pull;
    }

    Optional<Result> result() {
        return Optional.ofNullable(result.getNow(null));
    }

    void cancel() {
        request.end();
    }

    @Override
    public CompletionStage<Void> take(FromNode message) {
        if (message.hasImagePull()) {
            result.complete(new Result(message.getImagePull().getError(), false));
        }
        return CompletableFuture.completedStage(null);
    }

    @Override
    public void end() {
        result.complete(new Result("the node or its engine is unavailable", true));
    }

    @Override
    public void fail(RuntimeException cause) {
        end();
    }
}
