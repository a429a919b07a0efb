package org.skep.pki.x509;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.CertIOException;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.skep.api.node.NodeIdentity;
import org.skep.protocol.RootCA;

/** A certificate authority. The swarm's CA signs node certificates, and the API CAs sign user certificates. */
public final class CertificateAuthority {

    /** Certificates are valid from this long before they are issued, to tolerate clock skew. */
    public static final Duration BACKDATING = Duration.ofHours(1);

    private static final Duration ROOT_VALIDITY = Duration.ofSeconds(630_720_000);
    private static final int SERIAL_BITS = 159;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final X509Certificate certificate;
    private final PrivateKey key;
    private final List<X509Certificate> intermediates;

    private CertificateAuthority(X509Certificate certificate, PrivateKey key, List<X509Certificate> intermediates) {
        this.certificate = certificate;
        this.key = key;
        this.intermediates = List.copyOf(intermediates);
    }

    /** Generates a root CA for a swarm. */
    public static CertificateAuthority create(Instant now) {
        return create(NodeIdentity.AUTHORITY, now);
    }

    /** Generates a root CA with this common name. */
    public static CertificateAuthority create(String commonName, Instant now) {
        KeyPair keys = KeyAlgorithms.generate();
        X500Name name = new X500NameBuilder().addRDN(BCStyle.CN, commonName).build();
        SubjectPublicKeyInfo publicKey =
                SubjectPublicKeyInfo.getInstance(keys.getPublic().getEncoded());
        X509v3CertificateBuilder builder = new X509v3CertificateBuilder(
                name, serial(), date(now.minus(BACKDATING)), date(now.plus(ROOT_VALIDITY)), name, publicKey);
        try {
            JcaX509ExtensionUtils identifiers = new JcaX509ExtensionUtils();
            addCaExtensions(builder);
            builder.addExtension(
                    Extension.subjectKeyIdentifier, false, identifiers.createSubjectKeyIdentifier(publicKey));
            return new CertificateAuthority(
                    sign(builder, keys.getPublic(), keys.getPrivate()), keys.getPrivate(), List.of());
        } catch (GeneralSecurityException | CertIOException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Loads an existing root CA.
     *
     * @throws GeneralSecurityException if the key does not match the certificate
     */
    public static CertificateAuthority of(byte[] certificate, byte[] key) throws GeneralSecurityException {
        List<X509Certificate> chain = Pem.certificates(certificate);
        PrivateKey privateKey = Pem.privateKey(key);
        KeyAlgorithms.checkSupported(chain.get(0).getPublicKey());
        if (!KeyAlgorithms.isKeyPair(chain.get(0).getPublicKey(), privateKey)) {
            throw new InvalidKeyException("the key does not match the certificate");
        }
        return new CertificateAuthority(chain.get(0), privateKey, List.of());
    }

    /** Loads the cluster's signing CA. During a rotation, this is the new root. */
    public static CertificateAuthority of(RootCA root) throws GeneralSecurityException {
        if (!root.hasRootRotation()) {
            return of(root.getCaCert().toByteArray(), root.getCaKey().toByteArray());
        }
        CertificateAuthority next = of(
                root.getRootRotation().getCaCert().toByteArray(),
                root.getRootRotation().getCaKey().toByteArray());
        return new CertificateAuthority(
                next.certificate,
                next.key,
                Pem.certificates(root.getRootRotation().getCrossSignedCaCert().toByteArray()));
    }

    public X509Certificate certificate() {
        return certificate;
    }

    /** Returns the CA's secret key. */
    public PrivateKey key() {
        return key;
    }

    /**
     * Issues a node certificate.
     *
     * @return the node's certificate, followed by the intermediates up to a root that all nodes trust
     */
    public List<X509Certificate> issue(PublicKey nodeKey, NodeIdentity identity, Duration validity, Instant now)
            throws GeneralSecurityException {
        String organizationalUnit = identity.unit();
        X500Name subject = new X500NameBuilder()
                .addRDN(BCStyle.O, identity.clusterId())
                .addRDN(BCStyle.OU, organizationalUnit)
                .addRDN(BCStyle.CN, identity.nodeId())
                .build();
        List<GeneralName> names = new ArrayList<>();
        names.add(new GeneralName(GeneralName.dNSName, organizationalUnit));
        names.add(new GeneralName(GeneralName.dNSName, identity.nodeId()));
        if (identity.manager()) {
            names.add(new GeneralName(GeneralName.dNSName, NodeIdentity.AUTHORITY));
        }
        List<X509Certificate> chain = new ArrayList<>();
        KeyPurposeId[] purposes = {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
        chain.add(issue(nodeKey, subject, names, purposes, validity, now));
        chain.addAll(intermediates);
        return List.copyOf(chain);
    }

    /**
     * Issues a certificate for a user or an API server.
     *
     * @param names subject alternative names; may be empty
     */
    public X509Certificate issue(
            PublicKey subject,
            String commonName,
            List<GeneralName> names,
            KeyPurposeId purpose,
            Duration validity,
            Instant now)
            throws GeneralSecurityException {
        X500Name name = new X500NameBuilder().addRDN(BCStyle.CN, commonName).build();
        return issue(subject, name, names, new KeyPurposeId[] {purpose}, validity, now);
    }

    private X509Certificate issue(
            PublicKey subject,
            X500Name name,
            List<GeneralName> names,
            KeyPurposeId[] purposes,
            Duration validity,
            Instant now)
            throws GeneralSecurityException {
        X509v3CertificateBuilder builder = builder(name, subject, now, limitToOwnExpiry(now.plus(validity)));
        try {
            builder.addExtension(
                    Extension.subjectKeyIdentifier,
                    false,
                    new JcaX509ExtensionUtils()
                            .createSubjectKeyIdentifier(SubjectPublicKeyInfo.getInstance(subject.getEncoded())));
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
            builder.addExtension(
                    Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature | KeyUsage.keyEncipherment));
            builder.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes));
            if (!names.isEmpty()) {
                builder.addExtension(
                        Extension.subjectAlternativeName, false, new GeneralNames(names.toArray(GeneralName[]::new)));
            }
        } catch (CertIOException e) {
            throw new IllegalStateException(e);
        }
        return sign(builder, certificate.getPublicKey(), key);
    }

