package org.skep.pki;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.Signature;
import java.security.cert.X509Certificate;
import org.skep.pki.x509.CertificateAuthority;
import org.skep.pki.x509.KeyAlgorithms;
import org.skep.pki.x509.Pem;
import org.skep.protocol.RootCA;
import org.skep.protocol.TrustedRoots;

/** Signs messages with the key of the swarm's root CA, which only managers have. */
public final class RootSignatures {

    /** No certificate starts with these bytes, so the signature of a message is never valid for a certificate. */
    private static final byte[] PREFIX = "skep message\n".getBytes(StandardCharsets.US_ASCII);

    private RootSignatures() {}

    /** During a rotation, signs with the old root, which all nodes trust. */
    public static byte[] sign(RootCA root, byte[] message) {
        try {
            CertificateAuthority authority =
                    CertificateAuthority.of(root.toBuilder().clearRootRotation().build());
            Signature signer = signature(authority.certificate());
            signer.initSign(authority.key());
            signer.update(PREFIX);
            signer.update(message);
            return signer.sign();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot sign with the key of the root CA", e);
        }
    }

    /** Returns whether a trusted root has signed the message. */
    public static boolean isValid(RootCA root, byte[] message, byte[] signature) {
        try {
            return Pem.certificates(TrustedRoots.of(root).toByteArray()).stream()
                    .anyMatch(certificate -> hasSigned(certificate, message, signature));
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    private static boolean hasSigned(X509Certificate certificate, byte[] message, byte[] signature) {
        try {
            Signature verifier = signature(certificate);
            verifier.initVerify(certificate.getPublicKey());
            verifier.update(PREFIX);
            verifier.update(message);
            return verifier.verify(signature);
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    private static Signature signature(X509Certificate certificate) throws GeneralSecurityException {
        return Signature.getInstance(KeyAlgorithms.signatureAlgorithm(certificate.getPublicKey()));
    }
}
