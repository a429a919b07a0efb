package org.skep.orchestrator;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.reach.ToNode;
import org.skep.protocol.session.MessageSink;
import org.skep.protocol.session.NodeRequestBroker;

/** Completes the requests to pull images at once, or keeps the requests open until a test responds. */
public final class FakePulls implements NodeRequestBroker {

    /** By node ID. */
    public final Map<String, MessageSink<FromNode>> open = new HashMap<>();

    public boolean manual;

    @Override
    public MessageSink<ToNode> ask(String nodeId, ReachRequest request, MessageSink<FromNode> responses) {
        if (manual) {
            open.put(nodeId, responses);
        } else {
            FromNode.Builder pulled = FromNode.newBuilder();
            pulled.getImagePullBuilder();
            responses.take(pulled.build());
        }
        return new MessageSink<>() {
            @Override
            public CompletionStage<Void> take(ToNode message) {
                throw new AssertionError(message);
            }

            @Override
            public void end() {
                open.remove(nodeId, responses);
            }

            @Override
            public void fail(RuntimeException cause) {
                end();
            }
        };
    }
}
