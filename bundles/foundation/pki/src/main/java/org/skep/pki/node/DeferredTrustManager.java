package org.skep.pki.node;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.skep.pki.x509.RootCertificates;

/**
 * A trust manager that accepts any manager until the swarm's roots are known. The trust manager records the presented
 * chains and verifies the chains once the roots are set.
 */
final class DeferredTrustManager extends X509ExtendedTrustManager {

    private final Clock clock;
    private final List<List<X509Certificate>> unverifiedChains = new ArrayList<>();
    private RootCertificates roots;

    DeferredTrustManager(Clock clock) {
        this.clock = clock;
    }

    /**
     * Sets the roots, and verifies all chains presented so far.
     *
     * @throws CertificateException if a chain was not issued under these roots
     */
    synchronized void trust(RootCertificates trustedRoots) throws CertificateException {
        for (List<X509Certificate> chain : unverifiedChains) {
            trustedRoots.verify(chain, clock.instant());
        }
        roots = trustedRoots;
    }

    private synchronized void accept(X509Certificate[] presented) throws CertificateException {
        List<X509Certificate> chain = List.of(presented);
        SwarmTrustManager.checkPurpose(chain.get(0), SwarmTrustManager.SERVER_AUTH_OID);
        if (roots == null) {
            unverifiedChains.add(chain);
        } else {
            roots.verify(chain, clock.instant());
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        accept(chain);
        SwarmTrustManager.checkName(chain[0], engine.getSSLParameters(), engine.getHandshakeSession());
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket) {
        throw hostNameUnavailable();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) {
        throw hostNameUnavailable();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) {
        throw clientsOnly();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket) {
        throw clientsOnly();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine) {
        throw clientsOnly();
    }

    private static UnsupportedOperationException hostNameUnavailable() {
        return new UnsupportedOperationException("the host name can only be verified with an SSLEngine");
    }

    private static UnsupportedOperationException clientsOnly() {
        return new UnsupportedOperationException("this trust manager only verifies servers");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
