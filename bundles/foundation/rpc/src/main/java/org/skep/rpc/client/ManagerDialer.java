package org.skep.rpc.client;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.timeout.ReadTimeoutHandler;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.skep.daemon.Endpoint;
import org.skep.protocol.life.LifeGrpc;
import org.skep.protocol.life.SignRequest;
import org.skep.protocol.life.SignResponse;
import org.skep.rpc.transport.RpcThreads;

/** Creates gRPC channels to managers. */
final class ManagerDialer {

    /** Short, so that the caller can try another manager if a host is down. */
    private static final int CONNECT_TIMEOUT_MILLIS = 2_000;

    static final Duration READ_TIMEOUT = Duration.ofSeconds(5);

    private static final long IDLE_TIMEOUT_SECONDS = 60;
    private static final long BULK_IDLE_TIMEOUT_SECONDS = 2;

    /** Longer than the idle timeout plus the deadline of a chunk, so that a slow chunk gets its whole deadline. */
    private static final int BULK_READ_TIMEOUT_SECONDS = 15;

    private final RpcThreads threads;
    private final Duration readTimeout;

    /** @param readTimeout the connection is closed if the manager sends nothing for this long */
    ManagerDialer(RpcThreads threads, Duration readTimeout) {
        this.threads = threads;
        this.readTimeout = readTimeout;
    }

    /**
     * Creates a channel that closes its connection when the manager stops responding.
     *
     * @param serverName the name that the manager's certificate must have
     * @param maxMessageBytes the maximum size of a response
     */
    ManagedChannel dial(Endpoint manager, SslContext tls, String serverName, int maxMessageBytes) {
        AtomicReference<ManagedChannel> channelRef = new AtomicReference<>();
        ManagedChannel channel = builder(
                        manager,
                        tls,
                        serverName,
                        () -> new KeepAliveHandler(readTimeout, () -> sendKeepAlive(channelRef.get())))
                .idleTimeout(IDLE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .maxInboundMessageSize(maxMessageBytes)
                .build();
        channelRef.set(channel);
        return channel;
    }

    /**
     * Creates a channel for file transfers, which closes its connection soon after the last call. The channel sends no
     * keepalive calls, because they would keep the connection open.
     */
    ManagedChannel dialBulk(Endpoint manager, SslContext tls, String serverName) {
        return builder(manager, tls, serverName, () -> new ReadTimeoutHandler(BULK_READ_TIMEOUT_SECONDS))
                .idleTimeout(BULK_IDLE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .build();
    }

    /** @param timeoutHandler creates the handler that closes a connection on which nothing is received */
    private NettyChannelBuilder builder(
            Endpoint manager, SslContext tls, String serverName, Supplier<ChannelHandler> timeoutHandler) {
        return NettyChannelBuilder.forAddress(manager.host(), manager.port())
                .sslContext(tls)
                .overrideAuthority(serverName)
                .eventLoopGroup(threads.io())
                .channelFactory(() -> {
                    NioSocketChannel socket = new NioSocketChannel();
                    socket.pipeline().addFirst(timeoutHandler.get());
                    return socket;
                })
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
                .withOption(ChannelOption.TCP_NODELAY, true)
                .withOption(ChannelOption.ALLOCATOR, threads.buffers())
                .executor(threads.client())
                .offloadExecutor(threads.client())
                .disableRetry()
                .disableServiceConfigLookUp()
                // Connect directly, ignoring the host's proxy settings.
                .proxyDetector(address -> null);
    }

    /** Calls {@code Life.Sign}, a liveness check that every manager responds to immediately. */
    private void sendKeepAlive(ManagedChannel channel) {
        LifeGrpc.newStub(channel)
                .withDeadlineAfter(readTimeout.toMillis(), TimeUnit.MILLISECONDS)
                .sign(SignRequest.getDefaultInstance(), new IgnoreResponse());
    }

    /** Ignores the response: any received bytes reset the read timeout. */
    private static final class IgnoreResponse implements StreamObserver<SignResponse> {
        @Override
        public void onNext(SignResponse response) {}

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {}
    }
}
