package org.skep.pki;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.skep.api.SkepException;
import org.skep.pki.x509.CertificateAuthority;
import org.skep.pki.x509.Pem;
import org.skep.pki.x509.RootCertificates;
import org.skep.protocol.Node;
import org.skep.protocol.RootCA;

/**
 * Root CA rotation: both roots are trusted until every node has a certificate from the new root. These methods only
 * compute changes to the cluster object. The leader watches that object and drives the rotation.
 */
public final class RootRotation {

    /** A new root certificate must be valid for at least this long. */
    private static final Duration MIN_REMAINING_VALIDITY = Duration.ofDays(365);

    private RootRotation() {}

    /** Starts a rotation to a newly generated root, replacing any rotation in progress. */
    public static RootCA begin(RootCA root, Instant now) {
        return startRotationTo(root, CertificateAuthority.create(now), now);
    }

    /**
     * Starts a rotation to a root that the operator provides. Passing the current root cancels a rotation in progress.
     *
     * @param certificate as PEM
     * @param key as PEM; never included in exception messages
     * @throws SkepException {@code INVALID_CA} with the reason
     */
    public static RootCA begin(RootCA root, String certificate, String key, Instant now) {
        CertificateAuthority next = validate(certificate, key, now);
        X509Certificate current = currentAuthority(root).certificate();
        if (!samePublicKey(next.certificate(), current)) {
            return startRotationTo(root, next, now);
        }
        if (root.hasRootRotation()) {
            return root.toBuilder().clearRootRotation().build();
        }
        throw invalidCa("it has the same key as the current root CA", "provide a certificate with a different key");
    }

    private static CertificateAuthority validate(String certificate, String key, Instant now) {
        if (key.isBlank()) {
            throw invalidCa("its key is missing", "also specify --ca-key; external CAs are not supported");
        }
        if (certificate.isBlank()) {
            throw invalidCa("its certificate is missing", "also specify --ca-cert");
        }
        RootCertificates roots;
        try {
            roots = RootCertificates.of(certificate.getBytes(StandardCharsets.UTF_8));
        } catch (CertificateException e) {
            throw invalidCa(e.getMessage(), "provide one self-signed CA certificate in PEM format");
        }
        if (roots.certificates().size() != 1) {
            throw invalidCa(
                    "the file contains " + roots.certificates().size() + " certificates",
                    "provide exactly one certificate");
        }
        X509Certificate root = roots.certificates().get(0);
        boolean[] usage = root.getKeyUsage();
        if (usage != null && !usage[KEY_CERT_SIGN]) {
            throw invalidCa("its key usage does not include keyCertSign", "");
        }
        Instant notBefore = root.getNotBefore().toInstant();
        if (notBefore.isAfter(now)) {
            throw invalidCa("it is not valid before " + notBefore, "");
        }
        Instant notAfter = root.getNotAfter().toInstant();
        if (notAfter.isBefore(now.plus(MIN_REMAINING_VALIDITY))) {
            throw invalidCa("it expires at " + notAfter, "it must be valid for at least one more year");
        }
        try {
            return CertificateAuthority.of(Pem.of(List.of(root)), key.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw invalidCa(
                    e.getMessage(), "use an ECDSA key on P-256, P-384 or P-521, or an RSA key of at least 2048 bits");
        }
    }

    /** The index of the {@code keyCertSign} bit in the X.509 key usage extension. */
    private static final int KEY_CERT_SIGN = 5;

    private static RootCA startRotationTo(RootCA root, CertificateAuthority next, Instant now) {
        try {
            X509Certificate crossSigned = currentAuthority(root).crossSign(next.certificate(), now);
            return root.toBuilder()
                    .setRootRotation(org.skep.protocol.RootRotation.newBuilder()
                            .setCaCert(pem(next.certificate()))
                            .setCaKey(pem(next.key()))
                            .setCrossSignedCaCert(pem(crossSigned)))
                    .build();
        } catch (GeneralSecurityException e) {
            throw SkepException.state("INVALID_CA", "cannot rotate the root CA: " + e.getMessage(), "");
        }
    }

    /** Returns whether the node's certificate was issued by the root that remains after the rotation. */
    public static boolean isDone(RootCA root, Node node) {
        try {
            ByteString targetRoot =
                    root.hasRootRotation() ? root.getRootRotation().getCaCert() : root.getCaCert();
            X509Certificate issuer = Pem.certificates(targetRoot.toByteArray()).get(0);
            ByteString reportedIssuerKey = node.getDescription().getTlsInfo().getCertIssuerPublicKey();
            // Prefer the issuer that the node reports: the node may not have received its new certificate yet.
            return reportedIssuerKey.isEmpty()
                    ? RootCertificates.hasSigned(issuer, certificate(node))
                    : Arrays.equals(
                            reportedIssuerKey.toByteArray(),
                            issuer.getPublicKey().getEncoded());
        } catch (CertificateException e) {
            return false;
        }
    }

    private static X509Certificate certificate(Node node) throws CertificateException {
        return Pem.certificates(node.getCertificate().getCertificate().toByteArray())
                .get(0);
    }

    /** Completes the rotation: the new root becomes the only root, and the join tokens are replaced. */
    public static RootCA complete(RootCA root) {
        ByteString certificate = root.getRootRotation().getCaCert();
        return root.toBuilder()
                .setCaCert(certificate)
                .setCaKey(root.getRootRotation().getCaKey())
                .setCaCertHash(JoinToken.hash(certificate.toByteArray()))
                .setJoinTokens(JoinToken.both(certificate.toByteArray()))
                .clearRootRotation()
                .build();
    }

    /** Generates a new root CA with join tokens, for the cluster object. */
    public static RootCA found(Instant now) {
        CertificateAuthority authority = CertificateAuthority.create(now);
        ByteString certificate = pem(authority.certificate());
        return RootCA.newBuilder()
                .setCaCert(certificate)
                .setCaKey(pem(authority.key()))
                .setCaCertHash(JoinToken.hash(certificate.toByteArray()))
                .setJoinTokens(JoinToken.both(certificate.toByteArray()))
                .build();
    }

    private static CertificateAuthority currentAuthority(RootCA root) {
        try {
            return CertificateAuthority.of(root.toBuilder().clearRootRotation().build());
        } catch (GeneralSecurityException e) {
            throw SkepException.state("INVALID_CA", "cannot read the key of the current root CA", "");
        }
    }

    private static boolean samePublicKey(X509Certificate one, X509Certificate other) {
        return Arrays.equals(
                one.getPublicKey().getEncoded(), other.getPublicKey().getEncoded());
    }

    private static ByteString pem(X509Certificate certificate) {
        return ByteString.copyFrom(Pem.of(List.of(certificate)));
    }

    private static ByteString pem(PrivateKey key) {
        return ByteString.copyFrom(Pem.of(key));
    }

    private static SkepException invalidCa(String reason, String hint) {
        return SkepException.user("INVALID_CA", "this root CA cannot be used: " + reason, hint);
    }
}
