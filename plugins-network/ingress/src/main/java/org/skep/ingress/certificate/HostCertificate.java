package org.skep.ingress.certificate;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.SecretValue;
import org.skep.ingress.text.Texts;

/**
 * The certificate that the proxies present for a host name. The name of the resource is the host name.
 *
 * @param id a digest of the host name and the chain
 * @param issuer {@code internal}, {@code secret}, or the URL of an ACME directory
 * @param chain the certificate and its intermediate certificates, as PEM
 * @param key the private key, as PEM
 */
public record HostCertificate(
        String id, String issuer, String chain, SecretValue key, Instant notBefore, Instant notAfter) {

    public static final ResourceType<HostCertificate> TYPE =
            ResourceType.of("certificate", HostCertificate.class).deliveredToNodes();

    /** A certificate of the internal CA, for a site that does not have the required certificate yet. */
    public static final ResourceType<HostCertificate> TEMPORARY =
            ResourceType.of("temporary-certificate", HostCertificate.class).deliveredToNodes();

    static final String INTERNAL = "internal";
    static final String SECRET = "secret";

    /** A command on HAProxy's socket must fit into one buffer. */
    private static final int MAX_PEM_LENGTH = 14_000;

    private static final Duration SHORT_LIFETIME = Duration.ofDays(10);

    /** @throws GeneralSecurityException if a proxy could not use the certificate for the host */
    public static HostCertificate of(String host, String issuer, List<X509Certificate> bundle, PrivateKey key)
            throws GeneralSecurityException {
        // Clients use their own copy of a root, so a root with a weak signature must not make the bundle unusable.
        List<X509Certificate> chain = Stream.concat(
                        Stream.of(bundle.get(0)), bundle.stream().skip(1).filter(other -> !isSelfSigned(other)))
                .toList();
        CertificateValidator.check(host, chain, key);
        String chainText = Pem.encode(chain);
        String keyText = Pem.encode(key);
        if (chainText.length() + keyText.length() > MAX_PEM_LENGTH) {
            throw new CertificateException("the chain and the key are larger than " + MAX_PEM_LENGTH + " bytes");
        }
        return new HostCertificate(
                Texts.digest(host + chainText),
                issuer,
                chainText,
                new SecretValue(keyText),
                chain.get(0).getNotBefore().toInstant(),
                chain.get(0).getNotAfter().toInstant());
    }

    private static boolean isSelfSigned(X509Certificate certificate) {
        try {
            certificate.verify(certificate.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    public Duration lifetime() {
        return Duration.between(notBefore, notAfter);
    }

    /** Returns when a third of the lifetime is left, or half of a short lifetime. */
    Instant defaultRenewal() {
        return notAfter.minus(lifetime().dividedBy(lifetime().compareTo(SHORT_LIFETIME) < 0 ? 2 : 3));
    }

    boolean fromAcme() {
        return !issuer.equals(INTERNAL) && !issuer.equals(SECRET);
    }

    /** Reads a chain and its key from PEM text, and rejects an expired certificate. */
    public static HostCertificate fromSecret(String host, String issuer, SecretValue content, Instant now)
            throws GeneralSecurityException {
        HostCertificate loaded = of(host, issuer, Pem.certificates(content.reveal()), Pem.privateKey(content.reveal()));
        if (loaded.notAfter().isBefore(now)) {
            throw new CertificateException("the certificate expired at " + Texts.time(loaded.notAfter()));
        }
        return loaded;
    }
}
