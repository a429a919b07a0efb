package org.skep.daemon;

import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Map;
import javax.net.ssl.SSLContext;

/**
 * A service that provides TLS certificates for the Docker API and its users. A dedicated CA on this node issues these
 * certificates, so the swarm's node certificates give no access to the API.
 */
public interface ApiCertificates {

    /**
     * Returns a server context that trusts only the certificates of this node's users and the swarm's users.
     *
     * @param names the host names and addresses that clients connect to
     */
    SSLContext server(Collection<String> names);

    /** Issues a client certificate with the user's name as its common name. The certificate alone grants no access. */
    Issued issue(String user);

    /**
     * Adds the CA of the swarm's users, so that later {@link #server} contexts also work for those users. Both
     * arguments are PEM. The key is not stored.
     */
    default void trustSwarm(byte[] caCertificate, byte[] caKey) {
        throw new UnsupportedOperationException("only this node's own certificates are supported");
    }

    /** Returns a number that changes when earlier {@link #server} contexts become outdated. */
    default long revision() {
        return 0;
    }

    /**
     * A client certificate and its files.
     *
     * @param files the content by file name, as Docker expects the files in {@code DOCKER_CERT_PATH}: {@code ca.pem},
     *     {@code cert.pem} and {@code key.pem}
     */
    record Issued(X509Certificate certificate, Map<String, String> files) {

        public Issued {
            files = Map.copyOf(files);
        }
    }
}
