package org.skep.api.node;

import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Map;
import javax.net.ssl.SSLContext;

/**
 * Certificates with which Docker's API and its users know each other. They come from an authority of this node that signs
 * nothing else, so that no node of the swarm gets in with its own. A service.
 */
public interface ApiCertificates {

    /**
     * For a server that trusts only the certificates of this node's and the swarm's users.
     *
     * @param names host names and addresses by which clients know it
     */
    SSLContext server(Collection<String> names);

    /** A new certificate for a user, whose name is its common name. It opens nothing by itself. */
    Issued issue(String user);

    /** Makes later {@link #server} contexts work for the swarm's users, too. Both arguments are PEM; the key is not stored. */
    default void trustSwarm(byte[] caCertificate, byte[] caKey) {
        throw new UnsupportedOperationException("only this node's own certificates are supported");
    }

    /** Changes when earlier {@link #server} contexts are outdated. */
    default long revision() {
        return 0;
    }

    /**
     * What a user needs.
     *
     * @param files as docker wants them in {@code DOCKER_CERT_PATH}: {@code ca.pem}, {@code cert.pem} and {@code key.pem}
     */
    record Issued(X509Certificate certificate, Map<String, String> files) {

        public Issued {
            files = Map.copyOf(files);
        }
    }
}
