package org.skep.http;

import java.util.function.Supplier;
import org.skep.api.command.Role;

/**
 * The authenticated client of a connection.
 *
 * @param role evaluated for every request, because an admin may change the role
 * @param origin the client's address, such as 10.0.0.7:51234
 */
public record Caller(String user, Supplier<Role> role, String origin) {}
