package org.skep.access.users;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.sshd.common.config.keys.AuthorizedKeyEntry;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.config.keys.PublicKeyEntryResolver;
import org.skep.access.keys.JdkEd25519;
import org.skep.api.SkepException;

/**
 * A line of {@code authorized_keys}.
 *
 * @param key the type, fingerprint and comment of {@code publicKey}
 */
record AuthorizedKey(PublicKey publicKey, UserKey key) {

    private static final Set<String> ACCEPTED_TYPES = Set.of(
            "ssh-ed25519",
            "ecdsa-sha2-nistp256",
            "ecdsa-sha2-nistp384",
            "ecdsa-sha2-nistp521",
            "ssh-rsa",
            "sk-ssh-ed25519@openssh.com",
            "sk-ecdsa-sha2-nistp256@openssh.com");
    /** MINA's own search for the end of the options fails if the comment has a quote. */
    private static final Pattern OPTIONS =
            Pattern.compile("((?:[^\\s\"]++|\"(?:\\\\.|[^\"])*+\")++)\\s++(?=(?:ssh|ecdsa|sk)-\\S++\\s++AAAA)");

    private static final int MIN_RSA_BITS = 2048;
    private static final int MAX_LINE_LENGTH = 16 * 1024;
    private static final String FORMAT_HINT = "expected a line such as 'ssh-ed25519 AAAA... me@host'";

    static {
        JdkEd25519.install();
    }

    /**
     * Returns empty for a blank line or a comment.
     *
     * @throws SkepException if the key is not acceptable
     */
    static Optional<AuthorizedKey> parse(String text) {
        String line = text.strip();
        if (line.isEmpty() || line.startsWith("#")) {
            return Optional.empty();
        }
        if (line.contains("PRIVATE KEY")) {
            throw invalid(
                    "that is a private key, which must not be shared",
                    "add the public key, from the file that ends in .pub");
        }
        if (line.length() > MAX_LINE_LENGTH || line.indexOf('\n') >= 0) {
            throw invalid("a key must be a single line of at most 16 KiB", FORMAT_HINT);
        }
        Matcher prefix = OPTIONS.matcher(line);
        boolean hasOptions = prefix.lookingAt();
        KeyOptions options = hasOptions ? parseOptions(prefix.group(1)).validate() : KeyOptions.NONE;
        AuthorizedKeyEntry entry = parseEntry(line.substring(hasOptions ? prefix.end() : 0));
        if (entry.getKeyType().contains("-cert-")) {
            throw invalid(
                    "that is a certificate", "add the public key of its authority, as 'cert-authority TYPE AAAA...'");
        }
        if (!ACCEPTED_TYPES.contains(entry.getKeyType())) {
            throw invalid("keys of type '" + entry.getKeyType() + "' are not accepted", "use Ed25519, ECDSA or RSA");
        }
        PublicKey key = resolve(entry);
        int bits = KeyUtils.getKeySize(key);
        if (entry.getKeyType().equals("ssh-rsa") && bits < MIN_RSA_BITS) {
            throw invalid("the RSA key has only " + bits + " bits", "at least " + MIN_RSA_BITS + " are needed");
        }
        String comment = entry.getComment() == null ? "" : entry.getComment();
        return Optional.of(new AuthorizedKey(
                key, new UserKey(entry.getKeyType(), KeyUtils.getFingerPrint(key), comment, options)));
    }

    static AuthorizedKey parseRequired(String text) {
        return parse(text).orElseThrow(() -> invalid("the input contains no key", FORMAT_HINT));
    }

    private static KeyOptions parseOptions(String text) {
        try {
            return KeyOptions.parse(text);
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw invalid("the options are invalid: " + e.getMessage(), "write them like restrict,from=\"10.0.0.0/8\"");
        }
    }

    private static AuthorizedKeyEntry parseEntry(String line) {
        try {
            AuthorizedKeyEntry entry = AuthorizedKeyEntry.parseAuthorizedKeyEntry(line);
            if (entry != null && entry.getLoginOptions().isEmpty()) {
                return entry;
            }
        } catch (RuntimeException e) {
            throw SkepException.user("KEY_INVALID", "that is not a public key", FORMAT_HINT);
        }
        throw invalid("that is not a public key", FORMAT_HINT);
    }

    private static PublicKey resolve(AuthorizedKeyEntry entry) {
        try {
            PublicKey key = entry.resolvePublicKey(null, Map.of(), PublicKeyEntryResolver.FAILING);
            if (key != null) {
                return key;
            }
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            throw new SkepException(
                    org.skep.api.ErrorKind.USER,
                    "KEY_INVALID",
                    "the key is damaged: " + e.getMessage(),
                    FORMAT_HINT,
                    e);
        }
        throw invalid("that is not a public key", FORMAT_HINT);
    }

    static SkepException invalid(String message, String hint) {
        return SkepException.user("KEY_INVALID", message, hint);
    }
}
