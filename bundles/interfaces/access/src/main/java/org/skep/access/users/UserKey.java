package org.skep.access.users;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.protocol.access.UserCredential;

/**
 * A public key or certificate that authenticates a user.
 *
 * @param type the OpenSSH key type, such as {@code ssh-ed25519}, or {@code x509} for a certificate
 * @param fingerprint {@code SHA256:...}
 * @param comment the text after the key, often {@code user@host}; may be empty
 */
public record UserKey(String type, String fingerprint, String comment, KeyOptions options) {

    /**
     * @param line a line in OpenSSH's {@code authorized_keys} format
     * @throws SkepException {@code KEY_INVALID}
     */
    public static UserKey parse(String line) {
        return AuthorizedKey.parseRequired(line).key();
    }

    public static UserKey of(UserCredential stored) {
        String[] parts = stored.getFingerprint().split(" ", 2);
        return new UserKey(
                stored.getType(),
                parts[0],
                stored.getComment(),
                parts.length == 1 ? KeyOptions.NONE : KeyOptions.parse(parts[1]));
    }

    public UserCredential stored() {
        return UserCredential.newBuilder()
                .setType(type)
                .setFingerprint((fingerprint + " " + options).strip())
                .setComment(comment)
                .build();
    }

    /**
     * @param reference a fingerprint, or a comment that only one key has
     * @throws SkepException {@code KEY_UNKNOWN} or {@code KEY_AMBIGUOUS}
     */
    public static UserKey select(List<UserKey> keys, String reference, String user) {
        // The same key may be listed twice.
        Map<String, UserKey> matching = keys.stream()
                .filter(key -> key.matches(reference))
                .collect(Collectors.toMap(UserKey::fingerprint, Function.identity(), (first, duplicate) -> first));
        if (matching.size() != 1) {
            throw SkepException.user(
                    matching.isEmpty() ? "KEY_UNKNOWN" : "KEY_AMBIGUOUS",
                    "user '" + user + "' has " + (matching.isEmpty() ? "no key" : matching.size() + " keys") + " '"
                            + reference + "'",
                    "specify the key by fingerprint: see 'user key ls " + user + "'");
        }
        return matching.values().iterator().next();
    }

    /** Whether the keys differ at most in their comments. */
    public boolean isEquivalent(UserKey other) {
        return fingerprint.equals(other.fingerprint) && options.equals(other.options);
    }

    private boolean matches(String reference) {
        return fingerprint.equals(reference)
                || fingerprint.equals("SHA256:" + reference)
                || (!reference.isEmpty() && comment.equals(reference));
    }
}
