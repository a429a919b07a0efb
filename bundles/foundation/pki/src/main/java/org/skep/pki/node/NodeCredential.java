package org.skep.pki.node;

import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import org.skep.api.node.NodeIdentity;
import org.skep.pki.x509.CertificateAuthority;
import org.skep.pki.x509.KeyAlgorithms;
import org.skep.pki.x509.RootCertificates;

/** A node's certificate chain, private key and trusted roots, verified to match each other. */
final class NodeCredential {

    private final List<X509Certificate> chain;
    private final PrivateKey key;
    private final RootCertificates roots;
    private final NodeIdentity identity;

    /** @throws CertificateException if the key does not match, or no root issued the certificate to a node */
    NodeCredential(List<X509Certificate> chain, PrivateKey key, RootCertificates roots) throws CertificateException {
        this.chain = List.copyOf(chain);
        this.key = key;
        this.roots = roots;
        this.identity = NodeIdentity.of(chain.get(0));
        if (!KeyAlgorithms.isKeyPair(chain.get(0).getPublicKey(), key)) {
            throw new CertificateException("the certificate does not match the key");
        }
        roots.verifyIssuer(chain);
    }

    List<X509Certificate> chain() {
        return chain;
    }

    X509Certificate certificate() {
        return chain.get(0);
    }

    PrivateKey key() {
        return key;
    }

    RootCertificates roots() {
        return roots;
    }

    NodeIdentity identity() {
        return identity;
    }

    /** @throws CertificateException if the certificate was not issued under these roots */
    NodeCredential withRoots(RootCertificates newRoots) throws CertificateException {
        return new NodeCredential(chain, key, newRoots);
    }

    /** Returns the issue time, estimated from the start of the validity period. */
    Instant issuedAt() {
        return certificate().getNotBefore().toInstant().plus(CertificateAuthority.BACKDATING);
    }

    Instant expiresAt() {
        return certificate().getNotAfter().toInstant();
    }

    @Override
    public String toString() {
        return "Credential[" + identity + "]";
    }
}
