package org.skep.pki.x509;

import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.Date;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The root certificates that a node trusts. */
public final class RootCertificates {

    private final byte[] pem;
    private final List<X509Certificate> certificates;

    private RootCertificates(byte[] pem, List<X509Certificate> certificates) {
        this.pem = pem;
        this.certificates = certificates;
    }

    /** @throws CertificateException unless every certificate is a self-signed CA certificate */
    public static RootCertificates of(byte[] pem) throws CertificateException {
        List<X509Certificate> certificates = Pem.certificates(pem);
        for (X509Certificate certificate : certificates) {
            if (certificate.getBasicConstraints() < 0 || !hasSigned(certificate, certificate)) {
                throw new CertificateException(name(certificate) + " is not a root CA certificate");
            }
        }
        return new RootCertificates(pem.clone(), certificates);
    }

    /** Returns the original bytes, because join tokens contain their digest. */
    public byte[] pem() {
        return pem.clone();
    }

    public List<X509Certificate> certificates() {
        return certificates;
    }

    /** Returns when the last root expires. */
    public Instant latestExpiry() {
        return certificates.stream()
                .map(root -> root.getNotAfter().toInstant())
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    /**
     * Verifies that the chain leads to one of these roots, and that all its certificates are valid at the given time.
     *
     * @throws CertificateException with the reason, including the dates if a certificate is expired or not yet valid
     */
    public void verify(List<X509Certificate> chain, Instant when) throws CertificateException {
        checkTime(chain.get(0), when);
        requireIssuer(verifyTime(when), chain, when);
    }

    private static void requireIssuer(List<X509Certificate> roots, List<X509Certificate> chain, Instant when)
            throws CertificateException {
        if (!chainsToRoot(roots, chain, when)) {
            throw new CertificateException("no trusted root CA has issued the certificate of " + name(chain.get(0)));
        }
    }

    /**
     * Returns the roots that are valid at the given time.
     *
     * @throws CertificateException with the dates, if there are none
     */
    public List<X509Certificate> verifyTime(Instant when) throws CertificateException {
        List<X509Certificate> validRoots = certificates.stream()
                .filter(root -> !when.isBefore(root.getNotBefore().toInstant())
                        && !when.isAfter(root.getNotAfter().toInstant()))
                .toList();
        if (validRoots.isEmpty()) {
            checkTime(certificates.get(0), when);
        }
        return validRoots;
    }

    /**
     * Like {@link #verify}, but ignores the current time. It therefore accepts expired certificates, and certificates
     * whose issuer's clock was wrong.
     */
    public void verifyIssuer(List<X509Certificate> chain) throws CertificateException {
        Instant allWereValid = chain.stream()
                .map(certificate -> certificate.getNotBefore().toInstant())
                .max(Comparator.naturalOrder())
                .orElseThrow();
        requireIssuer(certificates, chain, allWereValid);
    }

    private static void checkTime(X509Certificate certificate, Instant when) throws CertificateException {
        Instant from = certificate.getNotBefore().toInstant();
        Instant to = certificate.getNotAfter().toInstant();
        if (when.isAfter(to)) {
            throw new CertificateExpiredException("the certificate of " + name(certificate) + " expired at " + to
                    + ", and the current time is " + truncateToSeconds(when));
        }
        if (when.isBefore(from)) {
            throw new CertificateNotYetValidException("the certificate of " + name(certificate)
                    + " is not valid before " + from + ", and the current time is " + truncateToSeconds(when));
        }
    }

    private static Instant truncateToSeconds(Instant instant) {
        return Instant.ofEpochSecond(instant.getEpochSecond());
    }

    /**
     * Tries each prefix of the chain: during a root rotation, the chain may continue past a root that this node trusts.
     */
    private static boolean chainsToRoot(List<X509Certificate> roots, List<X509Certificate> chain, Instant when)
            throws CertificateException {
        if (roots.isEmpty()) {
            return false;
        }
        Set<TrustAnchor> anchors =
                roots.stream().map(root -> new TrustAnchor(root, null)).collect(Collectors.toSet());
        for (int length = 1; length <= chain.size(); length++) {
            if (isValidPath(anchors, chain.subList(0, length), when)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isValidPath(Set<TrustAnchor> anchors, List<X509Certificate> path, Instant when)
            throws CertificateException {
        try {
            PKIXParameters parameters = new PKIXParameters(anchors);
            parameters.setRevocationEnabled(false);
            parameters.setDate(Date.from(when));
            CertPathValidator.getInstance("PKIX")
                    .validate(CertificateFactory.getInstance("X.509").generateCertPath(path), parameters);
            return true;
        } catch (CertificateException e) {
            throw e;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /** Returns whether the key of {@code issuer} signed {@code certificate}. */
    public static boolean hasSigned(X509Certificate issuer, X509Certificate certificate) {
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    private static String name(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().getName();
    }
}
