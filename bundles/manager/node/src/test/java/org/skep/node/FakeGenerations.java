package org.skep.node;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.List;
import org.skep.daemon.Endpoint;
import org.skep.protocol.Peer;
import org.skep.protocol.generation.GenerationStatus;
import org.skep.protocol.generation.GenerationsGrpc;
import org.skep.protocol.generation.SignedGeneration;
import org.skep.rpc.Connections;
import org.skep.store.generation.Generation;

/** Connections to managers that all report one generation, or fail with one status. */
final class FakeGenerations extends Channel implements Connections {

    private final Generation generation;
    private final Status status;

    private final List<Peer> managers;

    FakeGenerations(Generation generation, Status status, Peer... managers) {
        this.managers = List.of(managers);
        this.generation = generation;
        this.status = status;
    }

    static SignedGeneration unsigned(Generation generation) {
        return unsigned(generation, List.of());
    }

    private static SignedGeneration unsigned(Generation generation, List<Peer> managers) {
        return SignedGeneration.newBuilder()
                .setStatus(GenerationStatus.newBuilder()
                        .setGeneration(generation.text())
                        .addAllManagers(managers)
                        .build()
                        .toByteString())
                .build();
    }

    @Override
    public Channel to(Endpoint manager) {
        return this;
    }

    @Override
    public Channel to(String nodeId) {
        return this;
    }

    @Override
    public String authority() {
        return "manager";
    }

    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
        return new ClientCall<>() {
            @Override
            public void start(Listener<A> listener, Metadata headers) {
                boolean isQuery = method.equals(GenerationsGrpc.getGetGenerationMethod());
                if (isQuery && status.isOk()) {
                    listener.onMessage(method.parseResponse(
                            unsigned(generation, managers).toByteString().newInput()));
                }
                listener.onClose(isQuery ? status : Status.UNAVAILABLE, new Metadata());
            }

            @Override
            public void request(int messages) {}

            @Override
            public void cancel(String message, Throwable cause) {}

            @Override
            public void halfClose() {}

            @Override
            public void sendMessage(Q message) {}
        };
    }
}
