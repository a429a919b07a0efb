package org.skep.rpc.server;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.api.node.NodeIdentity;
import org.skep.daemon.Endpoint;
import org.skep.protocol.CAGrpc;
import org.skep.protocol.DispatcherGrpc;
import org.skep.protocol.LogBrokerGrpc;
import org.skep.protocol.NodeCAGrpc;
import org.skep.protocol.ResourceAllocatorGrpc;
import org.skep.protocol.pulse.PulseGrpc;
import org.skep.protocol.reach.ReachGrpc;
import org.skep.rpc.RpcCaller;
import org.skep.rpc.transport.RpcHeaders;

/**
 * Forwards calls that this manager does not serve to the leader, without parsing them. Headers identify the original
 * caller.
 */
final class LeaderForwarder {

    /** The forwarded services. Pulse streams heartbeats, and Reach carries requests from the leader to a node. */
    private static final List<ServiceDescriptor> SERVICES = List.of(
            CAGrpc.getServiceDescriptor(),
            NodeCAGrpc.getServiceDescriptor(),
            DispatcherGrpc.getServiceDescriptor(),
            LogBrokerGrpc.getServiceDescriptor(),
            ResourceAllocatorGrpc.getServiceDescriptor(),
            PulseGrpc.getServiceDescriptor(),
            ReachGrpc.getServiceDescriptor());

    private static final Status NOT_LEADER =
            Status.RESOURCE_EXHAUSTED.withDescription("the call was forwarded to a manager that is not the leader");

    private final Channel leader;
    private final Endpoint self;
    private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();

    /**
     * @param leader the channel to the leader
     * @param self this manager's address
     */
    LeaderForwarder(Channel leader, Endpoint self) {
        this.leader = leader;
        this.self = self;
        for (ServiceDescriptor service : SERVICES) {
            service.getMethods().forEach(method -> {
                methods.put(
                        method.getFullMethodName(), ServerMethodDefinition.create(asRawMethod(method), this::forward));
            });
        }
    }

    /** Returns the forwarding handler for a method, or null if the method is not forwarded. */
    ServerMethodDefinition<?, ?> method(String name) {
        return methods.get(name);
    }

    private ServerCall.Listener<byte[]> forward(ServerCall<byte[], byte[]> call, Metadata headers) {
        // Forward only direct calls: this manager vouches for the caller, so it must have verified the caller itself.
        if (!RpcCaller.current().forwardedBy().isEmpty()) {
            call.close(NOT_LEADER, notAcceptedTrailers());
            return new ServerCall.Listener<>() {};
        }
        ClientCall<byte[], byte[]> upstream = leader.newCall(call.getMethodDescriptor(), CallOptions.DEFAULT);
        return new ProxyCall(call, upstream).start(forwardingHeaders(headers, RpcCaller.current()));
    }

    private static Metadata notAcceptedTrailers() {
        Metadata trailers = new Metadata();
        trailers.put(RpcHeaders.NOT_ACCEPTED, "true");
        return trailers;
    }

    private Metadata forwardingHeaders(Metadata incoming, RpcCaller caller) {
        Metadata headers = new Metadata();
        headers.merge(incoming);
        RpcHeaders.removeForwardingHeaders(headers);
        Optional<NodeIdentity> identity = caller.identity();
        headers.put(RpcHeaders.FORWARDED, "true");
        headers.put(RpcHeaders.FORWARDED_CN, identity.map(NodeIdentity::nodeId).orElse(""));
        headers.put(
                RpcHeaders.FORWARDED_ORG, identity.map(NodeIdentity::clusterId).orElse(""));
        headers.put(RpcHeaders.FORWARDED_OU, identity.map(NodeIdentity::unit).orElse(""));
        headers.put(RpcHeaders.REMOTE_ADDRESS, caller.address());
        headers.put(RpcHeaders.REDIRECT, self.toString());
        return headers;
    }

    private static MethodDescriptor<byte[], byte[]> asRawMethod(MethodDescriptor<?, ?> method) {
        return MethodDescriptor.<byte[], byte[]>newBuilder()
                .setFullMethodName(method.getFullMethodName())
                .setType(method.getType())
                .setRequestMarshaller(new BytesMarshaller())
                .setResponseMarshaller(new BytesMarshaller())
                .build();
    }

    private static final class BytesMarshaller implements Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] message) {
            return new ByteArrayInputStream(message);
        }

        @Override
        public byte[] parse(InputStream message) {
            try {
                return message.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
