package org.skep.control.client;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.reach.ToNode;
import org.skep.protocol.session.MessageSink;
import org.skep.protocol.session.NodeRequestBroker;

/** A broker whose node responses are scripted by the test. */
final class FakeNodes implements NodeRequestBroker {

    final BlockingQueue<ReceivedRequest> asked = new LinkedBlockingQueue<>();

    /** A request that a node received, with the messages that followed it. */
    record ReceivedRequest(
            String nodeId,
            ReachRequest request,
            MessageSink<FromNode> answers,
            BlockingQueue<ToNode> received,
            CompletableFuture<Void> over)
            implements MessageSink<ToNode> {
        @Override
        public CompletionStage<Void> take(ToNode message) {
            received.add(message);
            return CompletableFuture.completedStage(null);
        }

        @Override
        public void end() {
            over.complete(null);
        }

        @Override
        public void fail(RuntimeException why) {
            over.completeExceptionally(why);
        }
    }

    @Override
    public MessageSink<ToNode> ask(String nodeId, ReachRequest request, MessageSink<FromNode> answers) {
        ReceivedRequest next =
                new ReceivedRequest(nodeId, request, answers, new LinkedBlockingQueue<>(), new CompletableFuture<>());
        asked.add(next);
        return next;
    }

    ReceivedRequest next() throws InterruptedException {
        ReceivedRequest next = asked.poll(60, TimeUnit.SECONDS);
        if (next == null) {
            throw new AssertionError("no node received a request");
        }
        return next;
    }
}
