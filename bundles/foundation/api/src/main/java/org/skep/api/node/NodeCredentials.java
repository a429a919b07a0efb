package org.skep.api.node;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * This node's TLS certificate and trusted roots. This service is available while the node is in a swarm and its keys
 * are unlocked. A certificate renewal affects only new connections. Thread-safe.
 */
public interface NodeCredentials {

    /** Returns the identity in the current certificate. */
    NodeIdentity identity();

    /** Returns the current certificate, followed by any intermediate certificates. */
    List<X509Certificate> chain();

    /** Returns the trusted roots: one, or two during a root CA rotation. */
    List<X509Certificate> roots();

    /** Returns a key manager that presents the current certificate at each handshake. */
    X509ExtendedKeyManager keyManager();

    /**
     * Returns a trust manager that accepts the node certificates of this swarm. It verifies a certificate against the
     * roots that are trusted at the time of the handshake.
     *
     * @param check makes the final decision about a peer whose certificate is valid
     */
    X509ExtendedTrustManager trustManager(PeerCheck check);

    /** Subscribes to changes: calls {@code listener} after each change, until the returned registration is closed. */
    Follower follow(Runnable listener);

    /** Decides whether to accept a peer whose certificate is valid. */
    @FunctionalInterface
    interface PeerCheck {
        /** @throws CertificateException to reject the peer */
        void accept(NodeIdentity peer) throws CertificateException;
    }

    /** A listener registration. Close it to remove the listener. */
    interface Follower extends AutoCloseable {
        @Override
        void close();
    }
}
