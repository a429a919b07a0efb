package org.skep.access.users;

/**
 * The user record and the key that opened a session. Anything that outlives the authentication stores this record
 * instead of a user name, and calls {@link NodeUsers#role(Login)} on each use.
 *
 * @param localUser whether the user exists only on one node
 * @param fingerprint the key's fingerprint; empty for the local socket
 * @param keyOptions the key's options, as in {@code authorized_keys}
 * @param id differs if the user or the key is removed and added again, so that a revoked login stays revoked
 */
public record Login(String user, boolean localUser, String fingerprint, String keyOptions, String id) {

    /** Returns a login of the built-in admin, who has no user record. */
    public static Login builtIn(String fingerprint) {
        return new Login(FileUsers.LOCAL, false, fingerprint, "", "");
    }

    static Login of(User user, UserKey key, String id) {
        return new Login(
                user.name(), user.local(), key.fingerprint(), key.options().toString(), id);
    }

    public KeyOptions options() {
        return keyOptions.isEmpty() ? KeyOptions.NONE : KeyOptions.parse(keyOptions);
    }
}
