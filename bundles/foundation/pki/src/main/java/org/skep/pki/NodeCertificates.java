package org.skep.pki;

import com.google.protobuf.ByteString;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.skep.pki.x509.Pem;
import org.skep.protocol.Certificate;
import org.skep.protocol.Cluster;
import org.skep.protocol.IssuanceStatus;
import org.skep.protocol.Times;

/** Helpers for the validity period of node certificates and the certificate fields of node objects. */
public final class NodeCertificates {

    /** The default validity period. */
    public static final Duration DEFAULT_LIFE = Duration.ofHours(2160);

    /** The minimum validity period. A shorter period would leave no time to renew. */
    public static final Duration SHORTEST_LIFE = Duration.ofHours(1);

    private NodeCertificates() {}

    /** Returns the validity period for a certificate that is issued now. */
    public static Duration life(Cluster cluster) {
        Duration configured = Times.duration(cluster.getSpec().getCaConfig().getNodeCertExpiry());
        return configured.compareTo(SHORTEST_LIFE) < 0 ? DEFAULT_LIFE : configured;
    }

    /**
     * Returns the node object's certificate field after a certificate was issued.
     *
     * @param before the previous value of the field
     * @param chain starts with the node's certificate
     */
    public static Certificate issued(Certificate before, List<X509Certificate> chain) {
        Instant expiry = chain.get(0).getNotAfter().toInstant();
        Instant latest = latestEnd(before).filter(expiry::isBefore).orElse(expiry);
        return before.toBuilder()
                .setCertificate(ByteString.copyFrom(Pem.of(chain)))
                .setLatestEnd(Times.timestamp(latest))
                .setStatus(IssuanceStatus.newBuilder().setState(IssuanceStatus.State.ISSUED))
                .build();
    }

    /** Returns the latest expiry of all certificates ever issued to the node, or empty if it has none. */
    public static Optional<Instant> latestEnd(Certificate certificate) {
        if (certificate.hasLatestEnd()) {
            return Optional.of(Times.instant(certificate.getLatestEnd()));
        }
        try {
            return Optional.of(Pem.certificates(certificate.getCertificate().toByteArray())
                    .get(0)
                    .getNotAfter()
                    .toInstant());
        } catch (CertificateException e) {
            return Optional.empty();
        }
    }
}
