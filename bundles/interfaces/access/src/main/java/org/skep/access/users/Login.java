package org.skep.access.users;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The user record and the key that opened a session. Anything that outlives the authentication stores this record
 * instead of a user name, and calls {@link NodeUsers#role(Login)} on each use.
 *
 * @param localUser whether the user exists only on one node
 * @param fingerprint the key's fingerprint; empty for the local socket
 * @param keyOptions the key's options, as in {@code authorized_keys}
 * @param id differs if the user or the key is removed and added again, so that a revoked login stays revoked
 * @param certificateIds the revocations that would apply to an SSH certificate; empty for a plain key
 * @param expiresAt the end of an SSH certificate's validity
 */
public record Login(
        String user,
        boolean localUser,
        String fingerprint,
        String keyOptions,
        String id,
        List<String> certificateIds,
        Optional<Instant> expiresAt) {

    public Login(String user, boolean localUser, String fingerprint, String keyOptions, String id) {
        this(user, localUser, fingerprint, keyOptions, id, List.of(), Optional.empty());
    }

    /** Returns a login of the built-in admin, who has no user record. */
    public static Login builtIn(String fingerprint) {
        return new Login(FileUsers.LOCAL, false, fingerprint, "", "");
    }

    static Login of(User user, UserKey key, String id) {
        return new Login(
                user.name(), user.local(), key.fingerprint(), key.options().toString(), id);
    }

    public Login withCertificate(List<String> ids, Optional<Instant> end) {
        return new Login(user, localUser, fingerprint, keyOptions, id, ids, end);
    }

    /** Returns the fingerprint, followed by {@link #certificateIds}. */
    List<String> keyIds() {
        return Stream.concat(Stream.of(fingerprint), certificateIds.stream()).toList();
    }

    /** Like {@link #keyIds}; empty unless the leader has a record of the user. */
    public List<String> swarmKeyIds() {
        return localUser || user.equals(FileUsers.LOCAL) ? List.of() : keyIds();
    }

    public KeyOptions options() {
        return keyOptions.isEmpty() ? KeyOptions.NONE : KeyOptions.parse(keyOptions);
    }
}
