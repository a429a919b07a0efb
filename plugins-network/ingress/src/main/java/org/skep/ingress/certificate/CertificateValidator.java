package org.skep.ingress.certificate;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.x509.GeneralName;
import org.skep.ingress.route.Route;

/** Checks a certificate before the nodes receive it, because HAProxy does not start with an unusable certificate. */
final class CertificateValidator {

    private static final int MIN_RSA_BITS = 2048;
    private static final int MIN_EC_BITS = 256;
    private static final Pattern WEAK_SIGNATURE = Pattern.compile("(?i)(MD\\d|SHA1)with.*");

    private CertificateValidator() {}

    static void check(String host, List<X509Certificate> chain, PrivateKey key) throws GeneralSecurityException {
        for (X509Certificate certificate : chain) {
            checkStrength(certificate);
        }
        X509Certificate leaf = chain.get(0);
        if (!matches(leaf.getPublicKey(), key)) {
            throw new CertificateException("the private key does not belong to the first certificate");
        }
        List<String> names = dnsNames(leaf);
        if (!names.contains(host) && !names.contains(Route.wildcardOf(host))) {
            throw new CertificateException("the certificate is not valid for " + host);
        }
    }

    /** Applies the limits of OpenSSL's security level 2, which is Debian's default. */
    private static void checkStrength(X509Certificate certificate) throws CertificateException {
        PublicKey key = certificate.getPublicKey();
        boolean strongRsa = key instanceof RSAPublicKey rsa && rsa.getModulus().bitLength() >= MIN_RSA_BITS;
        boolean strongEc =
                key instanceof ECPublicKey ec && ec.getParams().getOrder().bitLength() >= MIN_EC_BITS;
        if (!strongRsa && !strongEc) {
            throw new CertificateException("each certificate needs an RSA key of at least " + MIN_RSA_BITS
                    + " bits, or an ECDSA key of at least " + MIN_EC_BITS + " bits");
        }
        if (WEAK_SIGNATURE.matcher(certificate.getSigAlgName()).matches()) {
            throw new CertificateException("a certificate has a weak signature: " + certificate.getSigAlgName());
        }
    }

    private static boolean matches(PublicKey publicKey, PrivateKey privateKey) throws GeneralSecurityException {
        if (!publicKey.getAlgorithm().equals(privateKey.getAlgorithm())) {
            return false;
        }
        Signature signature =
                Signature.getInstance(publicKey instanceof RSAPublicKey ? "SHA256withRSA" : "SHA256withECDSA");
        signature.initSign(privateKey);
        signature.update(publicKey.getEncoded());
        byte[] signed = signature.sign();
        signature.initVerify(publicKey);
        signature.update(publicKey.getEncoded());
        return signature.verify(signed);
    }

    private static List<String> dnsNames(X509Certificate certificate) throws CertificateException {
        Collection<List<?>> names = certificate.getSubjectAlternativeNames();
        if (names == null) {
            return List.of();
        }
        return names.stream()
                .filter(name -> name.get(0) instanceof Integer type && type == GeneralName.dNSName)
                .map(name -> name.get(1).toString().toLowerCase(Locale.ROOT))
                .toList();
    }
}
