package org.skep.agent.remote;

import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.skep.protocol.LogBrokerGrpc.LogBrokerStub;
import org.skep.protocol.PublishLogsMessage;
import org.skep.protocol.PublishLogsResponse;

/**
 * Publishes log lines to the manager, with one gRPC stream per subscription. A publish completes when the stream is
 * ready for the next message, so a slow reader applies backpressure. Thread-safe.
 */
final class LogStreamClient {

    private final LogBrokerStub stub;
    private final Map<String, LogStream> openStreams = new HashMap<>();
    private boolean closed;

    LogStreamClient(LogBrokerStub stub) {
        this.stub = stub;
    }

    CompletionStage<Void> publish(PublishLogsMessage message) {
        LogStream stream;
        synchronized (this) {
            if (closed) {
                return CompletableFuture.failedStage(
                        Status.CANCELLED.withDescription("the session is over").asRuntimeException());
            }
            stream = openStreams.computeIfAbsent(message.getSubscriptionId(), id -> openStream());
            if (message.getClose()) {
                openStreams.remove(message.getSubscriptionId());
            }
        }
        return stream.send(message);
    }

    private LogStream openStream() {
        LogStream stream = new LogStream();
        stub.publishLogs(stream);
        return stream;
    }

    /** Cancels the stream of a subscription that was closed. */
    void end(String subscriptionId) {
        LogStream stream;
        synchronized (this) {
            stream = openStreams.remove(subscriptionId);
        }
        if (stream != null) {
            stream.cancel();
        }
    }

    void close() {
        Map<String, LogStream> all;
        synchronized (this) {
            closed = true;
            all = Map.copyOf(openStreams);
            openStreams.clear();
        }
        all.values().forEach(LogStream::cancel);
    }

    private static final class LogStream implements ClientResponseObserver<PublishLogsMessage, PublishLogsResponse> {
        private final Queue<CompletableFuture<Void>> publishesAwaitingReady = new ArrayDeque<>();
        private ClientCallStreamObserver<PublishLogsMessage> call;
        private Throwable failure;

        @Override
        public void beforeStart(ClientCallStreamObserver<PublishLogsMessage> stream) {
            call = stream;
            stream.setOnReadyHandler(this::onReady);
        }

        CompletionStage<Void> send(PublishLogsMessage message) {
            CompletableFuture<Void> accepted = new CompletableFuture<>();
            synchronized (this) {
                if (failure != null) {
                    return CompletableFuture.failedStage(failure);
                }
                call.onNext(message);
                if (message.getClose()) {
                    call.onCompleted();
                    return CompletableFuture.completedStage(null);
                }
                if (!call.isReady()) {
                    publishesAwaitingReady.add(accepted);
                    return accepted;
                }
            }
            accepted.complete(null);
            return accepted;
        }

        private void onReady() {
            Queue<CompletableFuture<Void>> accepted;
            synchronized (this) {
                accepted = new ArrayDeque<>(publishesAwaitingReady);
                publishesAwaitingReady.clear();
            }
            accepted.forEach(publish -> publish.complete(null));
        }

        @Override
        public void onNext(PublishLogsResponse response) {
            // Only the end of the stream matters.
        }

        @Override
        public void onError(Throwable error) {
            fail(error);
        }

        @Override
        public void onCompleted() {
            fail(Status.CANCELLED.withDescription("the stream is complete").asRuntimeException());
        }

        private void fail(Throwable error) {
            Queue<CompletableFuture<Void>> pending;
            synchronized (this) {
                failure = error;
                pending = new ArrayDeque<>(publishesAwaitingReady);
                publishesAwaitingReady.clear();
            }
            pending.forEach(publish -> publish.completeExceptionally(error));
        }

        void cancel() {
            fail(Status.CANCELLED
                    .withDescription("the log subscription was closed")
                    .asRuntimeException());
            call.cancel("the log subscription was closed", null);
        }
    }
}
