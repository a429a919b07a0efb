package org.skep.rpc;

import io.grpc.ManagedChannel;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.skep.daemon.Endpoint;

/**
 * Opens dedicated channels for CA calls, whose caller has no certificate yet or is about to replace it. The service is
 * always present. The caller shuts each channel down. Thread-safe.
 */
public interface CertificateConnections {

    /** Opens a channel without a client certificate. */
    ManagedChannel anonymous(Endpoint manager, X509ExtendedTrustManager trust);

    /** Opens a channel with a client certificate. */
    ManagedChannel as(Endpoint manager, X509ExtendedKeyManager certificate, X509ExtendedTrustManager trust);
}
