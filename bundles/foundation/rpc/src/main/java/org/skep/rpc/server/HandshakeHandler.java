package org.skep.rpc.server;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;
import io.grpc.netty.shaded.io.netty.util.concurrent.Future;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.TimeUnit;

/**
 * Guards a connection from the first byte until HTTP/2 is established. The handler closes connections that do not use
 * TLS or whose handshake times out, and limits the lifetime of connections without a certificate.
 */
final class HandshakeHandler extends ChannelInboundHandlerAdapter {

    private static final byte TLS_HANDSHAKE_RECORD_TYPE = 0x16;

    private final ConnectionLimiter limiter;
    private final String address;
    private ChannelHandlerContext context;
    private Future<?> closeTimer;
    private boolean receivedData;
    private boolean rejected;
    private FairQuota.Lease lease;
    private boolean evicted;

    HandshakeHandler(ConnectionLimiter limiter, String address) {
        this.limiter = limiter;
        this.address = address;
    }

    /**
     * Moves this connection to the given quota, releasing its previous lease.
     *
     * @return false if the quota is exhausted
     */
    boolean acquire(FairQuota quota) {
        FairQuota.Lease next = quota.newLease(address, this::evict);
        boolean acquired = next.acquire(1);
        releaseLease();
        lease = acquired ? next : null;
        return acquired;
    }

    /**
     * Closes the connection when its lease is evicted. May be called on any thread, even before the channel is active.
     */
    private void evict() {
        limiter.log().logRejected(address, "evicted: this address has the most connections without a certificate");
        synchronized (this) {
            evicted = true;
            if (context != null) {
                context.close();
            }
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext activeContext) throws Exception {
        synchronized (this) {
            context = activeContext;
            if (evicted) {
                activeContext.close();
                return;
            }
        }
        limiter.register(this, activeContext.channel().remoteAddress());
        closeTimer = activeContext
                .executor()
                .schedule(
                        () -> reject(
                                receivedData
                                        ? "the TLS and HTTP/2 handshake timed out"
                                        : "no data received before the handshake timeout"),
                        limiter.handshakeTimeoutMillis(),
                        TimeUnit.MILLISECONDS);
        super.channelActive(activeContext);
    }

    @Override
    public void channelRead(ChannelHandlerContext readContext, Object message) throws Exception {
        if (!receivedData) {
            receivedData = true;
            if (message instanceof ByteBuf bytes && bytes.getByte(bytes.readerIndex()) != TLS_HANDSHAKE_RECORD_TYPE) {
                ReferenceCountUtil.release(message);
                reject("not a TLS connection");
                return;
            }
            readContext.pipeline().get(SslHandler.class).handshakeFuture().addListener(handshake -> {
                if (!handshake.isSuccess()) {
                    reject("TLS failed: " + describe(handshake.cause()));
                }
            });
        }
        super.channelRead(readContext, message);
    }

    @Override
    public void channelInactive(ChannelHandlerContext inactiveContext) throws Exception {
        limiter.unregister(this, inactiveContext.channel().remoteAddress());
        cancelCloseTimer();
        releaseLease();
        super.channelInactive(inactiveContext);
    }

    /**
     * Called when HTTP/2 is established. From then on, only a connection without a certificate counts toward a quota
     * and has a maximum age.
     *
     * @param anonymous whether the client presented no certificate
     */
    void onHttp2Ready(boolean anonymous) {
        cancelCloseTimer();
        if (!anonymous) {
            releaseLease();
            return;
        }
        if (!acquire(limiter.anonymous())) {
            reject("too many connections without a certificate");
            return;
        }
        closeTimer = context.executor()
                .schedule(() -> context.close(), limiter.anonymousMaxAgeMillis(), TimeUnit.MILLISECONDS);
    }

    private void reject(String reason) {
        if (!rejected) {
            rejected = true;
            limiter.log().logRejected(address, reason);
        }
        context.close();
    }

    private void cancelCloseTimer() {
        if (closeTimer != null) {
            closeTimer.cancel(false);
        }
    }

    private void releaseLease() {
        if (lease != null) {
            lease.release();
            lease = null;
        }
    }

    /**
     * Combines the outermost message, which names the failure, with the innermost, which names the certificate problem.
     */
    private static String describe(Throwable failure) {
        if (failure instanceof ClosedChannelException) {
            return "the client closed the connection";
        }
        Throwable innermost = failure;
        while (innermost.getCause() != null) {
            innermost = innermost.getCause();
        }
        String message = String.valueOf(failure.getMessage());
        // BoringSSL sends this alert for any certificate that its trust manager rejects.
        if (message.contains("TLSV1_ALERT_INTERNAL_ERROR")) {
            return "the client ended the handshake, probably because the client does not trust this swarm's CA";
        }
        String detail = innermost.getMessage();
        return detail == null || message.contains(detail) ? message : message + ": " + detail;
    }
}