    /** Cross-signs another root, so that peers that trust this CA also trust the certificates of the other root. */
    public X509Certificate crossSign(X509Certificate other, Instant now) throws GeneralSecurityException {
        X500Name subject = X500Name.getInstance(other.getSubjectX500Principal().getEncoded());
        X509v3CertificateBuilder builder = builder(
                subject,
                other.getPublicKey(),
                now,
                limitToOwnExpiry(other.getNotAfter().toInstant()));
        try {
            builder.addExtension(Extension.subjectKeyIdentifier, false, new SubjectKeyIdentifier(keyId(other)));
            addCaExtensions(builder);
        } catch (CertIOException e) {
            throw new IllegalStateException(e);
        }
        return sign(builder, certificate.getPublicKey(), key);
    }

    private X509v3CertificateBuilder builder(X500Name subject, PublicKey subjectKey, Instant now, Instant notAfter)
            throws GeneralSecurityException {
        SubjectPublicKeyInfo info = SubjectPublicKeyInfo.getInstance(subjectKey.getEncoded());
        X509v3CertificateBuilder builder = new X509v3CertificateBuilder(
                X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded()),
                serial(),
                date(now.minus(BACKDATING)),
                date(notAfter),
                subject,
                info);
        try {
            builder.addExtension(
                    Extension.authorityKeyIdentifier, false, new AuthorityKeyIdentifier(keyId(certificate)));
        } catch (CertIOException e) {
            throw new IllegalStateException(e);
        }
        return builder;
    }

    /**
     * Returns the subject key identifier. It identifies the key and not the certificate, because during a rotation the
     * new root has two certificates for one key.
     */
    private static byte[] keyId(X509Certificate certificate) throws GeneralSecurityException {
        byte[] extension = certificate.getExtensionValue(Extension.subjectKeyIdentifier.getId());
        return extension == null
                ? new JcaX509ExtensionUtils()
                        .createSubjectKeyIdentifier(SubjectPublicKeyInfo.getInstance(
                                certificate.getPublicKey().getEncoded()))
                        .getKeyIdentifier()
                : SubjectKeyIdentifier.getInstance(
                                ASN1OctetString.getInstance(extension).getOctets())
                        .getKeyIdentifier();
    }

    private Instant limitToOwnExpiry(Instant notAfter) {
        Instant ownExpiry = certificate.getNotAfter().toInstant();
        return notAfter.isBefore(ownExpiry) ? notAfter : ownExpiry;
    }

    private static void addCaExtensions(X509v3CertificateBuilder builder) throws CertIOException {
        builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
        builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
    }

    private static X509Certificate sign(X509v3CertificateBuilder builder, PublicKey publicKey, PrivateKey privateKey)
            throws GeneralSecurityException {
        try {
            return Pem.certificate(builder.build(
                            new JcaContentSignerBuilder(KeyAlgorithms.signatureAlgorithm(publicKey)).build(privateKey))
                    .getEncoded());
        } catch (OperatorCreationException | IOException e) {
            throw new CertificateException("the certificate cannot be signed", e);
        }
    }

    private static BigInteger serial() {
        return new BigInteger(SERIAL_BITS, RANDOM).add(BigInteger.ONE);
    }

    private static Date date(Instant instant) {
        return Date.from(instant.truncatedTo(ChronoUnit.SECONDS));
    }
}
