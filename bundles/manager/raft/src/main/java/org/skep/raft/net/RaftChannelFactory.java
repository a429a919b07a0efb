package org.skep.raft.net;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jgroups.JChannel;
import org.jgroups.stack.DiagnosticsHandler;
import org.jgroups.stack.Protocol;
import org.skep.api.node.NodeCredentials;
import org.skep.daemon.Endpoint;
import org.skep.daemon.NodeAddresses;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds the JGroups protocol stack for Raft: TCP with TLS, heartbeats and Raft messages. */
public final class RaftChannelFactory {

    private static final Logger LOG = LoggerFactory.getLogger(RaftChannelFactory.class);

    /** Messages that do not fit in the send queue are dropped. Raft resends them. */
    private static final int SEND_QUEUE_CAPACITY = 512;

    private static final int CONNECT_TIMEOUT_MILLIS = 1_000;

    private RaftChannelFactory() {}

    /**
     * @param peers attached to the transport by this method
     * @param check decides which peers may connect
     * @param consensus the Raft protocol, at the top of the stack
     */
    public static JChannel create(
            NodeAddresses addresses,
            NodeCredentials credentials,
            NodeCredentials.PeerCheck check,
            HeartbeatProtocol peers,
            Protocol consensus)
            throws Exception {
        Endpoint listen = addresses.listen().raft();
        Endpoint advertise = addresses.advertise().raft();
        RaftTlsSocketFactory sockets = createSocketFactory(context(credentials, check), listen);
        RaftTcpTransport transport = new RaftTcpTransport(sockets, peers::onConnectionClosed);
        InetAddress address = localAddress(advertise.host(), listen.host());
        transport.setBindAddress(address).setBindPort(listen.port()).setPortRange(0);
        transport.setExternalAddr(address).setExternalPort(advertise.port());
        transport
                .deferClientBindAddr(true)
                .setSockConnTimeout(CONNECT_TIMEOUT_MILLIS)
                .tcpNodelay(true);
        transport.nonBlockingSends(true).maxSendQueue(SEND_QUEUE_CAPACITY).logAcceptError(false);
        // Heartbeats must not wait for a carrier thread that a plug-in's virtual threads occupy.
        transport.useVirtualThreads(false);
        transport.setBundlerType("no-bundler");
        // Receivers only enqueue messages, so deliver them on the reading thread.
        transport.setMessageProcessingPolicy("all-direct");
        transport.getThreadPool().setMinThreads(0).setMaxThreads(2).setKeepAliveTime(1_000);
        transport.setTimeServiceInterval(0).setLogicalAddrCacheReaperInterval(0);
        transport.setDiagnosticsHandler(new DiagnosticsHandler(transport.getLog(), sockets, null).setEnabled(false));
        transport.logDetails(false);
        peers.setTransport(transport);
        return new JChannel(List.of(transport, peers, consensus));
    }

    /**
     * Returns an IP address that uniquely identifies this manager. The advertised host name is not used if it resolves
     * to a loopback address, which is common for a host's own name.
     */
    private static InetAddress localAddress(String advertisedHost, String listenHost) throws IOException {
        InetAddress listen = InetAddress.getByName(listenHost);
        try {
            InetAddress resolved = InetAddress.getByName(advertisedHost);
            if (!resolved.isLoopbackAddress() || listen.isLoopbackAddress()) {
                return resolved;
            }
        } catch (UnknownHostException e) {
            LOG.warn("Cannot resolve this manager's advertised address {}", advertisedHost);
        }
        return listen.isAnyLocalAddress()
                ? NetworkInterface.networkInterfaces()
                        .flatMap(NetworkInterface::inetAddresses)
                        .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
                        .findFirst()
                        .orElse(listen)
                : listen;
    }

    private static RaftTlsSocketFactory createSocketFactory(SSLContext context, Endpoint listen) throws IOException {
        try {
            return new RaftTlsSocketFactory(
                    context, new InetSocketAddress(InetAddress.getByName(listen.host()), listen.port()));
        } catch (UnknownHostException e) {
            throw new UnknownHostException("unknown host: " + listen.host());
        } catch (IOException e) {
            throw new IOException("cannot listen on " + listen + ": " + e.getMessage(), e);
        }
    }

    private static SSLContext context(NodeCredentials credentials, NodeCredentials.PeerCheck check)
            throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                new KeyManager[] {credentials.keyManager()},
                new TrustManager[] {credentials.trustManager(check)},
                null);
        return context;
    }
}
