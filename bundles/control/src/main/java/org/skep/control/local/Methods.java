package org.skep.control.local;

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

/** The methods of the Control API, each bound beside what it does. */
final class Methods {

    private final ServerServiceDefinition.Builder all =
            ServerServiceDefinition.builder(ControlGrpc.getServiceDescriptor());

    <Q, A> void one(MethodDescriptor<Q, A> method, Function<Q, A> answer) {
        all.addMethod(method, unary(answer));
    }

    /** @param answer gives the object the {@link ProposedId} */
    <Q, A> void create(MethodDescriptor<Q, A> method, Function<Q, A> answer) {
        all.addMethod(method, ProposedId.toldTo(unary(answer)));
    }

    private static <Q, A> ServerCallHandler<Q, A> unary(Function<Q, A> answer) {
        return ServerCalls.asyncUnaryCall((request, to) -> Responses.one(to, () -> answer.apply(request)));
    }

    <Q> void done(MethodDescriptor<Q, Done> method, Consumer<Q> action) {
        one(method, request -> {
            action.accept(request);
            return Done.getDefaultInstance();
        });
    }

    /** @param part a message with these objects, which are some of all */
    <Q, T extends MessageLite, P> void list(
            MethodDescriptor<Q, P> method, Function<Q, List<T>> answer, Function<List<T>, P> part) {
        all.addMethod(
                method,
                ServerCalls.asyncServerStreamingCall(
                        (request, to) -> Parts.send(to, () -> answer.apply(request), part)));
    }

    <Q, A> void stream(MethodDescriptor<Q, A> method, ServerCalls.ServerStreamingMethod<Q, A> answer) {
        all.addMethod(method, ServerCalls.asyncServerStreamingCall(answer));
    }

    <Q, A> void talk(MethodDescriptor<Q, A> method, ServerCalls.BidiStreamingMethod<Q, A> answer) {
        all.addMethod(method, ServerCalls.asyncBidiStreamingCall(answer));
    }

    /** @throws IllegalStateException if one is missing */
    ServerServiceDefinition definition() {
        return all.build();
    }
}
