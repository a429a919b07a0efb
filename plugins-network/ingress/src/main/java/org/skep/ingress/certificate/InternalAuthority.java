package org.skep.ingress.certificate;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.SwarmView;
import org.skep.ingress.text.Texts;

/**
 * The CA for private host names. This CA is separate from the CA of the nodes, because browsers trust it.
 *
 * @param certificate the root certificate, as PEM
 */
public record InternalAuthority(StoredKey key, String certificate) {

    static final ResourceType<InternalAuthority> TYPE = ResourceType.of("authority", InternalAuthority.class);
    static final String NAME = "internal";

    private static final Duration ROOT_LIFETIME = Duration.ofDays(20 * 365);
    private static final Duration LIFETIME = Duration.ofDays(90);
    private static final Duration CLOCK_SKEW = Duration.ofHours(1);
    private static final int SERIAL_BITS = 120;

    public static Optional<InternalAuthority> of(SwarmView view) {
        return view.get(TYPE, NAME);
    }

    public static InternalAuthority create(Instant now) {
        StoredKey key = StoredKey.generate();
        KeyPair pair = key.toKeyPair();
        X500Name name = new X500Name("O=Skep,CN=Skep internal CA " + Texts.digest(key.publicKey()));
        try {
            X509v3CertificateBuilder root = builder(name, name, pair.getPublic(), now, now.plus(ROOT_LIFETIME))
                    .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign));
            return new InternalAuthority(key, Pem.encode(List.of(sign(root, pair.getPrivate()))));
        } catch (GeneralSecurityException | IOException | OperatorCreationException e) {
            throw new IllegalStateException("cannot create the internal CA", e);
        }
    }

    /** Issues a certificate with a new key. */
    public HostCertificate issue(String host, Instant now) {
        KeyPair pair = StoredKey.generate().toKeyPair();
        try {
            X509Certificate leaf = certify(host, pair.getPublic(), now, now.plus(LIFETIME));
            return HostCertificate.of(host, HostCertificate.INTERNAL, List.of(leaf), pair.getPrivate());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the internal CA cannot issue a certificate for " + host, e);
        }
    }

    public X509Certificate certify(String host, PublicKey subjectKey, Instant now, Instant notAfter)
            throws GeneralSecurityException {
        KeyPair pair = key.toKeyPair();
        X509Certificate root = Pem.certificates(certificate).get(0);
        X500Name issuer = X500Name.getInstance(root.getSubjectX500Principal().getEncoded());
        GeneralNames names = new GeneralNames(new GeneralName(GeneralName.dNSName, host));
        AuthorityKeyIdentifier rootId = new JcaX509ExtensionUtils().createAuthorityKeyIdentifier(pair.getPublic());
        ExtendedKeyUsage serverAuth = new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth);
        try {
            X509v3CertificateBuilder leaf = builder(issuer, new X500Name("O=Skep"), subjectKey, now, notAfter)
                    .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                    .addExtension(Extension.extendedKeyUsage, false, serverAuth)
                    .addExtension(Extension.authorityKeyIdentifier, false, rootId)
                    .addExtension(Extension.subjectAlternativeName, false, names);
            return sign(leaf, pair.getPrivate());
        } catch (IOException | OperatorCreationException e) {
            throw new CertificateException(e);
        }
    }

    private static X509v3CertificateBuilder builder(
            X500Name issuer, X500Name subject, PublicKey subjectKey, Instant now, Instant notAfter)
            throws GeneralSecurityException, IOException {
        BigInteger serial = new BigInteger(SERIAL_BITS, new SecureRandom()).add(BigInteger.ONE);
        X509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                issuer, serial, Date.from(now.minus(CLOCK_SKEW)), Date.from(notAfter), subject, subjectKey);
        return builder.addExtension(
                Extension.subjectKeyIdentifier,
                false,
                new JcaX509ExtensionUtils().createSubjectKeyIdentifier(subjectKey));
    }

    private static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey signingKey)
            throws CertificateException, OperatorCreationException {
        ContentSigner signer = new JcaContentSignerBuilder("SHA256withECDSA").build(signingKey);
        return new JcaX509CertificateConverter().getCertificate(builder.build(signer));
    }
}
