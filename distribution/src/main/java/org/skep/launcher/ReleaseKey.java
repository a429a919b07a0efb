package org.skep.launcher;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.X509EncodedKeySpec;
import java.util.Base64;
import java.util.HexFormat;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.api.file.IoReasons;
import org.skep.api.file.TextException;
import org.skep.api.file.TextLines;

/**
 * The public key that upgrade archives must be signed with. Signatures have the format of {@code openssl dgst -sha256
 * -sign}.
 *
 * @param file the key's file
 */
record ReleaseKey(Path file, PublicKey key) {

    /** The DigestInfo prefix for SHA-256, which RSA signatures put before the digest (RFC 8017). */
    private static final String SHA_256_DIGEST_INFO = "3031300d060960864801650304020105000420";

    static ReleaseKey read(DaemonSetting setting, Path file) {
        try {
            String text = TextLines.of(Files.readAllBytes(file)).stream()
                    .map(String::strip)
                    .filter(line -> !line.startsWith("-----"))
                    .collect(Collectors.joining());
            return new ReleaseKey(file, key(Base64.getDecoder().decode(text)));
        } catch (TextException | IllegalArgumentException | GeneralSecurityException e) {
            throw setting.invalid(
                    "is not an RSA or EC public key in PEM format (create one with openssl pkey -pubout)");
        } catch (IOException e) {
            throw setting.invalid("cannot be read: " + IoReasons.of(e));
        }
    }

    private static PublicKey key(byte[] encoded) throws GeneralSecurityException {
        try {
            return KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(encoded));
        } catch (InvalidKeySpecException notEc) {
            return KeyFactory.getInstance("RSA").generatePublic(new X509EncodedKeySpec(encoded));
        }
    }

    /**
     * @param digest the archive's SHA-256 digest in hexadecimal
     * @throws SkepException if the signature is missing or invalid
     */
    void check(String digest, byte[] signature) {
        if (signature.length == 0) {
            throw rejection("the archive has no signature", "provide it with --signature FILE");
        }
        try {
            Signature verifier =
                    Signature.getInstance("NONEwith" + key.getAlgorithm().replace("EC", "ECDSA"));
            verifier.initVerify(key);
            verifier.update(
                    HexFormat.of().parseHex(key.getAlgorithm().equals("RSA") ? SHA_256_DIGEST_INFO + digest : digest));
            if (verifier.verify(signature)) {
                return;
            }
        } catch (GeneralSecurityException e) {
            throw rejection("the signature is malformed: " + e.getMessage(), "");
        }
        throw rejection("the signature does not match the archive and the key", "");
    }

    private SkepException rejection(String reason, String hint) {
        return SkepException.user(
                "ARCHIVE_UNSIGNED",
                "this host only accepts versions that are signed with " + file + ": " + reason,
                hint);
    }
}
