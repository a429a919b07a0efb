package org.skep.rpc.server;

import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.skep.api.SkepException;
import org.skep.daemon.Endpoint;
import org.skep.rpc.transport.RpcThreads;

/** A gRPC server on one port, with resource limits that apply to every client. */
final class GrpcListener {

    private static final int BACKLOG = 1_024;
    private static final int MAX_MESSAGE_BYTES = 4 << 20;
    private static final int MAX_HEADER_BYTES = 8 << 10;
    /** High, because one manager may forward the calls of a thousand workers over one connection. */
    private static final int MAX_CALLS_PER_CONNECTION = 8_192;
    /** A fixed flow-control window, which limits the unread data per connection regardless of its number of streams. */
    private static final int WINDOW_BYTES = 1 << 20;

    /** Limits the HTTP/2 RST_STREAM frames per connection, against rapid reset attacks. */
    private static final int MAX_RST_FRAMES = 2_000;

    private static final int RST_WINDOW_SECONDS = 10;
    /** The minimum that gRPC allows: its {@code KeepAliveManager} rounds smaller values up. */
    private static final long KEEPALIVE_MILLIS = 10_000;

    /** Includes this manager's own pauses, such as a full garbage collection, which takes seconds in a large swarm. */
    private static final long KEEPALIVE_TIMEOUT_MILLIS = 20_000;

    private static final long IDLE_TIMEOUT_SECONDS = 300;
    private static final long CLOSE_TIMEOUT_SECONDS = 5;

    private final RpcThreads threads;
    private final Server server;

    /**
     * Opens the port.
     *
     * @param interceptors in the order in which they see a call
     * @throws SkepException {@code PORT_IN_USE} or {@code ADDRESS_UNUSABLE}
     */
    GrpcListener(
            InetSocketAddress address,
            SslContext tls,
            RpcThreads threads,
            ConnectionLimiter connectionLimiter,
            DynamicHandlerRegistry services,
            PartialMessageLimiter messageLimiter,
            List<ServerInterceptor> interceptors) {
        this.threads = threads;
        NettyServerBuilder builder = NettyServerBuilder.forAddress(address)
                .sslContext(tls)
                .channelFactory(connectionLimiter::newServerChannel)
                .bossEventLoopGroup(threads.io())
                .workerEventLoopGroup(threads.io())
                // Only the method lookup runs on the direct executor. CallExecutors chooses the executor for the call
                // itself.
                .executor(CallExecutors.DIRECT)
                .callExecutor(new CallExecutors(threads))
                .addTransportFilter(connectionLimiter)
                .addStreamTracerFactory(messageLimiter)
                .fallbackHandlerRegistry(services)
                .withOption(ChannelOption.SO_BACKLOG, BACKLOG)
                .withChildOption(ChannelOption.TCP_NODELAY, true)
                .withChildOption(ChannelOption.ALLOCATOR, threads.buffers())
                .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                .maxInboundMetadataSize(MAX_HEADER_BYTES)
                .maxConcurrentCallsPerConnection(MAX_CALLS_PER_CONNECTION)
                .flowControlWindow(WINDOW_BYTES)
                .maxRstFramesPerWindow(MAX_RST_FRAMES, RST_WINDOW_SECONDS)
                .keepAliveTime(KEEPALIVE_MILLIS, TimeUnit.MILLISECONDS)
                .keepAliveTimeout(KEEPALIVE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .permitKeepAliveTime(1, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                .maxConnectionIdle(IDLE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        // gRPC runs interceptors in reverse order of registration.
        for (int i = interceptors.size() - 1; i >= 0; i--) {
            builder.intercept(interceptors.get(i));
        }
        builder.intercept(messageLimiter);
        try {
            server = builder.build().start();
        } catch (IOException e) {
            throw bindFailure(address, e);
        }
    }

    void close() throws InterruptedException {
        server.shutdownNow();
        server.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        threads.awaitSocketsClosed();
    }

    private static SkepException bindFailure(InetSocketAddress address, IOException failure) {
        String endpoint = address.getPort() == 0
                ? address.getHostString()
                : new Endpoint(address.getHostString(), address.getPort()).toString();
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        String message = String.valueOf(cause.getMessage());
        if (cause instanceof BindException && message.contains("in use")) {
            return SkepException.resource(
                    "PORT_IN_USE",
                    "cannot listen on " + endpoint + ": the port is in use",
                    "stop the process that uses the port, or choose another port with --listen-addr",
                    failure);
        }
        return SkepException.resource(
                "ADDRESS_UNUSABLE",
                "cannot listen on " + endpoint + ": " + message,
                "--listen-addr must name an address of this host",
                failure);
    }
}
