package org.skep.agent.request;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.skep.agent.support.InterruptibleWork;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ToNode;
import org.skep.protocol.session.MessageSink;

/**
 * Computes the single response to a manager's request in the background. As a {@link MessageSink}, this object receives the
 * manager's side of the stream, and interrupts the work if the manager ends the stream.
 */
public final class NodeRequestTask implements MessageSink<ToNode> {

    private final CompletableFuture<FromNode> response = new CompletableFuture<>();
    private final InterruptibleWork<FromNode> work;

    public NodeRequestTask(InterruptibleWork.Work<FromNode> work) {
        this.work = new InterruptibleWork<>(work, FromNode.getDefaultInstance(), response::complete);
    }

    /** @return completes when the work has ended */
    public CompletionStage<?> start(Executor blockingExecutor, MessageSink<FromNode> responseStream) {
        blockingExecutor.execute(work);
        return response.thenAccept(
                result -> responseStream.take(result).whenComplete((_, failure) -> responseStream.end()));
    }

    @Override
    public CompletionStage<Void> take(ToNode message) {
        return CompletableFuture.completedStage(null);
    }

    @Override
    public void end() {
        work.cancel();
    }

    @Override
    public void fail(RuntimeException cause) {
        end();
    }
}
