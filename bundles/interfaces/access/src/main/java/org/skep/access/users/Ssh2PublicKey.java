package org.skep.access.users;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.util.List;
import org.apache.sshd.common.NamedResource;
import org.apache.sshd.common.config.keys.PublicKeyEntry;
import org.apache.sshd.common.config.keys.loader.ssh2.Ssh2PublicKeyEntryDecoder;
import org.skep.access.keys.JdkEd25519;

/** Converts the public key format of RFC 4716, which PuTTYgen saves. */
public final class Ssh2PublicKey {

    public static final String BEGIN = "---- BEGIN SSH2 PUBLIC KEY ----";
    public static final String END = "---- END SSH2 PUBLIC KEY ----";
    private static final String COMMENT = "Comment: ";

    private Ssh2PublicKey() {}

    /** Returns a line of {@code authorized_keys} for the lines between {@link #BEGIN} and {@link #END}. */
    public static String toLine(List<String> block) {
        JdkEd25519.install();
        List<String> lines = (BEGIN + "\n" + String.join("\n", block) + "\n" + END)
                .replace("\\\n", "")
                .lines()
                .toList();
        String comment = lines.stream()
                .filter(line -> line.startsWith(COMMENT))
                .map(line -> line.substring(COMMENT.length()).replaceAll("^\"|\"$", ""))
                .findFirst()
                .orElse("");
        try {
            PublicKey key =
                    Ssh2PublicKeyEntryDecoder.INSTANCE.readPublicKey(null, NamedResource.ofName("the key"), lines);
            return PublicKeyEntry.toString(key) + " " + comment;
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            throw AuthorizedKey.invalid(
                    "the SSH2 public key is damaged or of an unknown type", "save an Ed25519, ECDSA or RSA key again");
        }
    }
}
