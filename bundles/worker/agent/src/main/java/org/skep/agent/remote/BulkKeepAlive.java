package org.skep.agent.remote;

import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.skep.protocol.life.LifeGrpc;
import org.skep.protocol.life.SignRequest;
import org.skep.protocol.life.SignResponse;
import org.skep.protocol.session.MessageSink;
import org.skep.rpc.Connections;

/**
 * Keeps the connection for file transfers open while a stream uses it. That connection closes if it receives nothing for
 * some seconds, but the other end of a stream may be silent for longer.
 */
final class BulkKeepAlive<T> implements MessageSink<T> {
    private static final long INTERVAL_SECONDS = 2;

    private final Channel channel;
    private final ScheduledExecutorService scheduler;
    private final MessageSink<T> incoming;
    private volatile Future<?> timer;

    /** @param incoming receives the stream's messages */
    BulkKeepAlive(Channel channel, ScheduledExecutorService scheduler, MessageSink<T> incoming) {
        this.channel = channel;
        this.scheduler = scheduler;
        this.incoming = incoming;
    }

    MessageSink<T> start() {
        timer = scheduler.scheduleWithFixedDelay(this::send, INTERVAL_SECONDS, INTERVAL_SECONDS, TimeUnit.SECONDS);
        return this;
    }

    private void send() {
        LifeGrpc.newStub(channel)
                .withOption(Connections.BULK, true)
                .withDeadlineAfter(INTERVAL_SECONDS, TimeUnit.SECONDS)
                .sign(SignRequest.getDefaultInstance(), new StreamObserver<>() {
                    @Override
                    public void onNext(SignResponse response) {
                        // Any received bytes keep the connection open.
                    }

                    @Override
                    public void onError(Throwable failure) {
                        // If the connection is lost, the stream fails too.
                    }

                    @Override
                    public void onCompleted() {
                        // Nothing waits for the response.
                    }
                });
    }

    @Override
    public CompletionStage<Void> take(T message) {
        return incoming.take(message).whenComplete((_, failure) -> {
            if (failure != null) {
                // This cancels the stream without a further call to this object.
                timer.cancel(false);
            }
        });
    }

    @Override
    public void end() {
        timer.cancel(false);
        incoming.end();
    }

    @Override
    public void fail(RuntimeException cause) {
        timer.cancel(false);
        incoming.fail(cause);
    }
}
