package org.skep.access.users;

import java.security.cert.X509Certificate;
import java.util.List;
import org.skep.api.command.Role;

/**
 * The local users of this node. Changes also apply to open sessions. Methods that make a change throw
 * {@link org.skep.api.SkepException} if it fails.
 */
public interface Users {

    /** Returns the users sorted by name. Excludes {@code local}, the user of the local {@code skep} client. */
    List<User> list();

    /** Adds a user who has no key yet. */
    void add(String name, Role role);

    void setRole(String name, Role role);

    /** Removes a user and all keys, which ends the user's sessions. */
    void remove(String name);

    /** @param line a line in OpenSSH's {@code authorized_keys} format */
    UserKey addKey(String name, String line);

    /**
     * Authorizes a client certificate for the Docker API until the certificate expires. The certificate is listed among
     * the user's keys.
     */
    UserKey addCertificate(String name, X509Certificate certificate);

    /** @param fingerprint {@code SHA256:...}, or the key's comment if no other key of the user has the same comment */
    void removeKey(String name, String fingerprint);
}
