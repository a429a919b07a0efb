package org.skep.rpc.client;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.node.NodeIdentity;
import org.skep.daemon.Endpoint;
import org.skep.rpc.CertificateConnections;
import org.skep.rpc.transport.RpcThreads;
import org.skep.rpc.transport.TlsContexts;

/**
 * Opens dedicated channels for CA calls. The channels require the manager's certificate to contain the CA's server
 * name.
 */
@Component
public final class CertificateChannels implements CertificateConnections {

    /** Limits the response size, because the server may not be verified yet. Certificates are far smaller. */
    private static final int MAX_MESSAGE_BYTES = 1 << 20;

    private final ManagerDialer dialer;

    @Activate
    public CertificateChannels(@Reference RpcThreads threads) {
        this.dialer = new ManagerDialer(threads, ManagerDialer.READ_TIMEOUT);
    }

    @Override
    public ManagedChannel anonymous(Endpoint manager, X509ExtendedTrustManager trust) {
        return dial(manager, TlsContexts.anonymous(trust));
    }

    @Override
    public ManagedChannel as(Endpoint manager, X509ExtendedKeyManager certificate, X509ExtendedTrustManager trust) {
        return dial(manager, TlsContexts.client(certificate, trust));
    }

    private ManagedChannel dial(Endpoint manager, SslContext tls) {
        return dialer.dial(manager, tls, NodeIdentity.AUTHORITY, MAX_MESSAGE_BYTES);
    }
}
