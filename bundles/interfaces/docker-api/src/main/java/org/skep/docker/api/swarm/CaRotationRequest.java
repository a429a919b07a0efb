package org.skep.docker.api.swarm;

import com.google.protobuf.ByteString;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.Optional;
import org.skep.control.Clusters;
import org.skep.docker.json.JsonValue;
import org.skep.protocol.Cluster;
import org.skep.protocol.RootCA;

/**
 * The root CA rotation that a swarm update requests. The Docker API has no separate endpoint for rotation: a client
 * either sends its own CA certificate and key, or changes ForceRotate to get a generated CA.
 *
 * @param forceRotate zero if the client omits the field
 */
record CaRotationRequest(Optional<Clusters.Signer> signer, long forceRotate) {

    static CaRotationRequest of(JsonValue spec) {
        String certificate = caConfigField(spec, "SigningCACert");
        String key = caConfigField(spec, "SigningCAKey");
        return new CaRotationRequest(
                certificate.isEmpty() && key.isEmpty()
                        ? Optional.empty()
                        : Optional.of(new Clusters.Signer(certificate, key)),
                spec.at("CAConfig.ForceRotate").map(JsonValue::count).orElse(0L));
    }

    private static String caConfigField(JsonValue spec, String name) {
        return spec.at("CAConfig." + name).map(JsonValue::text).orElse("");
    }

    boolean differsFrom(Cluster current) {
        return signer.map(requested -> !isNewestRoot(requested.certificate(), current.getRootCa()))
                .orElse(forceRotate != 0
                        && forceRotate != current.getSpec().getCaConfig().getForceRotate());
    }

    private static boolean isNewestRoot(String pem, RootCA root) {
        Optional<Certificate> certificate = certificate(ByteString.copyFromUtf8(pem));
        return certificate.isPresent()
                && certificate.equals(certificate(
                        root.hasRootRotation() ? root.getRootRotation().getCaCert() : root.getCaCert()));
    }

    /** Returns empty if the certificate is malformed. The rotation itself reports that error. */
    private static Optional<Certificate> certificate(ByteString pem) {
        try {
            return Optional.of(CertificateFactory.getInstance("X.509").generateCertificate(pem.newInput()));
        } catch (CertificateException e) {
            return Optional.empty();
        }
    }
}
