package org.skep.dispatcher;

import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import org.skep.api.node.NodeIdentity;
import org.skep.protocol.session.SessionMetadata;
import org.skep.rpc.RpcCaller;

/** Serves the dispatcher's gRPC services in process. Each call is handled on the calling thread. */
public final class InProcessDispatcher implements AutoCloseable {

    private static final Metadata.Key<String> NODE = key("test-node");
    private static final Metadata.Key<String> ADDRESS = key("test-address");
    private static final Metadata.Key<String> FORWARDED_BY = key("test-forwarded-by");
    private static final Metadata.Key<String> INSTANCE = key("skep-instance");

    private final Server server;
    private final ManagedChannel channel;

    /**
     * The identity of a caller.
     *
     * @param instance empty for a stock Docker Engine
     */
    public record TestCaller(String node, String instance, String address, String forwardedBy, String managerAddress) {

        public static TestCaller daemon(String node, String instance) {
            return new TestCaller(node, instance, "10.0.0.7:4711", "", "");
        }

        static TestCaller engine(String node) {
            return daemon(node, "");
        }

        TestCaller through(String manager) {
            return new TestCaller(node, instance, address, manager, managerAddress);
        }

        TestCaller withManagerAddress(String at) {
            return new TestCaller(node, instance, address, forwardedBy, at);
        }
    }

    InProcessDispatcher(LeaderDispatcher leader) {
        String name = InProcessServerBuilder.generateName();
        try {
            server = InProcessServerBuilder.forName(name)
                    .directExecutor()
                    .addService(ServerInterceptors.intercept(
                            new DispatcherService(leader).bindService(), new IdentityInterceptor()))
                    .addService(ServerInterceptors.intercept(new LogBrokerService(leader), new IdentityInterceptor()))
                    .addService(ServerInterceptors.intercept(new NodeRequestService(leader), new IdentityInterceptor()))
                    .addService(ServerInterceptors.intercept(new HeartbeatService(leader), new IdentityInterceptor()))
                    .build()
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        channel = InProcessChannelBuilder.forName(name).directExecutor().build();
    }

    Channel from(TestCaller caller) {
        Metadata headers = new Metadata();
        headers.put(NODE, caller.node());
        headers.put(ADDRESS, caller.address());
        put(headers, INSTANCE, caller.instance());
        put(headers, FORWARDED_BY, caller.forwardedBy());
        put(headers, SessionMetadata.MANAGER_ADDRESS, caller.managerAddress());
        return io.grpc.ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private static void put(Metadata headers, Metadata.Key<String> key, String value) {
        if (!value.isEmpty()) {
            headers.put(key, value);
        }
    }

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    @Override
    public void close() {
        channel.shutdownNow();
        server.shutdownNow();
    }

    /** Sets the caller from test headers, as a manager does from the client certificate. */
    private static final class IdentityInterceptor implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            RpcCaller caller = new RpcCaller(
                    Optional.of(new NodeIdentity(headers.get(NODE), false, "cluster")),
                    text(headers, ADDRESS),
                    text(headers, INSTANCE),
                    text(headers, FORWARDED_BY));
            return Contexts.interceptCall(caller.in(Context.current()), call, headers, next);
        }

        private static String text(Metadata headers, Metadata.Key<String> key) {
            String value = headers.get(key);
            return value == null ? "" : value;
        }
    }
}
