package org.skep.pki.node;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedTrustManager;
import org.skep.api.node.NodeCredentials.PeerCheck;
import org.skep.api.node.NodeIdentity;

/** A trust manager that accepts the nodes of one swarm. Each handshake uses the current roots and the current time. */
final class SwarmTrustManager extends X509ExtendedTrustManager {

    static final String SERVER_AUTH_OID = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT_AUTH_OID = "1.3.6.1.5.5.7.3.2";
    private static final int DNS_NAME = 2;

    private final Supplier<NodeCredential> ownCredential;
    private final Clock clock;
    private final PeerCheck check;

    SwarmTrustManager(Supplier<NodeCredential> ownCredential, Clock clock, PeerCheck check) {
        this.ownCredential = ownCredential;
        this.clock = clock;
        this.check = check;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        accept(chain, CLIENT_AUTH_OID);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        accept(chain, SERVER_AUTH_OID);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        accept(chain, CLIENT_AUTH_OID);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        accept(chain, CLIENT_AUTH_OID);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        accept(chain, SERVER_AUTH_OID);
        if (socket instanceof SSLSocket secure) {
            checkName(chain[0], secure.getSSLParameters(), secure.getHandshakeSession());
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        accept(chain, SERVER_AUTH_OID);
        if (engine != null) {
            checkName(chain[0], engine.getSSLParameters(), engine.getHandshakeSession());
        }
    }

    private void accept(X509Certificate[] chain, String purpose) throws CertificateException {
        NodeCredential credential = ownCredential.get();
        verify(credential, List.of(chain));
        checkPurpose(chain[0], purpose);
        NodeIdentity peer = NodeIdentity.of(chain[0]);
        if (!peer.clusterId().equals(credential.identity().clusterId())) {
            throw new CertificateException("node " + peer.nodeId() + " belongs to another swarm");
        }
        check.accept(peer);
    }

    /**
     * During a root rotation, peers send the cross-signed certificate that links the new root to the old one. A node
     * that missed the end of the rotation uses the cross-signed certificate from its own chain.
     */
    private void verify(NodeCredential credential, List<X509Certificate> chain) throws CertificateException {
        try {
            credential.roots().verify(chain, clock.instant());
        } catch (CertificateException e) {
            List<X509Certificate> intermediates =
                    credential.chain().subList(1, credential.chain().size());
            if (intermediates.isEmpty()) {
                throw e;
            }
            credential
                    .roots()
                    .verify(
                            Stream.concat(Stream.of(chain.get(0)), intermediates.stream())
                                    .toList(),
                            clock.instant());
        }
    }

    static void checkPurpose(X509Certificate certificate, String purpose) throws CertificateException {
        List<String> purposes = certificate.getExtendedKeyUsage();
        if (purposes == null || !purposes.contains(purpose)) {
            throw new CertificateException("the certificate's extended key usage does not allow this use");
        }
    }

    static void checkName(X509Certificate certificate, SSLParameters parameters, SSLSession session)
            throws CertificateException {
        String algorithm = parameters.getEndpointIdentificationAlgorithm();
        if (algorithm == null || algorithm.isEmpty()) {
            return;
        }
        String expectedHost = session.getPeerHost();
        Collection<List<?>> names = certificate.getSubjectAlternativeNames();
        if (names == null || names.stream().noneMatch(name -> isDns(name, expectedHost))) {
            throw new CertificateException("the certificate is not for " + expectedHost);
        }
    }

    private static boolean isDns(List<?> name, String expectedHost) {
        return Integer.valueOf(DNS_NAME).equals(name.get(0))
                && String.valueOf(name.get(1)).equalsIgnoreCase(expectedHost);
    }

    /** Sent to clients, which use the list to choose their certificate. */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return ownCredential.get().roots().certificates().toArray(X509Certificate[]::new);
    }
}
