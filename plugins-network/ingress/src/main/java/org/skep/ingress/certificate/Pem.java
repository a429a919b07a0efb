package org.skep.ingress.certificate;

import java.io.IOException;
import java.io.StringReader;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;

/** Reads and writes certificates and keys as PEM. Errors never contain the text, which may be a secret. */
public final class Pem {

    private static final int LINE_LENGTH = 64;

    private Pem() {}

    public static String encode(List<X509Certificate> certificates) throws CertificateException {
        StringBuilder text = new StringBuilder();
        for (X509Certificate certificate : certificates) {
            text.append(block("CERTIFICATE", certificate.getEncoded()));
        }
        return text.toString();
    }

    public static String encode(PrivateKey key) {
        return block("PRIVATE KEY", key.getEncoded());
    }

    private static String block(String type, byte[] content) {
        String body = Base64.getMimeEncoder(LINE_LENGTH, new byte[] {'\n'}).encodeToString(content);
        return "-----BEGIN " + type + "-----\n" + body + "\n-----END " + type + "-----\n";
    }

    /** Returns at least one certificate. */
    public static List<X509Certificate> certificates(String text) throws CertificateException {
        List<X509Certificate> certificates = new ArrayList<>();
        for (Object object : objects(text)) {
            if (object instanceof X509CertificateHolder holder) {
                certificates.add(new JcaX509CertificateConverter().getCertificate(holder));
            }
        }
        if (certificates.isEmpty()) {
            throw new CertificateException("there is no certificate in PEM format");
        }
        return certificates;
    }

    static PrivateKey privateKey(String text) throws CertificateException {
        for (Object object : objects(text)) {
            Object content = object instanceof PEMKeyPair pair ? pair.getPrivateKeyInfo() : object;
            if (content instanceof PrivateKeyInfo key) {
                try {
                    return new JcaPEMKeyConverter().getPrivateKey(key);
                } catch (IOException e) {
                    throw new CertificateException("the private key is damaged or has an unsupported type", e);
                }
            }
        }
        throw new CertificateException("there is no unencrypted private key in PEM format");
    }

    private static List<Object> objects(String text) throws CertificateException {
        List<Object> objects = new ArrayList<>();
        // PEM is ASCII. Removing the other characters removes byte order marks, and the zero bytes of UTF-16.
        String ascii = text.replaceAll("[^\\x20-\\x7e\\n]", "");
        try (PEMParser parser = new PEMParser(new StringReader(ascii))) {
            for (Object object = parser.readObject(); object != null; object = parser.readObject()) {
                objects.add(object);
            }
        } catch (IOException | RuntimeException e) {
            // Bouncy Castle reports malformed base64 and ASN.1 with several unchecked exceptions.
            throw new CertificateException("the text is not valid PEM", e);
        }
        return objects;
    }
}
