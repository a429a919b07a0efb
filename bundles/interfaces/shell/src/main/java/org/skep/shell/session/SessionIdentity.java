package org.skep.shell.session;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.skep.access.users.Login;
import org.skep.api.command.Role;

/**
 * The authenticated user of a session.
 *
 * @param role looked up for every command, because an admin may change it during the session
 * @param origin the client's address, or {@code unix:USER} for a client of the local socket
 * @param login empty if another bundle runs the command for the user
 * @param keyIds see {@link Login#swarmKeyIds}
 */
public record SessionIdentity(
        String user, Supplier<Role> role, String origin, Optional<Login> login, List<String> keyIds) {

    public SessionIdentity(String user, Supplier<Role> role, String origin, Optional<Login> login) {
        this(user, role, origin, login, login.map(Login::swarmKeyIds).orElse(List.of()));
    }

    /** Returns the fingerprint of the key that opened the session, or an empty string. */
    public String key() {
        return login.map(Login::fingerprint).orElse("");
    }
}
