package org.skep.control.client;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import java.util.concurrent.atomic.AtomicBoolean;

/** A question to this manager itself that has one answer, served on the spot by whoever asks. */
final class OwnCall<Q, A> extends ClientCall<Q, A> {

    private final MethodDescriptor<Q, A> method;
    private final ServerCallHandler<Q, A> handler;
    private final CallOptions options;
    private final AtomicBoolean over = new AtomicBoolean();
    private volatile Listener<A> listener;
    private Metadata headers;
    private Q question;

    OwnCall(MethodDescriptor<Q, A> method, ServerCallHandler<Q, A> handler, CallOptions options) {
        this.method = method;
        this.handler = handler;
        this.options = options;
    }

    @Override
    public void start(Listener<A> to, Metadata with) {
        headers = with;
        listener = to;
        // what was not sent may be asked again: this counts as sent
        options.getStreamTracerFactories().forEach(factory -> factory.newClientStreamTracer(
                        ClientStreamTracer.StreamInfo.newBuilder().build(), headers)
                .outboundHeaders());
    }

    @Override
    public void request(int messages) {
        // The one answer comes when it is there.
    }

    @Override
    public void sendMessage(Q message) {
        question = message;
    }

    /** Nothing is done for a caller who gave up before: it would come unasked. */
    @Override
    public void halfClose() {
        if (listener == null || over.get()) {
            return;
        }
        // as over a connection: what is done here is not cancelled with what its caller does
        Context.ROOT.run(this::serve);
    }

    private void serve() {
        try {
            ServerCall.Listener<Q> asked = handler.startCall(new Answer(), headers);
            asked.onMessage(question);
            asked.onHalfClose();
        } catch (RuntimeException | Error e) {
            end(Status.UNKNOWN.withDescription("this manager failed on it").withCause(e), new Metadata());
        }
    }

    @Override
    public void cancel(String why, Throwable cause) {
        end(Status.CANCELLED.withDescription(why).withCause(cause), new Metadata());
    }

    private void end(Status status, Metadata trailers) {
        if (over.compareAndSet(false, true) && listener != null) {
            listener.onClose(status, trailers);
        }
    }

    private final class Answer extends ServerCall<Q, A> {

        @Override
        public void request(int messages) {
            // There is one, and it is here.
        }

        @Override
        public void sendHeaders(Metadata sent) {
            listener.onHeaders(sent);
        }

        @Override
        public void sendMessage(A message) {
            listener.onMessage(message);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            end(status, trailers);
        }

        @Override
        public boolean isCancelled() {
            return over.get();
        }

        @Override
        public MethodDescriptor<Q, A> getMethodDescriptor() {
            return method;
        }
    }
}
