package org.skep.control.server;

import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCallHandler;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.skep.protocol.control.Done;
import org.skep.rpc.ProposedId;

/** The handlers of some methods of the Control API. */
public final class MethodBindings {

    private final Map<String, ServerCallHandler<?, ?>> handlers = new HashMap<>();

    public <Q, A> void addUnary(MethodDescriptor<Q, A> method, Function<Q, A> handler) {
        add(method, unary(handler));
    }

    /**
     * Adds a method that creates an object.
     *
     * @param handler must use the {@link ProposedId} as the object's ID, so that the caller can find the object if the
     *     response is lost
     */
    public <Q, A> void addCreate(MethodDescriptor<Q, A> method, Function<Q, A> handler) {
        add(method, ProposedId.toldTo(unary(handler)));
    }

    private static <Q, A> ServerCallHandler<Q, A> unary(Function<Q, A> handler) {
        return ServerCalls.asyncUnaryCall(
                (request, responses) -> GrpcResponses.sendUnary(responses, () -> handler.apply(request)));
    }

    public <Q> void addAction(MethodDescriptor<Q, Done> method, Consumer<Q> action) {
        addUnary(method, request -> {
            action.accept(request);
            return Done.getDefaultInstance();
        });
    }

    /**
     * Adds a method that streams a list in chunks.
     *
     * @param toChunk wraps the objects of one chunk in a message
     */
    public <Q, T extends MessageLite, P> void addList(
            MethodDescriptor<Q, P> method, Function<Q, List<T>> handler, Function<List<T>, P> toChunk) {
        add(
                method,
                ServerCalls.asyncServerStreamingCall((request, responses) ->
                        ChunkedResponse.send(responses, () -> handler.apply(request), toChunk)));
    }

    /** Adds a method whose request arrives in parts. The handler runs only if the client has sent all parts. */
    public <Q, A> void addClientStream(MethodDescriptor<Q, A> method, Function<List<Q>, A> handler) {
        add(method, ServerCalls.asyncClientStreamingCall(responses -> new StreamObserver<Q>() {
            private final List<Q> parts = new ArrayList<>();

            @Override
            public void onNext(Q part) {
                parts.add(part);
            }

            @Override
            public void onError(Throwable failure) {
                parts.clear();
            }

            @Override
            public void onCompleted() {
                GrpcResponses.sendUnary(responses, () -> handler.apply(parts));
            }
        }));
    }

    public <Q, A> void addServerStream(MethodDescriptor<Q, A> method, ServerCalls.ServerStreamingMethod<Q, A> handler) {
        add(method, ServerCalls.asyncServerStreamingCall(handler));
    }

    public <Q, A> void addBidiStream(MethodDescriptor<Q, A> method, ServerCalls.BidiStreamingMethod<Q, A> handler) {
        add(method, ServerCalls.asyncBidiStreamingCall(handler));
    }

    private <Q, A> void add(MethodDescriptor<Q, A> method, ServerCallHandler<Q, A> handler) {
        handlers.put(method.getFullMethodName(), handler);
    }

    @SuppressWarnings("unchecked") // add() stores only a handler of the method's types.
    public <Q, A> Optional<ServerCallHandler<Q, A>> find(MethodDescriptor<Q, A> method) {
        return Optional.ofNullable((ServerCallHandler<Q, A>) handlers.get(method.getFullMethodName()));
    }
}
