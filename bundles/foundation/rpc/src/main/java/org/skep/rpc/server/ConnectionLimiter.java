package org.skep.rpc.server;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.skep.api.node.NodeIdentity;

/** Limits unauthenticated connections to bound memory use, and attaches the peer's identity to each connection. */
final class ConnectionLimiter extends ServerTransportFilter {

    /** The remote end of a connection. */
    static final Attributes.Key<RemotePeer> PEER = Attributes.Key.create("skep-peer");

    /** @param identity empty without a certificate */
    record RemotePeer(Optional<NodeIdentity> identity, String host, int port) {
        String address() {
            return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
        }
    }

    /**
     * Limits for clients that have not presented a certificate.
     *
     * @param handshakeTimeout the time allowed from the first packet until HTTP/2 is established
     * @param anonymousMaxAge the maximum lifetime of a connection without a certificate
     */
    record Limits(
            FairQuota.Limits handshaking,
            FairQuota.Limits anonymous,
            Duration handshakeTimeout,
            Duration anonymousMaxAge) {
        static Limits defaults() {
            return new Limits(
                    new FairQuota.Limits(256, 64),
                    new FairQuota.Limits(256, 64),
                    Duration.ofSeconds(5),
                    Duration.ofMinutes(2));
        }
    }

    private final Limits limits;
    private final RejectionLog log;
    private final FairQuota handshaking;
    private final FairQuota anonymous;
    private final Map<SocketAddress, HandshakeHandler> handlers = new ConcurrentHashMap<>();

    ConnectionLimiter(Limits limits, RejectionLog log) {
        this.limits = limits;
        this.log = log;
        this.handshaking = new FairQuota(limits.handshaking());
        this.anonymous = new FairQuota(limits.anonymous());
    }

    /** Creates the listening socket, which closes each accepted connection that exceeds the handshake quota. */
    NioServerSocketChannel newServerChannel() {
        return new NioServerSocketChannel() {
            @Override
            protected int doReadMessages(List<Object> accepted) throws Exception {
                int before = accepted.size();
                super.doReadMessages(accepted);
                for (int i = accepted.size() - 1; i >= before; i--) {
                    if (!admit((Channel) accepted.get(i))) {
                        accepted.remove(i);
                    }
                }
                return accepted.size() - before;
            }
        };
    }

    private boolean admit(Channel channel) {
        String address = host(channel.remoteAddress());
        HandshakeHandler handler = new HandshakeHandler(this, address);
        if (!handler.acquire(handshaking)) {
            log.logRejected(address, "too many connections that have not finished their handshake");
            channel.unsafe().closeForcibly();
            return false;
        }
        channel.pipeline().addFirst(handler);
        return true;
    }

    @Override
    public Attributes transportReady(Attributes transport) {
        SocketAddress remote = transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        Optional<NodeIdentity> identity = identity(transport.get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
        HandshakeHandler handler = handlers.get(remote);
        if (handler != null) {
            handler.onHttp2Ready(identity.isEmpty());
        }
        return transport.toBuilder()
                .set(
                        PEER,
                        new RemotePeer(
                                identity, host(remote), remote instanceof InetSocketAddress ip ? ip.getPort() : 0))
                .build();
    }

    void register(HandshakeHandler handler, SocketAddress from) {
        handlers.put(from, handler);
    }

    /**
     * Removes the entry only if it still holds this handler, because a new connection may already use the same remote
     * address and port.
     */
    void unregister(HandshakeHandler handler, SocketAddress from) {
        handlers.remove(from, handler);
    }

    RejectionLog log() {
        return log;
    }

    FairQuota anonymous() {
        return anonymous;
    }

    long handshakeTimeoutMillis() {
        return limits.handshakeTimeout().toMillis();
    }

    long anonymousMaxAgeMillis() {
        return limits.anonymousMaxAge().toMillis();
    }

    private static Optional<NodeIdentity> identity(SSLSession session) {
        try {
            Certificate[] chain = session.getPeerCertificates();
            return Optional.of(NodeIdentity.of((X509Certificate) chain[0]));
        } catch (SSLPeerUnverifiedException | CertificateException e) {
            return Optional.empty();
        }
    }

    private static String host(SocketAddress address) {
        return address instanceof InetSocketAddress remote
                ? remote.getAddress().getHostAddress()
                : "an unknown address";
    }
}
