package org.skep.pki.x509;

import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.ECKey;
import java.security.interfaces.RSAKey;
import java.security.spec.ECGenParameterSpec;

/** Generates and validates the key types that certificates may use. */
public final class KeyAlgorithms {

    private static final int MIN_RSA_BITS = 2048;
    private static final int MAX_RSA_BITS = 8192;
    private static final byte[] TEST_MESSAGE = {'s', 'k', 'e', 'p'};

    private KeyAlgorithms() {}

    /** Generates a P-256 key pair. */
    public static KeyPair generate() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** @throws InvalidKeyException unless the key is RSA with 2048 to 8192 bits, P-256, P-384 or P-521 */
    public static void checkSupported(PublicKey key) throws InvalidKeyException {
        signatureAlgorithm(key);
    }

    /** Returns the signature algorithm for this key. */
    public static String signatureAlgorithm(PublicKey key) throws InvalidKeyException {
        if (key instanceof RSAKey rsa) {
            int bits = rsa.getModulus().bitLength();
            if (bits < MIN_RSA_BITS || bits > MAX_RSA_BITS) {
                throw new InvalidKeyException("unsupported RSA key of " + bits + " bits");
            }
            return "SHA256withRSA";
        }
        if (key instanceof ECKey curve) {
            int bits = curve.getParams().getCurve().getField().getFieldSize();
            return switch (bits) {
                case 256 -> "SHA256withECDSA";
                case 384 -> "SHA384withECDSA";
                case 521 -> "SHA512withECDSA";
                default -> throw new InvalidKeyException("unsupported elliptic curve of " + bits + " bits");
            };
        }
        throw new InvalidKeyException("unsupported key algorithm " + key.getAlgorithm());
    }

    /** Returns whether the private key belongs to the public key. */
    public static boolean isKeyPair(PublicKey publicKey, PrivateKey privateKey) {
        try {
            String algorithm = signatureAlgorithm(publicKey);
            Signature signer = Signature.getInstance(algorithm);
            signer.initSign(privateKey);
            signer.update(TEST_MESSAGE);
            byte[] signature = signer.sign();
            Signature verifier = Signature.getInstance(algorithm);
            verifier.initVerify(publicKey);
            verifier.update(TEST_MESSAGE);
            return verifier.verify(signature);
        } catch (GeneralSecurityException e) {
            return false;
        }
    }
}
