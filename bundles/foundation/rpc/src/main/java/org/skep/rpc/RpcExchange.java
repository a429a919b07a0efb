package org.skep.rpc;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.CallStreamObserver;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.skep.api.SkepException;
import org.skep.protocol.session.MessageSink;

/**
 * One end of a bidirectional streaming gRPC call. This object is the message sink ({@link MessageSink}) for outgoing
 * messages, and passes incoming messages to another sink. Both directions apply backpressure. If the call fails, the
 * incoming sink fails with the call's {@link StatusRuntimeException}. Thread-safe.
 */
public final class RpcExchange<I, O> implements MessageSink<O> {

    // Set before the first message arrives.
    private MessageSink<I> incoming;
    private CallStreamObserver<O> call;
    private boolean isServer;
    private Consumer<RuntimeException> abort;

    // Guarded by this.
    private CompletableFuture<Void> pendingSend;
    private boolean outboundEnded;
    private boolean callClosed;
    private boolean inboundClosed;

    private RpcExchange() {}

    /** Starts a call as the client. Failing the returned sink cancels the call. */
    public static <I, O> MessageSink<O> call(
            Channel channel, MethodDescriptor<O, I> method, CallOptions options, MessageSink<I> incoming) {
        RpcExchange<I, O> exchange = new RpcExchange<>();
        exchange.incoming = incoming;
        ClientCalls.asyncBidiStreamingCall(channel.newCall(method, options), exchange.new Client());
        return exchange;
    }

    /**
     * Handles a call as the server.
     *
     * @param handler called once with the sink for responses; returns the sink for requests
     * @return the observer for incoming requests
     */
    public static <I, O> StreamObserver<I> serve(
            StreamObserver<O> responses, Function<MessageSink<O>, MessageSink<I>> handler) {
        RpcExchange<I, O> exchange = new RpcExchange<>();
        ServerCallStreamObserver<O> stream = (ServerCallStreamObserver<O>) responses;
        StreamObserver<I> server = exchange.new Server(stream);
        exchange.incoming = handler.apply(exchange);
        stream.request(1);
        return server;
    }

    /** Sends a message. The returned stage completes when the call is ready for the next message. */
    @Override
    public CompletionStage<Void> take(O message) {
        CompletableFuture<Void> accepted = new CompletableFuture<>();
        synchronized (this) {
            if (outboundEnded || callClosed) {
                accepted.completeExceptionally(streamClosed());
                return accepted;
            }
            call.onNext(message);
            if (!call.isReady()) {
                pendingSend = accepted;
                return accepted;
            }
        }
        accepted.complete(null);
        return accepted;
    }

    @Override
    public void end() {
        synchronized (this) {
            if (!outboundEnded && !callClosed) {
                outboundEnded = true;
                // When the server completes, both directions end.
                callClosed = isServer;
                inboundClosed |= isServer;
                call.onCompleted();
            }
        }
    }

    @Override
    public void fail(RuntimeException cause) {
        synchronized (this) {
            if (callClosed) {
                return;
            }
            callClosed = true;
            inboundClosed = true;
        }
        abort.accept(cause);
        failPendingSend();
    }

    private void onReady() {
        CompletableFuture<Void> accepted;
        synchronized (this) {
            accepted = pendingSend;
            pendingSend = null;
        }
        if (accepted != null) {
            accepted.complete(null);
        }
    }

    /** Fails the send that is waiting for the call to become ready. */
    private void failPendingSend() {
        CompletableFuture<Void> pending;
        synchronized (this) {
            pending = pendingSend;
            pendingSend = null;
        }
        if (pending != null) {
            pending.completeExceptionally(streamClosed());
        }
    }

    private static RuntimeException streamClosed() {
        return Status.CANCELLED.withDescription("the stream is closed").asRuntimeException();
    }

    private void deliver(I message) {
        incoming.take(message).whenComplete((accepted, failure) -> {
            if (failure == null) {
                call.request(1);
            } else {
                fail(streamClosed());
            }
        });
    }

    /**
     * Marks the incoming direction as closed.
     *
     * @return false if it was already closed
     */
    private synchronized boolean markInboundClosed() {
        boolean wasOpen = !inboundClosed;
        inboundClosed = true;
        return wasOpen;
    }

    private void onCallFailed(Throwable failure) {
        synchronized (this) {
            callClosed = true;
        }
        failPendingSend();
        if (markInboundClosed()) {
            incoming.fail(
                    failure instanceof StatusRuntimeException statusError
                            ? statusError
                            : Status.fromThrowable(failure).asRuntimeException());
        }
    }

    private final class Client implements ClientResponseObserver<O, I> {
        @Override
        public void beforeStart(ClientCallStreamObserver<O> stream) {
            call = stream;
            abort = cause -> stream.cancel("aborted", cause);
            stream.disableAutoRequestWithInitial(1);
            stream.setOnReadyHandler(RpcExchange.this::onReady);
        }

        @Override
        public void onNext(I message) {
            deliver(message);
        }

        @Override
        public void onError(Throwable failure) {
            onCallFailed(failure);
        }

        @Override
        public void onCompleted() {
            synchronized (RpcExchange.this) {
                // The server has completed the call, so it accepts no more messages either.
                callClosed = true;
            }
            failPendingSend();
            if (markInboundClosed()) {
                incoming.end();
            }
        }
    }

    private final class Server implements StreamObserver<I> {
        Server(ServerCallStreamObserver<O> stream) {
            call = stream;
            isServer = true;
            abort = cause -> closeWithError(stream, cause);
            stream.disableAutoRequest();
            stream.setOnReadyHandler(RpcExchange.this::onReady);
            stream.setOnCancelHandler(() -> onCallFailed(streamClosed()));
        }

        private void closeWithError(ServerCallStreamObserver<O> stream, RuntimeException cause) {
            Metadata trailers = new Metadata();
            Status status = Status.fromThrowable(cause);
            if (cause instanceof SkepException error) {
                status = RemoteErrors.status(error);
                trailers = RemoteErrors.trailers(error);
            }
            stream.onError(status.asRuntimeException(trailers));
        }

        @Override
        public void onNext(I message) {
            deliver(message);
        }

        @Override
        public void onError(Throwable failure) {
            onCallFailed(failure);
        }

        @Override
        public void onCompleted() {
            if (markInboundClosed()) {
                incoming.end();
            }
        }
    }
}
