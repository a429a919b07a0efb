package org.skep.rpc.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.node.NodeCredentials;
import org.skep.api.node.NodeIdentity;
import org.skep.daemon.DaemonInstance;
import org.skep.daemon.Endpoint;
import org.skep.daemon.KnownManagers;
import org.skep.protocol.file.FilesGrpc;
import org.skep.rpc.Connections;
import org.skep.rpc.transport.RpcHeaders;
import org.skep.rpc.transport.RpcThreads;
import org.skep.rpc.transport.TlsContexts;

/**
 * Keeps two channels per manager: one for file transfers, and one for all other calls. Each connection uses the
 * certificate that this node has when it connects.
 */
@Component(service = Connections.class)
public final class ManagerConnections implements Connections, AutoCloseable {

    /** Unlimited, because one message may hold all assignments of a worker. */
    private static final int MAX_MESSAGE_BYTES = Integer.MAX_VALUE;

    private final NodeCredentials credentials;
    private final KnownManagers managers;
    private final ClientInterceptor instanceIdInterceptor;
    private final ManagerDialer dialer;
    private final Map<Route, ManagerChannel> channels = new ConcurrentHashMap<>();
    private final NodeCredentials.Follower credentialsSubscription;
    private volatile boolean closed;

    @Activate
    public ManagerConnections(
            @Reference RpcThreads threads,
            @Reference NodeCredentials credentials,
            @Reference KnownManagers managers,
            @Reference DaemonInstance daemon) {
        this(threads, credentials, managers, daemon, ManagerDialer.READ_TIMEOUT);
    }

    ManagerConnections(
            RpcThreads threads,
            NodeCredentials credentials,
            KnownManagers managers,
            DaemonInstance daemon,
            Duration readTimeout) {
        this.credentials = credentials;
        this.managers = managers;
        this.instanceIdInterceptor = new InstanceIdInterceptor(daemon.id());
        this.dialer = new ManagerDialer(threads, readTimeout);
        this.credentialsSubscription =
                credentials.follow(() -> channels.values().forEach(ManagerChannel::reconnect));
    }

    @Deactivate
    @Override
    public void close() throws InterruptedException {
        closed = true;
        credentialsSubscription.close();
        channels.values().forEach(ManagerChannel::close);
        for (ManagerChannel channel : channels.values()) {
            channel.awaitTermination();
        }
    }

    @Override
    public Channel to(Endpoint manager) {
        return ClientInterceptors.intercept(
                channel(new Route(manager, false)),
                new BulkRouter(() -> channel(new Route(manager, true))),
                instanceIdInterceptor);
    }

    private Channel channel(Route route) {
        ManagerChannel channel = channels.computeIfAbsent(
                route, key -> new ManagerChannel(route.manager().toString(), () -> connect(route)));
        if (closed) {
            channel.close();
        }
        return channel;
    }

    @Override
    public Channel to(String nodeId) {
        return to(managers.all().stream()
                .filter(manager -> manager.nodeId().equals(nodeId))
                .findFirst()
                .orElseThrow(() -> SkepException.state(
                        ErrorCodes.NOT_FOUND, "the address of manager " + nodeId + " is unknown", ""))
                .address());
    }

    private ManagedChannel connect(Route route) {
        SslContext tls = TlsContexts.client(
                credentials.keyManager(), credentials.trustManager(ManagerConnections::requireManager));
        return route.bulk()
                ? dialer.dialBulk(route.manager(), tls, NodeIdentity.MANAGER_UNIT)
                : dialer.dial(route.manager(), tls, NodeIdentity.MANAGER_UNIT, MAX_MESSAGE_BYTES);
    }

    /** Checks the role in the peer's certificate. */
    private static void requireManager(NodeIdentity peer) throws CertificateException {
        if (!peer.manager()) {
            throw new CertificateException("node " + peer.nodeId() + " is not a manager");
        }
    }

    private record Route(Endpoint manager, boolean bulk) {}

    /** Sends file transfers over their own connection, so that heartbeats do not queue behind a file's chunks. */
    private record BulkRouter(Supplier<Channel> bulk) implements ClientInterceptor {
        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            return (FilesGrpc.SERVICE_NAME.equals(method.getServiceName()) || options.getOption(BULK)
                            ? bulk.get()
                            : next)
                    .newCall(method, options);
        }
    }

    /** Adds this daemon's instance ID to each call. Forwarded calls keep the original caller's ID, if any. */
    private record InstanceIdInterceptor(String id) implements ClientInterceptor {
        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void start(Listener<A> listener, Metadata headers) {
                    if (!headers.containsKey(RpcHeaders.FORWARDED)) {
                        headers.put(RpcHeaders.INSTANCE, id);
                    }
                    super.start(listener, headers);
                }
            };
        }
    }
}
