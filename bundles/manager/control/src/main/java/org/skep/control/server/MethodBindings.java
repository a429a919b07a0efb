package org.skep.control.server;

import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.Done;
import org.skep.rpc.ProposedId;

/** Builds the gRPC service definition of the Control API. Each operations class registers its own methods. */
public final class MethodBindings {

    private final ServerServiceDefinition.Builder builder =
            ServerServiceDefinition.builder(ControlGrpc.getServiceDescriptor());

    public <Q, A> void addUnary(MethodDescriptor<Q, A> method, Function<Q, A> handler) {
        builder.addMethod(method, unary(handler));
    }

    /**
     * Adds a method that creates an object.
     *
     * @param handler must use the {@link ProposedId} as the object's ID, so that the caller can find the object if the
     *     response is lost
     */
    public <Q, A> void addCreate(MethodDescriptor<Q, A> method, Function<Q, A> handler) {
        builder.addMethod(method, ProposedId.toldTo(unary(handler)));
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
        builder.addMethod(
                method,
                ServerCalls.asyncServerStreamingCall((request, responses) ->
                        ChunkedResponse.send(responses, () -> handler.apply(request), toChunk)));
    }

    <Q, A> void addServerStream(MethodDescriptor<Q, A> method, ServerCalls.ServerStreamingMethod<Q, A> handler) {
        builder.addMethod(method, ServerCalls.asyncServerStreamingCall(handler));
    }

    <Q, A> void addBidiStream(MethodDescriptor<Q, A> method, ServerCalls.BidiStreamingMethod<Q, A> handler) {
        builder.addMethod(method, ServerCalls.asyncBidiStreamingCall(handler));
    }

    /** @throws IllegalStateException if a method of the service is not bound */
    ServerServiceDefinition definition() {
        return builder.build();
    }
}
