package org.skep.http;

import java.util.List;
import java.util.function.Supplier;
import org.skep.api.command.Role;

/**
 * The authenticated client of a connection.
 *
 * @param role evaluated for every request, because an admin may change the role
 * @param origin the client's address, such as 10.0.0.7:51234
 * @param keyIds the key of a swarm user's login, which the leader checks again; otherwise empty
 * @param connection the same object for all requests of one connection
 */
public record Caller(String user, Supplier<Role> role, String origin, List<String> keyIds, Object connection) {
    public Caller(String user, Supplier<Role> role, String origin, List<String> keyIds) {
        this(user, role, origin, keyIds, new Object());
    }

    public Caller(String user, Supplier<Role> role, String origin) {
        this(user, role, origin, List.of());
    }
}
